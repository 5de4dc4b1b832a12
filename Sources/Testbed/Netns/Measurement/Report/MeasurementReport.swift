import Raft

/// Everything that was measured of the switch.
package struct MeasurementReport: Sendable {
  /// How many hosts there were, each at a site of its own.
  package var hosts: Int
  /// How long it took to set them up.
  package var setUp: TimeSpan
  /// With which class the switch's thread ran.
  package var scheduling: SchedulingClass
  /// How exact each delay was.
  package var delays: [DelayResult]
  /// A link that loses packets; nil when it was not measured.
  package var loss: LossResult?
  /// A link with a bandwidth.
  package var bandwidth: BandwidthResult
  /// A link that is cut and joined again.
  package var cut: CutResult
  /// What the switch counted over all.
  package var totals: SwitchTotals

  /// Whether the switch does what it says.
  package var isGood: Bool {
    delays.allSatisfy(\.isGood) && loss?.isGood != false && bandwidth.isGood && cut.isGood && totals.unwanted == 0
  }
}

/// What a link lost that was told to lose a share of its packets.
package struct LossResult: Hashable, Sendable {
  /// The probability that was asked for.
  package var configured: Double
  /// How many datagrams were sent.
  package var packets: Int
  /// How many of them did not arrive.
  package var lost: Int

  /// The share of packets that were lost.
  package var measured: Double { Double(lost) / Double(packets) }

  /// The shares within which 999 of 1000 such measurements lie when each packet is lost with the probability.
  package var interval: ClosedRange<Double> {
    let deviation = (configured * (1 - configured) / Double(packets)).squareRoot()
    return configured - 3.29 * deviation...configured + 3.29 * deviation
  }

  /// Whether the loss is what was asked for.
  package var isGood: Bool { interval.contains(measured) }
}

/// What a connection got of a link's bandwidth.
package struct BandwidthResult: Hashable, Sendable {
  /// The bits per second that were asked for.
  package var configured: Double
  /// The bits per second that arrived, headers included.
  package var measured: Double

  /// Whether the two are within 7 % of each other.
  package var isGood: Bool { abs(measured - configured) <= 0.07 * configured }
}

/// What passed a link that was cut, and then joined.
package struct CutResult: Hashable, Sendable {
  /// Datagrams that arrived while nothing should.
  package var duringCut: Int
  /// Datagrams that were sent after the link was joined.
  package var sentAfter: Int
  /// Those of them that arrived.
  package var arrivedAfter: Int

  /// Whether the cut was tight and healed.
  package var isGood: Bool { duringCut == 0 && sentAfter > 0 && arrivedAfter == sentAfter }
}
