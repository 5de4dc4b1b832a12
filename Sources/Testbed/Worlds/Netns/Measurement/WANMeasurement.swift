import Raft
import RaftNetworkModel

/// Measures the wide-area switch on this machine, in dedicated namespaces and with the switch in a separate process.
package struct WANMeasurement: Sendable {
  /// How many hosts send to each other; at least 2.
  package var hosts = 9
  /// Datagrams per second, of all hosts together.
  package var rate = 3_000
  /// How long each delay is measured.
  package var length = TimeSpan.seconds(2)
  /// The one-way delays.
  package var delays: [TimeSpan] = [1, 10, 50, 110].map { .milliseconds($0) }
  /// Whether a link that loses 1 % is measured, too: three seconds.
  package var measuresLoss = true

  /// A datagram that is overdue by this long counts as lost.
  private static let timeout = TimeSpan.milliseconds(500)

  /// Creates a measurement with the default parameters.
  package init() {}

  /// Runs the measurement; `command` starts a switch, and `note` is called with each upcoming step.
  ///
  /// A delay that misses its bounds is measured once more, because other load on the machine may have interfered.
  package func run(command: [String], note: (String) -> Void) throws(MeasurementFailure) -> MeasurementReport {
    precondition(hosts >= 2 && rate > 0, "a measurement needs two hosts and some traffic")
    let clock = ContinuousClock()
    let began = clock.now
    note("setting up \(hosts) hosts")
    let measured = try MeasuredSwitch(hosts: hosts, command: command)
    let setUp = TimeSpan(seconds: (clock.now - began) / .seconds(1))
    let trial = try DatagramTrial(measured.network, hosts: measured.hosts)
    var delays: [DelayResult] = []
    for delay in self.delays {
      note("measuring links of \(delay)")
      var result = try exactness(of: delay, measured, trial)
      if !result.isGood { result = try exactness(of: delay, measured, trial) }
      delays.append(result)
    }
    var loss: LossResult?
    if measuresLoss {
      note("measuring a link that loses 1 %")
      loss = try Self.loss(measured, trial)
    }
    note("measuring a link of 100 Mbit/s")
    let bandwidth = try Self.bandwidth(measured)
    note("cutting and joining a link")
    let cut = try Self.cut(measured, trial)
    return MeasurementReport(
      hosts: hosts, setUp: setUp, scheduling: measured.scheduling, delays: delays, loss: loss, bandwidth: bandwidth,
      cut: cut, totals: try measured.totals())
  }

  /// Every host sends to every other in turn.
  private func exactness(
    of delay: TimeSpan, _ measured: MeasuredSwitch, _ trial: DatagramTrial
  ) throws(MeasurementFailure) -> DelayResult {
    try measured.setLinks(LinkModel(delay: delay))
    let (count, first) = (hosts, measured.hosts.lowerBound)
    let packets = max(1, Int(Double(rate) * length.seconds))
    let times = try trial.run(
      count: packets, perSecond: rate, isPunctual: rate <= 5_000, timeout: delay + Self.timeout
    ) { number in
      let distance = 1 + number / count % (count - 1)
      return (first + number % count, first + (number + distance) % count)
    }
    return DelayResult(delay: delay, times: times)
  }

  private static func loss(
    _ measured: MeasuredSwitch, _ trial: DatagramTrial
  ) throws(MeasurementFailure) -> LossResult {
    var model = LinkModel(delay: .milliseconds(10))
    model.loss = 0.01
    let times = try oneWay(measured, trial, model, count: 30_000, perSecond: 10_000)
    return LossResult(configured: model.loss, packets: times.count, lost: times.count { $0 == nil })
  }

  private static func bandwidth(_ measured: MeasuredSwitch) throws(MeasurementFailure) -> BandwidthResult {
    var model = LinkModel(delay: .milliseconds(5))
    try measured.setLinks(model)
    let limit = Bandwidth(bitsPerSecond: 100_000_000)
    model.bandwidth = limit
    // A 20 ms queue: twice the bandwidth-delay product.
    model.queueLimit = 250_000
    let (from, to) = (measured.hosts.lowerBound, measured.hosts.lowerBound + 1)
    try measured.setLink(from: from, to: to, model)
    let rate = try StreamTrial.run(measured.network, from: from, to: to, startUp: .seconds(1), length: .seconds(2))
    return BandwidthResult(configured: Double(limit.bitsPerSecond), measured: rate)
  }

  private static func cut(
    _ measured: MeasuredSwitch, _ trial: DatagramTrial
  ) throws(MeasurementFailure) -> CutResult {
    let (from, to) = (measured.hosts.lowerBound, measured.hosts.lowerBound + 1)
    try measured.setCut(true, from: from, to: to)
    let during = try oneWay(measured, trial, LinkModel(delay: .milliseconds(1)), count: 300, perSecond: 3_000)
    try measured.setCut(false, from: from, to: to)
    let after = try oneWay(measured, trial, LinkModel(delay: .milliseconds(1)), count: 300, perSecond: 3_000)
    return CutResult(
      duringCut: during.count { $0 != nil }, sentAfter: after.count, arrivedAfter: after.count { $0 != nil })
  }

  /// Sends from the first host to the second over a link with the given model.
  private static func oneWay(
    _ measured: MeasuredSwitch, _ trial: DatagramTrial, _ model: LinkModel, count: Int, perSecond: Int
  ) throws(MeasurementFailure) -> [TimeSpan?] {
    let (from, to) = (measured.hosts.lowerBound, measured.hosts.lowerBound + 1)
    try measured.setLink(from: from, to: to, model)
    return try trial.run(count: count, perSecond: perSecond, isPunctual: false, timeout: model.delay + timeout) { _ in
      (from, to)
    }
  }
}
