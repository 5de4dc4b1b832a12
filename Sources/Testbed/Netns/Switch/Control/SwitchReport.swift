/// With which class the switch's thread runs.
package enum SchedulingClass: String, Hashable, Sendable, CaseIterable {
  /// Before all ordinary threads: delays are exact to some ten microseconds, also on a busy machine.
  case realTime = "real-time"
  /// Like any other thread, for want of a privilege: on a busy machine packets may be late by milliseconds.
  case normal
}

/// What went from one host to another.
package struct PairCounters: Hashable, Sendable {
  /// Packets that the first host sent.
  package var received: UInt64 = 0
  /// Their bytes, from the IP header on.
  package var bytes: UInt64 = 0
  /// Packets that were handed to the second host, copies included.
  package var sent: UInt64 = 0
  /// Packets that the link lost at random.
  package var lost: UInt64 = 0
  /// Packets that found the link's queue full.
  package var overflowed: UInt64 = 0
  /// Packets that a cut dropped, as they came or when they were due.
  package var cut: UInt64 = 0
  /// Packets that the link delivered twice.
  package var duplicated: UInt64 = 0
  /// Packets that were handed over more than a millisecond after they were due.
  package var late: UInt64 = 0

  /// Nothing sent yet.
  package init() {}
}

/// What concerns the switch as a whole.
package struct SwitchTotals: Hashable, Sendable {
  /// Packets between hosts that it took from the kernel.
  package var received: UInt64 = 0
  /// Unintended loss: packets that the kernel dropped because the switch did not read them in time.
  package var missed: UInt64 = 0
  /// Unintended loss: packets for which the switch had no memory.
  package var crowded: UInt64 = 0
  /// Unintended loss: packets that the kernel did not accept for sending.
  package var unsent: UInt64 = 0
  /// Packets from or to an address that is no host's; they are dropped.
  package var strange: UInt64 = 0
  /// How late packets were handed over.
  package var lateness = LatenessHistogram()

  /// Nothing yet.
  package init() {}

  /// Packets that were lost although no link was to lose them.
  package var unwanted: UInt64 { missed + crowded + unsent }
}

/// What the switch answers: one line of text each.
package enum SwitchReport: Hashable, Sendable {
  /// It forwards, and its thread has this class: `ready <class>`.
  case ready(SchedulingClass)
  /// An answer to `count`: `link <from host> <to host> <counters>`, for each pair that had traffic.
  case link(from: Int, to: Int, PairCounters)
  /// An answer to `count`, after the links: `total <counters>`.
  case total(SwitchTotals)
  /// The end of the answers to `count`: `end`.
  case end
  /// An order was not followed, and why: `refused <reason>`.
  case refused(String)

  /// Reads a report; nil when the line is none.
  package init?(line: String) {
    let words = line.split(separator: " ")
    guard let report = words.first else { return nil }
    switch (report, words.count) {
    case ("ready", 2):
      guard let scheduling = SchedulingClass(rawValue: String(words[1])) else { return nil }
      self = .ready(scheduling)
    case ("link", 3...):
      guard let from = CommandWords.number(words[1], as: Int.self),
        let to = CommandWords.number(words[2], as: Int.self),
        let counters = PairCounters(words: words.dropFirst(3))
      else { return nil }
      self = .link(from: from, to: to, counters)
    case ("total", 2...):
      guard let totals = SwitchTotals(words: words.dropFirst()) else { return nil }
      self = .total(totals)
    case ("end", 1): self = .end
    case ("refused", 2...): self = .refused(words.dropFirst().joined(separator: " "))
    default: return nil
    }
  }

  /// The report as a line, without a line feed; reading it gives the same report again.
  ///
  /// A reason's line feeds and repeated spaces become single spaces.
  package var line: String {
    switch self {
    case .ready(let scheduling): "ready \(scheduling.rawValue)"
    case .link(let from, let to, let counters): "link \(from) \(to) \(counters.words)"
    case .total(let totals): "total \(totals.words)"
    case .end: "end"
    case .refused(let reason): "refused \(reason.split(whereSeparator: \.isWhitespace).joined(separator: " "))"
    }
  }
}
