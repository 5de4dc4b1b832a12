/// The scheduling class of the switch's thread.
package enum SchedulingClass: String, Hashable, Sendable, CaseIterable {
  /// Preempts all ordinary threads: delays are accurate to tens of microseconds, even on a busy machine.
  case realTime = "real-time"
  /// The fallback without the real-time privilege: on a busy machine, packets may be late by milliseconds.
  case normal
}

/// The traffic counters from one host to another.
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
  /// Packets that a cut dropped, on arrival or when they were due.
  package var cut: UInt64 = 0
  /// Packets that the link delivered twice.
  package var duplicated: UInt64 = 0
  /// Packets that were handed over more than a millisecond after they were due.
  package var late: UInt64 = 0

  package init() {}
}

/// The counters of the switch as a whole.
package struct SwitchTotals: Hashable, Sendable {
  /// Packets between hosts that it took from the kernel.
  package var received: UInt64 = 0
  /// Unintended loss: packets that the kernel dropped because the switch did not read them in time.
  package var missed: UInt64 = 0
  /// Unintended loss: packets for which the switch had no memory.
  package var crowded: UInt64 = 0
  /// Unintended loss: packets that the kernel did not accept for sending.
  package var unsent: UInt64 = 0
  /// Packets that were dropped because they came before `go`, or were not between two different hosts.
  package var strange: UInt64 = 0
  /// How late packets were handed over.
  package var lateness = LatenessHistogram()

  package init() {}

  /// The total unintended loss, which no link model called for.
  package var unwanted: UInt64 { missed + crowded + unsent }
}

/// A response from the switch: one line of text.
package enum SwitchReport: Hashable, Sendable {
  /// The switch is forwarding, with this scheduling class: `ready <class>`.
  case ready(SchedulingClass)
  /// A response to `count`: `link <from host> <to host> <counters>`, for each pair that had traffic.
  case link(from: Int, to: Int, PairCounters)
  /// A response to `count`, after the links: `total <counters>`.
  case total(SwitchTotals)
  /// The end of the responses to `count`: `end`.
  case end
  /// A control command was rejected: `refused <reason>`.
  case refused(String)

  /// Parses a report; nil if the line is malformed.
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
