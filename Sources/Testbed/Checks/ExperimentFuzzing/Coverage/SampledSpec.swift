import Foundation
import Raft

/// Draws the specs that sampled runs are compared on.
enum SampledSpec {
  /// By how much an ordinary drawn spec is slowed down, so that it has steady states to skip.
  private static let stretch = 30

  /// A third of the specs are saturated, a third have a policy, and the rest have neither.
  static func draft(seed: UInt64) -> SpecDraft {
    var random = RandomSource(seed: seed, stream: 0x5A3B)
    let draft = seed.isMultiple(of: 3) ? saturated(&random) : ordinary(withPolicy: seed % 3 == 1, &random)
    return draft.applying(["seed": "\(seed)", "sampling": "auto", "record.windows": "1min"])
  }

  private static func ordinary(withPolicy: Bool, _ random: inout RandomSource) -> SpecDraft {
    let isBusy = random.nextBool(probability: 0.3)
    while true {
      let draft = isBusy ? busy(&random) : stretched(&random)
      // The paper's system has a policy of its own.
      if (draft["policy.name"] != nil || draft["system"] == "bw-raft") == withPolicy { return draft }
    }
  }

  private static func stretched(_ random: inout RandomSource) -> SpecDraft {
    var draft = SpecGenerator.draft(seed: random.next(below: 1 << 32))
    let slowed = ["duration", "faults", "workload[1]", "spot.revocation", "spot.shocks", "spot.price"]
    for setting in draft.settings where slowed.contains(where: setting.key.hasPrefix) {
      draft[setting.key] = setting.value.replacing(/(\d+)(s|min)\b/) { "\(Int($0.1)! * stretch)\($0.2)" }
    }
    // The generator's SLO is so loose that only faults would miss it.
    draft["slo"] = random.pick(["{read: 1s, write: 2s}", "{read: 150ms, write: 250ms}", "{read: 50ms, write: 100ms}"])
    draft["policy.epoch"] = random.pick(["15s", "1min"])
    if draft["budget.per_epoch"] != nil { draft["budget.per_epoch"] = "0.1" }
    draft["links.routes"] = random.pick([nil, nil, nil, "cloud", "[{hold: 20min}, {factor: 1.5, hold: 10min}]"])
    return draft
  }

  /// Thousands of operations per second, mostly with a failover; some with a quiet site, leases or a large spot fleet.
  private static func busy(_ random: inout RandomSource) -> SpecDraft {
    let sites = random.pick(3, of: SpecGenerator.regions)
    func perSite(_ values: [Int], _ unit: String = "") -> String { mapping(sites, values, unit) }
    var draft: SpecDraft = [
      "name": "fuzz", "duration": "5min", "warmup": "30s",
      "sites": "[\(sites.joined(separator: ", "))]",
      "group.voters": perSite(random.pick([[1, 1, 1], [2, 2, 1]])), "group.leader": sites[0], "resources": "m5.large",
      "slo": random.pick(["{read: 400ms, write: 400ms}", "{read: 1s, write: 1s}"]),
      "clients.read_from": random.pick(["leader", "nearest", "nearest"]),
      "workload[0].mix": random.pick(["{read: 99, update: 1}", "ycsb-b"]),
      "workload[0].value": random.pick(["256B", "1KiB", "4KiB"]), "workload[0].keys.count": "5000",
      "workload[0].rate": perSite([random.pick([1_000, 3_000]), 1_000, random.pick([5, 1_000])], "/s"),
    ]
    draft["links.jitter"] = random.pick([
      nil, "{model: gamma, shape: 2, scale: 500us}", "{model: normal, deviation: 2ms}",
    ])
    draft["links.loss"] = random.pick([nil, nil, "0.0001%"])
    draft["group.read_leases"] = random.pick([nil, nil, nil, "{drift: 200ppm}"])
    var faults = ["leader", "follower"].flatMap { ["crash: \($0), restart_after: 40s", "pause: \($0), for: 4s"] }
    if random.nextBool(probability: 0.4) {
      draft = draft.applying([
        "system": "geo-raft", "fleet.observers": perSite([random.pick([12, 20]), 10, 8]), "policy.name": "static",
        "spot.start_up": "5s", "spot.revocation": "{model: exponential, mean: 1h}",
        "spot.notice": random.pick(["none", "15s"]),
      ])
      faults.append("revoke: observer")
    }
    if random.nextBool(probability: 0.8) {
      draft["faults[0]"] = "{at: \(60 + random.next(below: 120))s, \(random.pick(faults))}"
    }
    return draft
  }

  /// One resource carries about 2,000 operations/s, and is offered 0.95 to 2 times as many for most of the run.
  private static func saturated(_ random: inout RandomSource) -> SpecDraft {
    let sites = random.pick(3, of: SpecGenerator.regions)
    let rate = random.pick([1_900, 2_100, 2_400, 3_000, 4_000])
    let routing = random.pick(["leader", "nearest", "nearest"])
    // The leader gets the reads of all sites, and the nearest replica those of one.
    let rates =
      routing == "leader" ? [rate / 2, rate / 4, rate / 4] : random.pick([[rate, 400, 400], [400, rate, 400]])
    var draft: SpecDraft = [
      "name": "fuzz", "duration": "5min", "warmup": "30s", "sites": "[\(sites.joined(separator: ", "))]",
      "group.voters": mapping(sites, [1, 1, 1]), "group.leader": sites[0], "clients.read_from": routing,
      "slo": random.pick(["{read: 400ms, write: 500ms}", "{read: 1s, write: 1s}"]), "resources.preset": "m5.large",
      "costs.billing": "prorated", "workload[0].mix": random.pick(["{read: 998, update: 2}", "{read: 99, update: 1}"]),
      "workload[0].value": "4KiB", "workload[0].keys.count": "2000", "workload[0].rate": mapping(sites, rates, "/s"),
    ]
    let bottlenecks: [SpecDraft] = [
      ["resources.egress": "72Mbps"], ["resources.cpu_per_operation": "470us"],
      [
        "system": "geo-raft", "fleet.observers": mapping(sites, [2, 2, 2]), "fleet.instance": "small",
        "instance_types": "[{name: small, on_demand: 0.04, egress: 36Mbps}]", "fleet.market": "on-demand",
        "clients.read_from": "leader", "workload[0].rate": mapping(sites, [400, rate, 400], "/s"),
      ],
    ]
    draft = draft.applying(random.pick(bottlenecks))
    if random.nextBool(probability: 0.4) {
      draft["workload[1]"] = "{from: \(150 + random.next(below: 90))s, rate: 900/s}"
    }
    if random.nextBool(probability: 0.5) {
      let fault = random.pick(["leader", "follower"]) + random.pick([", restart_after: 40s", ""])
      draft["faults[0]"] = "{at: \(60 + random.next(below: 120))s, crash: \(fault)}"
    }
    return draft
  }

  private static func mapping(_ sites: [String], _ values: [Int], _ unit: String = "") -> String {
    "{\(zip(sites, values).map { "\($0): \($1)\(unit)" }.joined(separator: ", "))}"
  }
}
