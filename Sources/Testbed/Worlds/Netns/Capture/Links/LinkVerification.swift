import Raft
import RaftNetworkModel
import RaftTraces

/// Compares a run's links with their models, using the packets captured on both sides of the switch.
package enum LinkVerification {
  /// How long after its longest modelled delay a packet's egress is still matched with its ingress.
  private static let timeout: Int64 = 1_000_000_000

  /// Verifies a run's links from its capture and the switch's control commands; writes nothing.
  ///
  /// It takes some 40 bytes of memory for each packet captured. Throws ``CaptureError/noCapture(directory:)`` when the
  /// run has no capture, and other errors when its files cannot be read.
  package static func verify(
    run directory: String, bounds: LinkBounds = LinkBounds()
  ) throws(CaptureError) -> LinkReport {
    let capture = try RunCapture(run: directory)
    let timeline = try SwitchTimeline(run: directory)
    var tails = JitterTails()
    let longest = timeline.models.map { tails.longestFlight($0) }.max() ?? 0
    var pairing = TransitPairing(longestFlight: .nanoseconds(longest + Self.timeout))
    try capture.forEach { packet, headers in pairing.add(packet, headers) }
    var examination = LinkReplay(timeline: timeline, tails: tails, end: pairing.span?.upperBound ?? 0)
    for transit in pairing.transits { examination.add(transit) }
    let judgement = LinkEvaluation(bounds: bounds, unseen: capture.report?.dropped ?? 0)
    let rows = examination.rows(judgement)
    return LinkReport(
      rows: rows, strays: examination.strays(beyond: bounds.p99), bounds: bounds, remarks: capture.remarks)
  }
}
