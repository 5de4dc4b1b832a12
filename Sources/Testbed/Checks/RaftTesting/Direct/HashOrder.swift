import Foundation
import Raft

/// Diagnoses why copies that executed the same steps differ: because of `Dictionary` or `Set` order, or an external
/// input.
///
/// A hashed collection's order depends on the address of its storage. So copies that are alive at the same time order
/// the same elements differently, while copies that are created one after the other reuse addresses and repeat after a
/// few rounds. A clock or a random number never repeats.
struct HashOrder<Machine: StateMachine> {
  /// Creates the copies to compare, such as new ones or restored ones.
  let make: () -> Machine?
  let steps: ArraySlice<Step>

  private static var copies: Int { 16 }
  private static var rounds: Int { 64 }
  /// The longest period, in rounds, with which addresses are expected to repeat.
  private static var longestPeriod: Int { 4 }

  /// Whether copies that are alive at the same time differ.
  var differs: Bool {
    let transcripts = transcriptsTogether()
    return transcripts.contains { $0 != transcripts[0] }
  }

  /// Whether hash order appears to explain the difference between copies.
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

  /// The transcript's bytes, sorted so that their order does not matter.
  private static func sorted(_ transcript: Transcript) -> [[UInt8]] {
    transcript.answers.map { $0.sorted() } + [transcript.snapshot.flatMap { $0 }.sorted()]
  }

  private func repeatsItself() -> Bool {
    // Preallocated, so that the loop allocates only the copies themselves.
    var seen = [Int](repeating: 0, count: HashOrder.rounds)
    for round in 0..<HashOrder.rounds {
      if var machine = make() { seen[round] = machine.execute(steps).hashValue }
      // Long enough for a millisecond clock to advance over the rounds.
      usleep(100)
    }
    let last = seen[(HashOrder.rounds / 2)...]
    return (1...HashOrder.longestPeriod).contains { period in
      last.dropFirst(period).elementsEqual(last.dropLast(period))
    }
  }
}
