import RaftTraces
import Testing

@testable import RaftRecomputation

/// Changes every derived cell, one at a time. The audit must report it by file, line and column.
@Suite struct WrongCellTests {
  /// A run's file and its raw columns, which cannot be checked.
  struct Derived: CustomTestStringConvertible {
    var run: @Sendable () throws -> TinyRun
    var file: String
    var raw: Set<String> = []
    var testDescription: String { file }
  }

  static let derived: [Derived] = [
    Derived(run: { try TinyRun.plain() }, file: "latency_windows.csv"),
    Derived(run: { try TinyRun.sampled() }, file: "latency_windows.csv"),
    Derived(run: { try TinyRun.plain() }, file: "availability.csv"),
    Derived(run: { try TinyRun.sampled() }, file: "availability.csv"),
    Derived(run: { try TinyRun.plain() }, file: "outages.csv"),
    Derived(
      run: { try TinyRun.plain() }, file: "elections.csv",
      raw: ["group", "term", "trigger", "new_leader", "new_site", "lost_s", "started_s", "won_s", "rounds"]),
    Derived(
      run: { try TinyRun.sampled() }, file: "membership.csv",
      raw: ["at_s", "group", "change", "node", "role", "site", "market", "decided_by", "reason"]),
    Derived(
      run: { try TinyRun.sampled() }, file: "cost.csv",
      raw: ["item", "role", "site", "detail", "market", "start_s", "end_s", "ended_by", "bytes"]),
    Derived(run: { try TinyRun.sampled() }, file: "epochs.csv"),
  ]

  @Test(arguments: WrongCellTests.derived) func isFound(_ derived: Derived) throws {
    let run = try derived.run()
    let table = run.table(derived.file)
    // In long files, every second row is enough to cover all kinds of rows.
    let rows = stride(from: 1, to: table.count, by: table.count > 10 ? 2 : 1)
    for (row, fields) in rows.map({ ($0, table[$0]) }) {
      for (column, name) in table[0].enumerated() where !derived.raw.contains(name) {
        var changed = table
        changed[row][column] = Self.changed(fields[column])
        run.replace(derived.file, with: changed)
        let item = try #require(try run.audit().items.first { $0.file == derived.file })
        let place = "\(derived.file):\(row + 1): \(name): found"
        let found =
          switch item.finding {
          case .differs(let difference): difference.description
          case .unknown(let reason): reason
          case .follows, .partly: "nothing"
          }
        #expect(found.hasPrefix(place), "\(fields[column]) -> \(changed[row][column]) at \(place) came to: \(found)")
      }
    }
  }

  /// A different value of the same form: a number's first digit changes, and a text gets an extra letter.
  private static func changed(_ field: String) -> String {
    guard let first = field.first else { return "7" }
    guard let digit = first.wholeNumberValue else { return field + "x" }
    return "\(digit == 1 ? 3 : 1)" + field.dropFirst()
  }

  @Test func aCorrectRunPasses() throws {
    for run in [try TinyRun.plain(), try TinyRun.sampled()] {
      let items = try run.audit().items
      #expect(items.count > 4)
      for item in items { #expect(item.finding == .follows, "\(item.file)") }
    }
  }
}
