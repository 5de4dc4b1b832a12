import RaftTraces

/// `stops.csv`: the stops of an instance lie exactly between the times for which it was billed.
enum StopCheck {
  /// `cost` is nil for a run that was not billed.
  static func check(path: String, cost: String?) throws {
    var lives: [String: ArraySlice<(start: Int64, end: Int64)>] = [:]
    let bill = try cost.map { try FieldReader(path: $0) }
    while let bill, try bill.next(), try bill.text("kind") == "instance" {
      lives[try bill.text("item"), default: []].append((try bill.number("start_s"), try bill.number("end_s")))
    }
    let rows = try FieldReader(path: path)
    var order = TimeOrderCheck("start_s")
    while try rows.next() {
      try order.check(rows)
      let (node, end, isLaunched) = (
        try rows.text("node"), try rows.number("end_s"), try rows.text("outcome") == "launched"
      )
      try rows.require(rows.number("start_s") <= end, "end_s", "a time from start_s on", by: "the life cycle")
      if let started = try rows.optional("started_s") {
        try rows.require(isLaunched && started >= end, "started_s", "a time from a launch on", by: "the life cycle")
      }
      guard cost != nil else { continue }
      try rows.expect("start_s", lives[node]?.popFirst()?.end, by: "cost.csv")
      if let next = lives[node]?.first {
        try rows.expect("outcome", text: "launched", by: "cost.csv")
        try rows.expect("end_s", next.start, by: "cost.csv")
      } else {
        try rows.require(!isLaunched, "outcome", "released or end-of-run", by: "cost.csv")
      }
    }
    if let node = lives.filter({ $0.value.count > 1 }).keys.min() {
      try rows.expectRow("a stop of \(node)", by: "cost.csv")
    }
  }
}
