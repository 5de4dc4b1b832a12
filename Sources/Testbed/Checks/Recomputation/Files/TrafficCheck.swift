import RaftTraces

/// `traffic.csv` is raw, but partly checkable: its window boundaries, that `bytes_out` is the sum of WAN and local
/// bytes, and that no busy time exceeds the window. Each node has at most one row per window.
enum TrafficCheck {
  static func check(path: String, _ facts: RunFacts) throws {
    let rows = try FieldReader(path: path)
    var windows = Windows(facts)
    var window: (start: Int64, end: Int64) = (0, 0)
    // Rows are ordered by node ID, which the file omits, so check only that adjacent nodes never swap places.
    var nodes: [String] = []
    var neighbours: Set<[String]> = []
    while try rows.next() {
      if try window.end == 0 || rows.number("start_s") > window.start {
        nodes = []
        if facts.isReal {
          // Real processes reply slightly after a sample is due, so the window's end is taken from the file.
          window = (window.end, try rows.number("end_s"))
        } else {
          window = try next(&windows, from: rows.number("start_s")) ?? window
        }
      }
      try rows.expect("start_s", window.start, by: "record.windows")
      try rows.expect("end_s", window.end, by: "record.windows and the end of the run")
      try rows.expectWeight(at: facts.time.simulated(window.start), facts)
      let node = try rows.text("node")
      try rows.require(!nodes.contains(node), "node", "one row of each node", by: "the window")
      if let last = nodes.last {
        try rows.require(
          !neighbours.contains([node, last]), "node", "a place before \(last)", by: "the windows before")
        neighbours.insert([last, node])
      }
      nodes.append(node)
      let sent = try rows.number("wan_bytes_out") + rows.number("local_bytes_out")
      try rows.expect("bytes_out", sent, by: "wan_bytes_out + local_bytes_out")
      let requests = try (rows.optional("wan_request_bytes") ?? 0) + (rows.optional("local_request_bytes") ?? 0)
      try rows.require(
        rows.number("bytes_in") >= requests, "bytes_in", "at least \(requests)",
        by: "wan_request_bytes + local_request_bytes")
      let parts = try (rows.optional("wan_reply_bytes") ?? 0) + (rows.optional("wan_snapshot_bytes") ?? 0)
      try rows.require(
        rows.number("wan_bytes_out") >= parts, "wan_bytes_out", "at least \(parts)",
        by: "wan_reply_bytes + wan_snapshot_bytes")
      for busy in ["cpu_busy_ratio", "nic_busy_ratio", "disk_busy_ratio"] {
        guard let ratio = try rows.optional(busy) else { continue }
        try rows.require(ratio <= 1_000_000, busy, "at most 1.000000", by: "the length of the window")
      }
    }
  }

  /// The window that begins at a moment, or the first one after it.
  private static func next(_ windows: inout Windows, from start: Int64) -> (start: Int64, end: Int64)? {
    while let window = windows.next() {
      if window.start >= start { return (window.start, window.end) }
    }
    return nil
  }
}
