import Raft
import RaftTesting
import Testing

/// The seats of a theatre. A two-byte command books a seat for a guest, and returns the seat's holder.
struct Theatre: StateMachine {
  var guests: [UInt8: UInt8] = [:]

  mutating func apply(_ command: [UInt8]) -> [UInt8] {
    guard command.count == 2 else { return [] }
    let guest = guests[command[0]] ?? command[1]
    guests[command[0]] = guest
    return [guest]
  }

  /// Returns the booked seats.
  func answer(_ query: [UInt8]) -> [UInt8] { guests.keys.sorted() }

  func snapshot() -> [[UInt8]] { guests.sorted { $0.key < $1.key }.map { [$0.key, $0.value] } }

  mutating func restore(_ part: [UInt8]) { guests[part[0]] = part[1] }
}

@Test("Bookings survive faults")
func theatre() async throws {
  let trial = RaftTrial(
    Theatre(),
    commands: { random in [UInt8(random.next(below: 20)), UInt8(random.next(below: 100))] },
    queries: { _ in [] })
  try await trial.run(seeds: 1...1_000)
}
