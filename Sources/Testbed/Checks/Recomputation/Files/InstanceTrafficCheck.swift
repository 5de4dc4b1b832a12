import RaftTraces

/// `instances.csv` against `traffic.csv`, in simulated runs: a node has traffic only while it has its instance, and
/// `bytes_to_ready` is what it received until `ready_s`, to within a window.
enum InstanceTrafficCheck {
  private static let raw = "traffic.csv"

  static func check(path: String, traffic: String, _ facts: RunFacts) throws {
    var windows: [String: [(start: Int64, end: Int64, bytes: Int64)]] = [:]
    var rows = try FieldReader(path: traffic)
    while try rows.next() {
      let window = (try rows.number("start_s"), try rows.number("end_s"), try rows.number("bytes_in"))
      if window.2 > 0 { windows[try rows.text("node"), default: []].append(window) }
    }
    rows = try FieldReader(path: path)
    while try rows.next() {
      guard let started = try rows.optional("started_s") else { continue }
      let (own, end) = (windows[try rows.text("node")] ?? [], try rows.number("end_s"))
      try rows.require(own.allSatisfy { $0.end >= started }, "started_s", "a time before the node's traffic", by: raw)
      // Nodes finish the operations in flight after the end of the load.
      try rows.require(
        end >= facts.time.loadEnd || own.allSatisfy { $0.start <= end }, "end_s", "a time after the node's traffic",
        by: raw)
      guard let ready = try rows.optional("ready_s") else { continue }
      let least = own.filter { $0.end < ready }.reduce(0) { $0 + $1.bytes }
      let most = own.filter { $0.start <= ready }.reduce(0) { $0 + $1.bytes }
      let bytes = try rows.number("bytes_to_ready")
      try rows.require(least <= bytes && bytes <= most, "bytes_to_ready", "\(least) to \(most)", by: raw)
    }
  }
}
