/// What happens to writes that were in flight when a machine crashed.
package enum DiskTail: Hashable, Sendable {
  /// None of them survives.
  case lost
  /// A random number of the oldest survive; the next one is torn, which recovery detects and discards.
  case torn
}

/// A point in a durable write at which a crash can be injected.
package enum DiskCrashPoint: Hashable, Sendable, CaseIterable {
  /// Before a durable write starts; the turn's messages that do not depend on it have been sent.
  case beforeWrite
  /// A write is durable, but the server has not been notified.
  case afterWrite
  /// The server has been notified of a durable write, but none of the resulting messages has been sent.
  case beforeMessages
}

/// How often disk faults had an effect, over all machines since the start.
package struct DiskFaultCounts: Hashable, Sendable {
  /// Durable writes that failed.
  package internal(set) var writesFailed = 0
  /// Crashes that tore a write that was in flight.
  package internal(set) var tornTails = 0
  /// Crashes that lost writes that were in flight, and tore none.
  package internal(set) var lostTails = 0
  /// Bits that were flipped.
  package internal(set) var corruptions = 0
  /// Restarts that were rejected because of a damaged record.
  package internal(set) var corruptionsDetected = 0
  /// Torn records that recovery discarded.
  package internal(set) var tornRecordsDiscarded = 0
  /// Restarts that were rejected because the disk was wiped.
  package internal(set) var wipedStartsRefused = 0
  /// Restarts that found the disk unreadable.
  package internal(set) var unreadableStarts = 0
  /// Crashes before a durable write.
  package internal(set) var crashesBeforeWrite = 0
  /// Crashes after a durable write, before the server was notified.
  package internal(set) var crashesAfterWrite = 0
  /// Crashes after the server was notified of a durable write, before its messages were sent.
  package internal(set) var crashesBeforeMessages = 0

  /// The counts with their names, in the order in which they are declared.
  package var named: [(name: String, count: Int)] {
    [
      ("writes failed", writesFailed), ("torn tails", tornTails), ("lost tails", lostTails),
      ("corruptions", corruptions), ("corruptions detected", corruptionsDetected),
      ("torn records discarded", tornRecordsDiscarded), ("wiped starts refused", wipedStartsRefused),
      ("unreadable starts", unreadableStarts), ("crashes before a write", crashesBeforeWrite),
      ("crashes after a write", crashesAfterWrite), ("crashes before messages", crashesBeforeMessages),
    ]
  }

  mutating func countCrash(_ point: DiskCrashPoint) {
    switch point {
    case .beforeWrite: crashesBeforeWrite += 1
    case .afterWrite: crashesAfterWrite += 1
    case .beforeMessages: crashesBeforeMessages += 1
    }
  }
}

/// A mutant of the host's disk handling, used only to show that the checkers catch it.
package enum DiskDefect: Hashable, Sendable, CaseIterable {
  /// Recovery ignores checksums and uses damaged records.
  case ignoresChecksums
  /// Recovery silently drops a damaged record and everything after it.
  case dropsDamage
  /// A failed write is treated as completed.
  case ignoresWriteFailures
  /// A wiped disk is reinitialised under the old identity.
  case reusesIdentity
}
