import RaftBase
import RaftTraces

/// `instances.csv`: each life cycle is in order, and agrees with the bill and the membership.
struct InstanceCheck {
  private static let lifeCycle = "the life cycle"

  private var initialMembers: Set<String> = []
  /// The first row of `membership.csv` of every other node.
  private var arrivals: [String: (at: Int64, site: String)] = [:]
  /// The secretaries and observers that remain at the end of `membership.csv`.
  private var hired: Set<String> = []

  /// `guests` have no instance of their own.
  init(membership: String, guests: Set<String>) throws {
    let rows = try FieldReader(path: membership)
    while try rows.next() {
      let node = try rows.text("node")
      if guests.contains(node) { continue }
      if try rows.text("change") == "initial" { initialMembers.insert(node) }
      if try rows.text("change") == "hire" { hired.insert(node) } else { hired.remove(node) }
      if !initialMembers.contains(node), arrivals[node] == nil {
        arrivals[node] = (try rows.number("at_s"), try rows.text("site"))
      }
    }
  }

  /// `cost` is nil for a run that was not billed.
  func check(path: String, cost: String?, stops: Stops) throws {
    let rows = try FieldReader(path: path)
    // The bill is in the order of the requests too, after the initial members.
    let bill = try cost.map { try FieldReader(path: $0) }
    for _ in initialMembers {
      if let bill, try bill.next() { try skipToLastLife(in: bill, stops) }
    }
    var order = TimeOrderCheck("requested_s")
    var instance = Int64(initialMembers.count)
    var missing = Set(arrivals.keys)
    while try rows.next() {
      try rows.expect("instance", instance, by: "the order of the requests")
      instance += 1
      try order.check(rows)
      try checkSteps(rows)
      if let bill, try rows.optional("launched_s") != nil { try checkBill(rows, bill, stops) }
      if missing.remove(try rows.text("node")) != nil { try checkNode(rows) }
    }
    if let node = missing.min() {
      try rows.expectRow("an instance for \(node)", by: "membership.csv")
    }
    if let bill, try bill.next(), try bill.text("kind") == "instance" {
      let item = try bill.text("item")
      try rows.expectRow("an instance for \(item)", by: "cost.csv")
    }
  }

  private func checkSteps(_ rows: FieldReader) throws {
    // A step needs the one before it. A node can be told to drain before it is ready.
    for (step, before) in [
      ("launched_s", "requested_s"), ("started_s", "launched_s"), ("ready_s", "started_s"), ("draining_s", "started_s"),
    ] {
      guard let time = try rows.optional(step) else { continue }
      let earliest = try rows.optional(before) ?? .max
      try rows.require(time >= earliest, step, "a time from \(before) on", by: Self.lifeCycle)
      try rows.require(time <= rows.number("end_s"), step, "a time up to end_s", by: Self.lifeCycle)
    }
    let (requested, ready) = (try rows.number("requested_s"), try rows.optional("ready_s"))
    try rows.require(rows.number("end_s") >= requested, "end_s", "a time from requested_s on", by: Self.lifeCycle)
    try rows.expect("time_to_ready_s", ready.map { $0 - requested }, by: "ready_s - requested_s")
    try rows.require(
      (rows.optional("bytes_to_ready") == nil) == (ready == nil), "bytes_to_ready",
      ready == nil ? "nothing" : "a number", by: "ready_s")
    let hasStarted = try rows.optional("started_s") != nil
    try rows.require(
      rows.text("node").isEmpty != hasStarted, "node", hasStarted ? "a node" : "nothing", by: "started_s")
  }

  /// Moves from an instance's first row of the bill to its last.
  private func skipToLastLife(in bill: FieldReader, _ stops: Stops) throws {
    for stop in stops[try bill.text("item")] where stop.isLaunched { _ = try bill.next() }
  }

  private func checkBill(_ rows: FieldReader, _ bill: FieldReader, _ stops: Stops) throws {
    guard try bill.next(), try bill.text("kind") == "instance" else {
      return try rows.expect("launched_s", nil, by: "cost.csv")
    }
    try rows.expect("launched_s", bill.number("start_s"), by: "cost.csv")
    try skipToLastLife(in: bill, stops)
    if let stop = stops[try bill.text("item")].last, !stop.isLaunched {
      try rows.expect("end_s", stop.end, by: "stops.csv")
    } else {
      try rows.expect("end_s", bill.number("end_s"), by: "cost.csv")
      try rows.expect("ended_by", text: bill.text("ended_by"), by: "cost.csv")
    }
    for column in ["site", "market"] { try rows.expect(column, text: bill.text(column), by: "cost.csv") }
    if try !rows.text("node").isEmpty { try rows.expect("node", text: bill.text("item"), by: "cost.csv") }
  }

  private func checkNode(_ rows: FieldReader) throws {
    let node = try rows.text("node")
    if hired.contains(node) { try rows.expect("ended_by", text: "end-of-run", by: "membership.csv") }
    guard let arrival = arrivals[node] else { return }
    try rows.expect("site", text: arrival.site, by: "membership.csv")
    try rows.require(
      rows.number("started_s") <= arrival.at, "started_s", "at most \(FixedDecimals.text(arrival.at, decimals: 6))",
      by: "membership.csv")
  }
}
