import Raft
import RaftNetworkModel

/// What the capture says of a link between two hosts, in one direction, beside what the run says of it.
package struct LinkRow: TraceRow {
  /// The host that sends.
  package var from: String
  /// The host that receives.
  package var to: String
  /// How many packets entered the link.
  package var packets: Int
  /// The configured one-way delay without jitter; when it changed, the one that most packets met.
  package var delay: TimeSpan
  /// How long packets were on their way; none when none came through.
  package var measured: Quantiles?
  /// How far that is from the model; none when no packet can be held to it.
  package var error: Errors?
  /// The share of packets that the model loses on average.
  package var loss: Ratio
  /// How many packets did not come through.
  package var lost: Int
  /// That as a share of those whose end is known; none when there were none.
  package var lossMeasured: Ratio?
  /// The configured bandwidth; none when it is unlimited. Whole kilobits per second survive a file.
  package var bandwidth: Bandwidth?
  /// The most that came through in any second; none when no packet did.
  package var bandwidthMeasured: Bandwidth?
  /// What to think of it.
  package var verdict: LinkVerdict
  /// Why, in a few words.
  package var detail: String?

  /// How long packets were on their way.
  package struct Quantiles: Hashable, Sendable {
    /// Median.
    package var p50: TimeSpan
    /// 90th percentile.
    package var p90: TimeSpan
    /// 99th percentile.
    package var p99: TimeSpan
    /// The longest.
    package var max: TimeSpan

    /// Makes quantiles.
    package init(p50: TimeSpan, p90: TimeSpan, p99: TimeSpan, max: TimeSpan) {
      self.p50 = p50
      self.p90 = p90
      self.p99 = p99
      self.max = max
    }
  }

  /// Measured minus modelled delay.
  package struct Errors: Hashable, Sendable {
    /// At the median.
    package var p50: TimeSpan
    /// At the 99th percentile.
    package var p99: TimeSpan

    /// Makes errors.
    package init(p50: TimeSpan, p99: TimeSpan) {
      self.p50 = p50
      self.p99 = p99
    }
  }

  /// Makes a row.
  package init(
    from: String, to: String, packets: Int, delay: TimeSpan, measured: Quantiles?, error: Errors?, loss: Ratio,
    lost: Int, lossMeasured: Ratio?, bandwidth: Bandwidth?, bandwidthMeasured: Bandwidth?, verdict: LinkVerdict,
    detail: String? = nil
  ) {
    self.from = from
    self.to = to
    self.packets = packets
    self.delay = delay
    self.measured = measured
    self.error = error
    self.loss = loss
    self.lost = lost
    self.lossMeasured = lossMeasured
    self.bandwidth = bandwidth
    self.bandwidthMeasured = bandwidthMeasured
    self.verdict = verdict
    self.detail = detail
  }

  /// The columns of `links.csv`.
  package static let schema = TraceSchema(
    file: .links, row: "one direction of a link between two hosts, as measured in the capture and as configured",
    notes: "Written by `eraft capture verify`. Rows are sorted by sender, then receiver, by host number.",
    columns: [
      Column("from", .text, "the sending host"),
      Column("to", .text, "the receiving host"),
      Column("packets", .count, "packets that entered the link"),
      Column("delay_ms", .milliseconds, "the configured one-way delay, without jitter, that applied to most packets"),
      Column("p50_ms", .milliseconds, optional: true, "median transit time of a packet"),
      Column("p90_ms", .milliseconds, optional: true, "90th percentile of the transit time"),
      Column("p99_ms", .milliseconds, optional: true, "99th percentile of the transit time"),
      Column("max_ms", .milliseconds, optional: true, "maximum transit time"),
      Column(
        "error_p50_us", .microseconds, optional: true, "median of the transit time minus the modelled delay"),
      Column("error_p99_us", .microseconds, optional: true, "99th percentile of that difference"),
      Column("loss", .share, "the expected loss rate under the model"),
      Column("lost", .count, "packets that were not delivered"),
      Column("loss_measured", .share, optional: true, "the measured loss rate, excluding deliberate drops"),
      Column("bandwidth_mbit_s", .megabits, optional: true, "configured bandwidth; empty if unlimited"),
      Column("measured_mbit_s", .megabits, optional: true, "peak throughput over one second"),
      Column("verdict", .word(LinkVerdict.self), "whether the link behaved as configured"),
      Column("detail", .text, optional: true, "a short reason for the verdict"),
    ])

  /// Writes the fields in the order of the schema.
  package func encode(into row: inout RowEncoder) {
    row.text(from)
    row.text(to)
    row.count(packets)
    row.milliseconds(delay)
    row.milliseconds(measured?.p50)
    row.milliseconds(measured?.p90)
    row.milliseconds(measured?.p99)
    row.milliseconds(measured?.max)
    row.microseconds(error?.p50)
    row.microseconds(error?.p99)
    row.ratio(loss)
    row.count(lost)
    row.ratio(lossMeasured)
    row.megabits(bandwidth)
    row.megabits(bandwidthMeasured)
    row.word(verdict)
    row.text(detail)
  }

  /// Reads the fields in the order of the schema.
  package init(from row: inout RowDecoder) throws(TraceError) {
    from = try row.text()
    to = try row.text()
    packets = try row.count()
    delay = try row.milliseconds()
    let quantiles = (
      try row.optionalMilliseconds(), try row.optionalMilliseconds(), try row.optionalMilliseconds(),
      try row.optionalMilliseconds()
    )
    switch quantiles {
    case (let p50?, let p90?, let p99?, let max?): measured = Quantiles(p50: p50, p90: p90, p99: p99, max: max)
    case (nil, nil, nil, nil): measured = nil
    default: throw row.mistake("all quantiles or none")
    }
    switch (try row.optionalMicroseconds(), try row.optionalMicroseconds()) {
    case (let p50?, let p99?): error = Errors(p50: p50, p99: p99)
    case (nil, nil): error = nil
    default: throw row.mistake("both errors or none")
    }
    loss = try row.ratio()
    lost = try row.count()
    lossMeasured = try row.optionalRatio()
    bandwidth = try row.optionalMegabits()
    bandwidthMeasured = try row.optionalMegabits()
    verdict = try row.word()
    detail = try row.optionalText()
  }
}
