import Raft
import RaftNetworkModel

/// One direction of a link between two hosts, as measured in the capture and as configured.
package struct LinkRow: TraceRow {
  package var from = ""
  package var to = ""
  package var packets = 0
  package var delay = TimeSpan.zero
  /// Transit times; nil if no packet was delivered.
  package var measured: Quantiles?
  /// Nil if no packet can be compared with the model.
  package var error: Errors?
  package var loss = Ratio(millionths: 0)
  package var lost = 0
  package var lossMeasured: Ratio?
  /// Written in whole kilobits per second.
  package var bandwidth: Bandwidth?
  package var bandwidthMeasured: Bandwidth?
  package var verdict = LinkVerdict.unchecked
  package var detail: String?

  /// Transit times of packets.
  package struct Quantiles: Hashable, Sendable {
    package var p50: TimeSpan
    package var p90: TimeSpan
    package var p99: TimeSpan
    package var max: TimeSpan

    package init(p50: TimeSpan, p90: TimeSpan, p99: TimeSpan, max: TimeSpan) {
      self.p50 = p50
      self.p90 = p90
      self.p99 = p99
      self.max = max
    }
  }

  /// Measured minus modelled delay.
  package struct Errors: Hashable, Sendable {
    package var p50: TimeSpan
    package var p99: TimeSpan

    package init(p50: TimeSpan, p99: TimeSpan) {
      self.p50 = p50
      self.p99 = p99
    }
  }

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

  private init() {}

  package static var blank: Self { Self() }

  package static let schema = TraceSchema(
    Self.self, file: .links,
    row: "one direction of a link between two hosts, as measured in the capture and as configured",
    notes: "Written by `eraft capture verify`. Rows are sorted by sender, then receiver, by host number.")

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("from", &from, "the sending host")
    column("to", &to, "the receiving host")
    column("packets", &packets, "packets that entered the link")
    column(
      "delay_ms", &delay, .milliseconds, "the configured one-way delay, without jitter, that applied to most packets")
    column.group(&measured)
    column.group(&error)
    column("loss", &loss, .share, "the expected loss rate under the model")
    column("lost", &lost, "packets that were not delivered")
    column("loss_measured", &lossMeasured, .share, "the measured loss rate, excluding deliberate drops")
    column("bandwidth_mbit_s", &bandwidth, "configured bandwidth; empty if unlimited")
    column("measured_mbit_s", &bandwidthMeasured, "peak throughput over one second")
    column("verdict", &verdict, "whether the link behaved as configured")
    column("detail", &detail, "a short reason for the verdict")
  }
}

extension LinkRow.Quantiles: ColumnGroup {
  package static var blank: Self { Self(p50: .zero, p90: .zero, p99: .zero, max: .zero) }

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("p50_ms", &p50, .milliseconds, "median transit time of a packet")
    column("p90_ms", &p90, .milliseconds, "90th percentile of the transit time")
    column("p99_ms", &p99, .milliseconds, "99th percentile of the transit time")
    column("max_ms", &max, .milliseconds, "maximum transit time")
  }
}

extension LinkRow.Errors: ColumnGroup {
  package static var blank: Self { Self(p50: .zero, p99: .zero) }

  package mutating func columns(_ column: inout some ColumnVisitor & ~Copyable) {
    column("error_p50_us", &p50, .microseconds, "median of the transit time minus the modelled delay")
    column("error_p99_us", &p99, .microseconds, "99th percentile of that difference")
  }
}

extension Bandwidth: FieldValue {
  package static func fieldType(_: Void) -> FieldType { .megabits }
  package func write(_: Void, to row: inout RowEncoder) {
    row.output.append(Int64(clamping: bitsPerSecond / 1_000 + bitsPerSecond % 1_000 / 500), decimals: 3)
  }
  package static func read(_: Void, from row: inout RowDecoder) throws(TraceError) -> Self {
    let bits = try row.fixed(.megabits, scale: 1_000)
    guard bits >= 0 else { throw row.mistake(FieldType.megabits.expectation) }
    return Bandwidth(bitsPerSecond: UInt64(bits))
  }
}
