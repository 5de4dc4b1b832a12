import Raft
import RaftExperiment
import RaftExperimentEngine
import RaftTraces

/// A setting changes the traces or gets a warning, and never both.
struct SettingCheck {
  /// A value that is drastic enough to change any run that its key applies to.
  private struct Probe {
    let key: String
    let value: String
    /// Whether the key applies only if the policy, the market or a fault happens to do something, which no warning can predict.
    var isContingent = false

    var change: SpecDraft { [key: value] }
  }

  private static let probes = [
    Probe(key: "links.duplication", value: "30%"), Probe(key: "links.loss", value: "5%"),
    Probe(key: "links.bandwidth", value: "3Mbps"), Probe(key: "links.jitter", value: "{model: normal, deviation: 9ms}"),
    Probe(key: "links.routes", value: "[{extra: 7ms}]"),
    Probe(key: "workload[0].think", value: "170ms"), Probe(key: "workload[0].think_jitter", value: "50ms"),
    Probe(key: "workload[0].arrival", value: "constant"), Probe(key: "workload[0].scale", value: "0.5"),
    Probe(key: "clients.longest_scan", value: "3"), Probe(key: "group.busy_poll", value: "1ms"),
    Probe(key: "fleet.market", value: "on-demand", isContingent: true),
    Probe(key: "spot.revocation", value: "{model: exponential, mean: 3s}", isContingent: true),
    Probe(key: "spot.price", value: "{model: constant, usd_per_hour: 0.011}", isContingent: true),
    Probe(key: "spot.notice", value: "3s", isContingent: true),
    Probe(key: "spot.boot", value: "2s", isContingent: true),
    Probe(key: "spot.start_up", value: "2s", isContingent: true),
  ]

  /// Keys that act on rare events. Only their warnings are verified.
  private static let others: SpecDraft = [
    "clients.read_from": "nearest", "clients.sessions": "1", "clients.queue_limit": "1", "fleet.capacity": "1",
    "fleet.feed": "leader", "fleet.drain": "5s", "group.bounded_age": "1ms", "group.leader_home_after": "1s",
    "group.read_batch": "40ms", "group.read_index_interval": "90ms", "group.relay.reach": "group",
    "group.relay.acknowledgements": "carried", "fleet.read_index": "quorum",
    "group.promotion_lag": "1", "links.congestion": "none", "policy.instances": "1", "policy.groups": "3",
    "spot.notice_lost": "100%", "spot.rebalance": "9s", "workload[0].keys.theta": "0.5",
  ]

  /// A group that loses its quorum after fewer operations may have sent too little for a probe to have an effect. These
  /// operations send 200 messages, and 5 % loss drops none of them once in 30,000 runs.
  private static let fewestOperations = 100

  private let trial: Trial
  private let base: FinishedRun

  init(_ trial: Trial) throws {
    self.trial = trial
    base = try trial.run()
  }

  /// Tries a few keys per spec, since each costs a run.
  func check() throws -> Bool {
    var random = RandomSource(seed: base.spec.seed, stream: 0x5E77)
    let senders = try base.rows(TrafficRow.self).filter { $0.counters.wanBytesOut > 0 }
    // A secretary that is alone at its site exchanges only keepalives, whose delay shows in no trace.
    let sites = senders.filter { $0.role != .secretary }.map(\.site) + base.spec.workload.flatMap(\.sites)
    let staysAtOneSite = senders.isEmpty || Set(sites).count == 1
    let diesEarly =
      try ProgressCheck(base).quorumLostAt != nil && base.outcome.summary.total?.good ?? 0 < Self.fewestOperations
    var count = 0
    for probe in random.pick(2, of: Self.probes) {
      let isContingent = probe.isContingent || diesEarly || probe.key.hasPrefix("links") && staysAtOneSite
      if try check(probe.change, mustAct: !isContingent || isPredictable) { count += 1 }
    }
    for setting in random.pick(2, of: Self.others.settings) {
      if try check(SpecDraft([setting]), mustAct: false) { count += 1 }
    }
    return count > 0
  }

  /// Whether the spec alone says which instances the run has.
  private var isPredictable: Bool {
    base.spec.policy.choice == .none && base.spec.faults.isEmpty && trial.draft["spot.revocation"] == nil
  }

  private func check(_ change: SpecDraft, mustAct: Bool) throws -> Bool {
    let key = change.settings[0].key
    // A warning compares a value with the default. A setting that is rejected is not silent.
    guard trial.draft[key] == nil, let loaded = trial.load(change) else { return false }
    let isIgnored = loaded.spec.ignoredSettings.contains { $0.covers(key) }
    guard isIgnored || mustAct else { return false }
    let differences = base.differences(from: try trial.run(change))
    if isIgnored, let first = differences.first {
      throw Violation("\(key) has a false warning", "\(change.options) changes \(first)")
    }
    if differences.isEmpty, !loaded.warnings.contains(where: { key.hasPrefix($0.key) || $0.key.hasPrefix(key + ".") }) {
      throw Violation("\(key) is silently ignored", "\(change.options) changes nothing, and there is no warning")
    }
    return true
  }
}
