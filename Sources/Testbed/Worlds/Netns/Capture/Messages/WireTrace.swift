import Raft
import RaftTraces
import RaftWire

/// Pending rows of `wire.csv`. A row is complete once its frame has arrived, and rows are emitted in send order.
struct WireRowQueue {
  private var rows: [(row: WireRow, isSettled: Bool)] = []
  /// The number of rows emitted so far, which keeps row numbers stable.
  private var first = 0
  private var taken = 0
  /// The number of emitted rows whose frames were not seen to arrive.
  private(set) var unarrived = 0

  /// The maximum number of rows that wait for an earlier one.
  private static let limit = 100_000

  /// Adds a row and returns its number.
  mutating func append(_ row: WireRow) -> Int {
    rows.append((row, false))
    return first + rows.count - 1
  }

  /// Records when a frame arrived, or that this is unknown.
  mutating func recordArrival(_ number: Int, arrived: Instant?) {
    guard number >= first + taken else { return }
    rows[number - first].row.arrived = arrived
    rows[number - first].isSettled = true
  }

  /// The next row to write; nil when it waits for its frame to arrive. At the end, none waits any more.
  mutating func next(atEnd: Bool) -> WireRow? {
    guard taken < rows.count, atEnd || rows[taken].isSettled || rows.count - taken > Self.limit else { return nil }
    let row = rows[taken].row
    taken += 1
    if row.arrived == nil { unarrived += 1 }
    if taken > Self.limit {
      rows.removeFirst(taken)
      first += taken
      taken = 0
    }
    return row
  }
}
