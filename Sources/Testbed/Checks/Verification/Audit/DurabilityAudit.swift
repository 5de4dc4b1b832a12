import Raft
import RaftKeyValue
import RaftRecords

/// Checks at the end of a run that every acknowledged write took effect exactly once, and no command twice.
///
/// The host reports acknowledged writes (``acknowledged(_:)``) and, in one replica's order, every command that took
/// effect (``applied(client:sequence:at:)``; a retry that the session deduplicated does not count). The audit stores 16
/// bytes per acknowledged write and 24 per applied one.
package struct DurabilityAudit: Sendable {
  /// A client's command.
  package struct Command: Hashable, Comparable, Sendable, CustomStringConvertible {
    package var client: ClientID
    /// Its sequence number in the client's session.
    package var sequence: SequenceNumber

    /// Orders by client, then by sequence number.
    package static func < (left: Command, right: Command) -> Bool {
      (left.client.rawValue, left.sequence.rawValue) < (right.client.rawValue, right.sequence.rawValue)
    }

    package var description: String { "client \(client.rawValue) command \(sequence.rawValue)" }
  }

  private struct Effect {
    var command: Command
    var index: LogIndex
  }

  /// The maximum number of commands kept of each kind; beyond it the audit is inconclusive.
  package let capacity: Int
  private var promises: ContiguousArray<Command> = []
  private var effects: ContiguousArray<Effect> = []
  private var isOverfull = false

  package init(capacity: Int = 1 << 26) { self.capacity = capacity }

  /// Records a finished command; only successful writes must be durable.
  package mutating func acknowledged(_ record: CommandRecord) {
    guard case .ok = record.outcome, !record.operation.isRead else { return }
    acknowledged(client: record.client, sequence: record.sequence)
  }

  /// Records that a client's write was acknowledged.
  package mutating func acknowledged(client: ClientID, sequence: SequenceNumber) {
    guard promises.count < capacity else { return isOverfull = true }
    promises.append(Command(client: client, sequence: sequence))
  }

  /// Records that a command took effect on the reference replica.
  package mutating func applied(client: ClientID, sequence: SequenceNumber, at index: LogIndex) {
    guard effects.count < capacity else { return isOverfull = true }
    effects.append(Effect(command: Command(client: client, sequence: sequence), index: index))
  }

  /// What the audit found.
  package struct Result: Hashable, Sendable {
    /// How many writes were acknowledged.
    package var acknowledged: Int
    /// How many commands had an effect.
    package var applied: Int
    /// Acknowledged writes without an effect, the first few in order.
    package var lost: [Command]
    /// How many acknowledged writes had no effect.
    package var lostCount: Int
    /// Commands with more than one effect and the indices of the first two, the first few in order.
    package var repeated: [Repetition]
    /// How many commands had more than one effect.
    package var repeatedCount: Int
    /// Whether there were more commands than the audit can hold.
    package var isOverfull: Bool

    /// Fail when a write was lost or repeated; unknown when there were too many to tell.
    package var verdict: Verdict {
      // After an overflow, a lost write cannot be told from an unrecorded one; a repetition is still certain.
      if repeatedCount > 0 || (lostCount > 0 && !isOverfull) { return .fail }
      return isOverfull ? .unknown : .pass
    }

    /// The findings, a line of text each.
    package var details: [String] {
      var lines = ["\(acknowledged) writes acknowledged, \(applied) commands applied"]
      if isOverfull { return lines + ["more commands than the audit holds"] + repeated.map(\.description) }
      lines += lost.map { "lost: \($0) was acknowledged and never applied" }
      if lostCount > lost.count { lines.append("lost: \(lostCount - lost.count) more") }
      lines += repeated.map(\.description)
      if repeatedCount > repeated.count { lines.append("repeated: \(repeatedCount - repeated.count) more") }
      return lines
    }
  }

  /// A command that took effect twice.
  package struct Repetition: Hashable, Sendable, CustomStringConvertible {
    package var command: Command
    /// The log index at which it first took effect.
    package var first: LogIndex
    /// The log index at which it took effect again.
    package var second: LogIndex

    package var description: String { "repeated: \(command) was applied at \(first) and again at \(second)" }
  }

  /// Compares the acknowledged writes with the applied commands.
  package func result(reporting limit: Int = 10) -> Result {
    var result = Result(
      acknowledged: promises.count, applied: effects.count, lost: [], lostCount: 0, repeated: [], repeatedCount: 0,
      isOverfull: isOverfull)
    let done = effects.sorted { ($0.command, $0.index) < ($1.command, $1.index) }
    for position in done.indices.dropFirst() where done[position].command == done[position - 1].command {
      // Count a command once, however often it was repeated.
      if position >= 2, done[position - 2].command == done[position].command { continue }
      result.repeatedCount += 1
      guard result.repeated.count < limit else { continue }
      result.repeated.append(
        Repetition(command: done[position].command, first: done[position - 1].index, second: done[position].index))
    }
    var cursor = 0
    for promise in promises.sorted() {
      while cursor < done.count, done[cursor].command < promise { cursor += 1 }
      if cursor < done.count, done[cursor].command == promise { continue }
      result.lostCount += 1
      if result.lost.count < limit { result.lost.append(promise) }
    }
    return result
  }
}
