import Foundation
import Raft
import RaftTesting

/// Counts words. A command is a word and returns its new count; a query returns all counts.
struct WordCounts: StateMachine {
  /// The bugs that can be injected.
  enum Mistake: Sendable {
    case none, readsClock, readsSlowClock, drawsNumber, answersInHashOrder, answersAnyWord, savesInHashOrder
    case forgetsTotal, needsOwnBatches, cannotRestore, countsTwice
  }

  var mistake = Mistake.none
  var counts: [UInt8: UInt8] = [:]
  var total: UInt8 = 0

  mutating func apply(_ command: [UInt8]) -> [UInt8] {
    guard let word = command.first else { return [] }
    counts[word, default: 0] &+= mistake == .countsTwice && counts.count > 3 ? 2 : 1
    total &+= 1
    switch mistake {
    case .readsClock: return bytes(Date().timeIntervalSince1970)
    case .readsSlowClock: return bytes(Int64(Date().timeIntervalSince1970))
    case .drawsNumber: return [UInt8.random(in: 0...1)]
    case .answersAnyWord: return [counts.first?.key ?? 0]
    default: return [counts[word] ?? 0, total]
    }
  }

  mutating func apply(contentsOf commands: [[UInt8]]) -> [[UInt8]] {
    let results = commands.map { apply($0) }
    // Only the last result of a batch is right.
    return mistake == .needsOwnBatches ? results.map { _ in results[results.count - 1] } : results
  }

  func answer(_ query: [UInt8]) -> [UInt8] {
    let pairs = mistake == .answersInHashOrder ? Array(counts) : counts.sorted { $0.key < $1.key }
    return pairs.flatMap { [$0.key, $0.value] }
  }

  func snapshot() -> [[UInt8]] {
    let pairs = mistake == .savesInHashOrder ? Array(counts) : counts.sorted { $0.key < $1.key }
    return [mistake == .forgetsTotal ? [] : [total]] + pairs.map { [$0.key, $0.value] }
  }

  mutating func restore(_ part: [UInt8]) throws {
    if mistake == .cannotRestore, part.count == 2 { throw Unreadable() }
    switch part.count {
    case 2: counts[part[0]] = part[1]
    case 1: total = part[0]
    default: break
    }
  }

  struct Unreadable: Error {}
}

/// The same behaviour, modelled as a list of words, without snapshots.
struct WordList: SequentialModel {
  var words: [UInt8] = []

  mutating func apply(_ command: [UInt8]) -> [UInt8] {
    guard let word = command.first else { return [] }
    words.append(word)
    return [UInt8(truncatingIfNeeded: words.count { $0 == word }), UInt8(truncatingIfNeeded: words.count)]
  }

  func answer(_ query: [UInt8]) -> [UInt8] {
    Set(words).sorted().flatMap { word in [word, UInt8(truncatingIfNeeded: words.count { $0 == word })] }
  }
}

/// Keeps its count in a class instance, so that copies share it.
struct SharedCount: StateMachine {
  final class Box: @unchecked Sendable { var count: UInt8 = 0 }
  let box = Box()

  mutating func apply(_ command: [UInt8]) -> [UInt8] {
    box.count &+= 1
    return [box.count]
  }
  func answer(_ query: [UInt8]) -> [UInt8] { [box.count] }
  func snapshot() -> [[UInt8]] { [[box.count]] }
  mutating func restore(_ part: [UInt8]) { box.count = part[0] }
}

/// Returns the time of a clock that advances whenever a copy is restored.
struct ClockReader: StateMachine {
  let clock: SharedCount.Box

  mutating func apply(_ command: [UInt8]) -> [UInt8] { [clock.count] }
  func answer(_ query: [UInt8]) -> [UInt8] { [] }
  func snapshot() -> [[UInt8]] { [[]] }
  mutating func restore(_ part: [UInt8]) { clock.count += 1 }
}

private func bytes(_ value: some Sendable) -> [UInt8] { withUnsafeBytes(of: value) { Array($0) } }
