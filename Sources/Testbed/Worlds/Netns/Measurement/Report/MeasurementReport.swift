import Raft

/// The results of measuring the switch.
package struct MeasurementReport: Sendable {
  /// How many hosts there were, each at a site of its own.
  package var hosts: Int
  /// How long it took to set them up.
  package var setUp: TimeSpan
  /// The scheduling class of the switch's thread.
  package var scheduling: SchedulingClass
  /// The accuracy at each delay.
  package var delays: [DelayResult]
  /// The result for a lossy link; nil if it was not measured.
  package var loss: LossResult?
  /// The result for a bandwidth-limited link.
  package var bandwidth: BandwidthResult
  /// The result for a link that is partitioned and then healed.
  package var cut: CutResult
  /// The switch's total counters.
  package var totals: SwitchTotals

  /// Whether all results are within tolerance.
  package var isGood: Bool {
    delays.allSatisfy(\.isGood) && loss?.isGood != false && bandwidth.isGood && cut.isGood && totals.unwanted == 0
  }
}

/// The measured loss on a link with a configured loss rate.
package struct LossResult: Hashable, Sendable {
  /// The configured loss probability.
  package var configured: Double
  /// How many datagrams were sent.
  package var packets: Int
  /// How many of them did not arrive.
  package var lost: Int

  /// The fraction of packets that were lost.
  package var measured: Double { Double(lost) / Double(packets) }

  /// The range that contains the measured fraction in 99.9 % of measurements at the configured probability.
  package var interval: ClosedRange<Double> {
    let deviation = (configured * (1 - configured) / Double(packets)).squareRoot()
    return configured - 3.29 * deviation...configured + 3.29 * deviation
  }

  /// Whether the measured loss is consistent with the configured one.
  package var isGood: Bool { interval.contains(measured) }
}

/// The throughput of one connection on a bandwidth-limited link.
package struct BandwidthResult: Hashable, Sendable {
  /// The configured bits per second.
  package var configured: Double
  /// The bits per second that arrived, headers included.
  package var measured: Double

  /// Whether the two are within 7 % of each other.
  package var isGood: Bool { abs(measured - configured) <= 0.07 * configured }
}

/// The traffic over a link that was partitioned and then healed.
package struct CutResult: Hashable, Sendable {
  /// Datagrams that arrived during the partition.
  package var duringCut: Int
  /// Datagrams sent after the partition healed.
  package var sentAfter: Int
  /// Those of them that arrived.
  package var arrivedAfter: Int

  /// Whether nothing arrived during the partition, and everything arrived after it.
  package var isGood: Bool { duringCut == 0 && sentAfter > 0 && arrivedAfter == sentAfter }
}
