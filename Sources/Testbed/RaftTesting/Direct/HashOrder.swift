import Foundation
import Raft

/// Tells why copies that took the same steps differ: by the order of a `Dictionary` or `Set`, or by an outer source.
///
/// A hashed collection's order follows from where its storage lies. So copies that are alive together have different orders of the
/// same elements, while copies that are made one after the other, each in the place of the last, repeat themselves after a few.
/// A clock or a random number never does.
struct HashOrder<Machine: StateMachine> {
  /// Makes the copies to compare, such as new ones or restored ones.
  let make: () -> Machine?
  let steps: ArraySlice<Step>

  private static var copies: Int { 16 }
  private static var rounds: Int { 64 }
  /// After how many rounds places may repeat at most.
  private static var longestPeriod: Int { 4 }

  /// Whether copies differ that are alive together.
  var differs: Bool {
    let transcripts = transcriptsTogether()
    return transcripts.contains { $0 != transcripts[0] }
  }

  /// Whether a difference between copies looks like one of order.
  var explainsDifference: Bool {
    let transcripts = transcriptsTogether()
    guard transcripts.contains(where: { $0 != transcripts[0] }) else { return false }
    let elements = transcripts.map(HashOrder.sorted)
    return elements.allSatisfy { $0 == elements[0] } || repeatsItself()
  }

  private func transcriptsTogether() -> [Transcript] {
    var alive: [Machine] = []
    var transcripts: [Transcript] = []
    for _ in 0..<HashOrder.copies {
      guard var machine = make() else { continue }
      transcripts.append(machine.execute(steps))
      alive.append(machine)
    }
    return withExtendedLifetime(alive) { transcripts.isEmpty ? [Transcript()] : transcripts }
  }

  /// The same bytes in a fixed order.
  private static func sorted(_ transcript: Transcript) -> [[UInt8]] {
    transcript.answers.map { $0.sorted() } + [transcript.snapshot.flatMap { $0 }.sorted()]
  }

  private func repeatsItself() -> Bool {
    // Room beforehand, so that nothing but the copies themselves is allocated on the way.
    var seen = [Int](repeating: 0, count: HashOrder.rounds)
    for round in 0..<HashOrder.rounds {
      if var machine = make() { seen[round] = machine.execute(steps).hashValue }
      // Long enough for a clock of milliseconds to go on.
      usleep(100)
    }
    let last = seen[(HashOrder.rounds / 2)...]
    return (1...HashOrder.longestPeriod).contains { period in
      last.dropFirst(period).elementsEqual(last.dropLast(period))
    }
  }
}
