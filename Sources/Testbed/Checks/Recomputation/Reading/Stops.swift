import RaftTraces

/// The rows of `stops.csv`, by node. Times are in microseconds.
struct Stops {
  struct Stop {
    var start: Int64
    var end: Int64
    var isLaunched: Bool
  }

  private var stops: [String: [Stop]] = [:]

  /// `path` is nil for a run without the file.
  init(path: String?) throws {
    guard let rows = try path.map({ try FieldReader(path: $0) }) else { return }
    while try rows.next() {
      let stop = Stop(
        start: try rows.number("start_s"), end: try rows.number("end_s"),
        isLaunched: try rows.text("outcome") == "launched")
      stops[try rows.text("node"), default: []].append(stop)
    }
  }

  var nodes: [String] { stops.keys.sorted() }
  subscript(node: String) -> [Stop] { stops[node] ?? [] }
}
