import Raft
import RaftExperiment
import RaftNetworkModel

/// Draws a short, ordinary spec from a seed. Timeouts and limits keep their defaults, as they do for most users.
package struct SpecGenerator {
  static let regions = ["us-east-1", "us-east-2", "us-west-2", "eu-west-1", "eu-central-1", "ap-northeast-1"]
  /// The policies that take the key `voters`.
  static let sizingPolicies = ["reactive", "budget", "peek", "predictive", "spot-diversified"]
  static let baselines = ["on-demand", "target-tracking", "spot-hedge", "autopilot", "risk-aware"]

  private var random: RandomSource
  private var draft: SpecDraft
  private let system: String
  private let sites: [String]
  private let seconds: Int
  /// Whether the reads need more than one node.
  private let isHeavy: Bool
  private var hasFleet: Bool { system == "geo-raft" || system == "bw-raft" }

  /// Operations, stops, overrides and quorums are drawn last, so that a seed has the same spec apart from them.
  package static func draft(seed: UInt64, withOperations: Bool = true) -> SpecDraft {
    var generator = SpecGenerator(seed: seed)
    generator.drawGroup()
    generator.drawMachinesAndLinks()
    generator.drawMarkets()
    generator.drawPolicy()
    generator.drawWorkload()
    generator.drawFaults()
    generator.drawProtocolOptions()
    if withOperations {
      generator.drawOperations()
      generator.drawStops()
      generator.drawOverrides()
      generator.drawQuorum()
    }
    return generator.draft
  }

  private init(seed: UInt64) {
    random = RandomSource(seed: seed, stream: 0x5BEC)
    system = random.pick(["raft", "raft", "multi-raft", "geo-raft", "geo-raft", "bw-raft"])
    sites = random.pick(random.pick([1, 2, 3, 3]), of: Self.regions)
    isHeavy = random.nextBool(probability: 0.2)
    seconds = random.pick(isHeavy ? [40, 60] : [40, 60, 120])
    draft = [
      "name": "fuzz", "seed": "\(seed)", "duration": "\(seconds)s", "warmup": "5s", "system": system,
      "sites": "[\(sites.joined(separator: ", "))]", "slo": "{read: 1s, write: 2s}",
    ]
  }

  /// Sets a key to one of the values, with a probability.
  private mutating func draw(_ key: String, _ values: [String], _ probability: Double = 1) {
    if random.nextBool(probability: probability) { draft[key] = random.pick(values) }
  }

  private mutating func drawGroup() {
    let (voters, homes) = (random.pick([1, 3, 3, 3, 5]), random.pick([1, sites.count, sites.count]))
    for index in 0..<min(voters, homes) {
      draft["group.voters.\(sites[index])"] = "\((voters - index + homes - 1) / homes)"
    }
    draw("zones", ["2", "3"], 0.3)
    if system == "multi-raft" { return draw("group.count", ["1", "2", "3"]) }
    draw("group.leader", [sites[0]], 0.3)
    // A budget rules out spot voters.
    if system != "bw-raft" { draw("group.market", ["spot"], 0.3) }
    for site in sites {
      draw("group.learners.\(site)", ["1", "2"], 0.15)
      guard hasFleet else { continue }
      draw("fleet.observers.\(site)", ["1", "1", "2"], 0.5)
      draw("fleet.secretaries.\(site)", ["1"], 0.25)
    }
  }

  private mutating func drawMachinesAndLinks() {
    let types = ["t3.micro", "t3.medium", "m5.large", "c5.large", "r5.large"]
    draw(isHeavy ? "resources.preset" : "resources", types)
    // A narrow NIC saturates at a rate that is cheap to simulate.
    if isHeavy { draw("resources.egress", ["4Mbps", "6Mbps"]) }
    if hasFleet { draw("fleet.instance", types, 0.5) }
    if hasFleet, isHeavy, random.nextBool(probability: 0.3) {
      draft = draft.applying([
        "instance_types[0].name": "small", "instance_types[0].on_demand": "0.04", "instance_types[0].egress": "2Mbps",
        "fleet.instance": "small",
      ])
    }
    if hasFleet { draw("fleet.feed", ["leader"], 0.15) }
    guard sites.count > 1 else { return }
    draw("links.jitter", ["{model: gamma, shape: 2, scale: 500us}", "{model: normal, deviation: 2ms}"], 0.4)
    draw("links.bandwidth", ["50Mbps", "1000Mbps"], 0.3)
    draw("links.loss", ["0.01%"], 0.1)
  }

  private mutating func drawMarkets() {
    draw("spot.start_up", ["0s", "1s", "5s"])
    draw("spot.boot", ["1s", "4s"], 0.5)
    if hasFleet { draw("fleet.market", ["on-demand"], 0.2) }
    draw("costs.billing", ["per-second", "prorated", "per-hour"], 0.4)
    if system == "bw-raft" { draft["costs.billing"] = "per-second" }
    if system == "bw-raft" { draw("budget.per_epoch", ["0.02", "0.1"]) }
    draw(
      "spot.price", ["{model: generated, reversion: 1min}", "{model: recorded, steps: [[0s, 0.02], [20s, 0.3]]}"], 0.2)
    guard system != "multi-raft", random.nextBool(probability: 0.6) else { return }
    draw(
      "spot.revocation",
      [
        "{model: exponential, mean: 40s}", "{model: exponential, mean: 3min}",
        "{model: weibull, shape: 0.7, scale: 2min}",
        "{model: lognormal, median: 1min, sigma: 1}",
        "{model: trace, replays: availability, steps: [[0s, 1], [20s, 0], [28s, 1]]}",
      ])
    draw("spot.shocks", ["{pool: {interval: 2min, drought: 5s}}", "{region: {interval: 3min}}"], 0.15)
    draw("spot.notice", ["none", "2s", "15s"])
    if draft["spot.notice"] != "none" { draw("spot.rebalance", ["5s"], 0.2) }
  }

  private mutating func drawPolicy() {
    let scaling =
      system == "multi-raft" ? ["multi-raft", "multi-raft"] : Self.sizingPolicies + Self.baselines + ["static"]
    draw("policy.name", scaling + ["static", "follow-load"], 0.8)
    draw("policy.epoch", ["3s", "5s", "10s"])
    // The default is longer than the run.
    if draft["policy.name"] != nil, draft["policy.epoch"] == nil { draft["policy.epoch"] = "5s" }
    if Self.sizingPolicies.contains(draft["policy.name"] ?? "") { draw("policy.voters", ["keep", "on-demand"], 0.4) }
    if system == "raft", Self.sizingPolicies.dropLast().contains(draft["policy.name"] ?? "") {
      draw("policy.learners", ["spot"], 0.4)
    }
    if seconds > 60 { draw("sampling", ["{epoch: 1min, window: 2s}"], 0.3) }
    if draft["sampling"] != nil { draft["policy.epoch"] = "20s" }
  }

  private mutating func drawWorkload() {
    draw("clients.read_from", ["leader", "leader-only", "nearest", "followers"], 0.7)
    draw("workload[0].read", ["bounded", "local"], 0.3)
    draw("workload[0].keys.count", isHeavy ? ["50", "200"] : ["100", "2000"])
    draw(
      "workload[0].mix",
      isHeavy ? ["{read: 99, update: 1}", "ycsb-b"] : ["a", "b", "b", "c", "d", "f"].map { "ycsb-\($0)" })
    draw("workload[0].value", isHeavy ? ["4KiB"] : ["128B", "1KiB", "[64B, 2KiB]"])
    if sites.count > 1 { draw("workload[0].sites", sites.map { "[\($0)]" }, 0.2) }
    if !isHeavy, random.nextBool(probability: 0.2) {
      draw("workload[0].clients", ["1", "4"])
      return draw("workload[0].think", ["100ms", "300ms"])
    }
    let rates = isHeavy ? ["60/s", "150/s", "300/s"] : ["5/s", "20/s", "60/s"]
    draw("workload[0].rate", rates)
    draw("workload[0].arrival", ["constant"], 0.2)
    draw("workload[1]", rates.map { "{from: \(seconds / 2)s, rate: \($0)}" }, 0.3)
  }

  private mutating func drawProtocolOptions() {
    // Two clock faults of 5 % may overlap.
    let drift = draft.settings.contains { $0.value.contains("clock:") } ? "120000ppm" : "200ppm"
    draw("group.read_leases", ["", "", ", sites: [\(random.pick(sites))]"].map { "{drift: \(drift)\($0)}" }, 0.3)
    if hasFleet { draw("fleet.read_index", ["quorum"], 0.1) }
    draw("group.relay.followers", ["true"], 0.2)
  }

  /// Every fault that lasts also ends, so that progress can be required afterwards.
  private mutating func drawFaults() {
    for index in 0..<random.pick([0, 0, 0, 1, 2, 3]) {
      let (site, member) = (random.pick(sites), random.pick(["leader", "follower", "any"]))
      let span = random.pick(["1s", "4s"])
      var faults = [
        "crash: \(member), restart_after: \(span)", "pause: \(member), for: \(span)", "transfer: follower",
        "disk: \(member), problem: stall, for: \(span)", "clock: \(member), error: 5%, for: \(span)",
      ]
      if sites.count > 1 {
        faults.append("partition: [[\(site)], [\(sites.filter { $0 != site }.joined(separator: ", "))]], for: \(span)")
        faults.append("link: {delay_factor: 2, loss: 1%}, for: \(span)")
      }
      if system != "multi-raft" {
        faults += ["add: \(site)", "add: \(site), as: learner", "remove: \(member)"]
        faults += ["revoke: \(member)", "revoke: \(member), notice: 8s"]
      }
      if hasFleet { faults += ["revoke: observer", "revoke: observer, notice: \(span)", "revoke: secretary"] }
      draft["faults[\(index)]"] = "{at: \(6 + random.next(below: UInt64(seconds / 3)))s, \(random.pick(faults))}"
    }
  }

  /// What operators do, and faults on zones and on several targets.
  private mutating func drawOperations() {
    let first = draft.settings.count { $0.key.hasPrefix("faults[") }
    for index in first..<first + random.pick([0, 0, 0, 1, 1, 2]) {
      let (site, member) = (random.pick(sites), random.pick(["leader", "follower", "any"]))
      let (span, zone) = (random.pick(["10ms", "1s", "4s"]), site + random.pick(["a", "b"]))
      var faults = [
        "stop: \(member), for: \(span)",
        "stop: \(random.pick([site, zone, "all", "[leader, follower]"])), for: \(span)",
        "crash: \(random.pick(["all", "[follower, follower]"])), restart_after: \(span)",
        "partition: \(random.pick([member, zone, "[[leader, follower], [all]]"])), for: \(span)",
        "link: {from: \(zone), both_ways: true, delay: 60ms, loss: 1%}, for: \(span)",
      ]
      if system != "multi-raft" {
        faults += [
          "replace: \(member)", "replace: \(site)", "drain: \(zone)", "drain: \(zone), for: 20s", "add: \(zone)",
        ]
      }
      if hasFleet { faults += ["stop: observer, for: \(span)", "replace: \(random.pick(["observer", "secretary"]))"] }
      let fault = random.pick(faults)
      if fault.contains(zone), draft["zones"] == nil { draw("zones", ["2", "3"]) }
      draft["faults[\(index)]"] = "{at: \(6 + random.next(below: UInt64(seconds / 3)))s, \(fault)}"
    }
  }

  /// Members that differ.
  private mutating func drawOverrides() {
    guard system != "multi-raft", random.nextBool(probability: 0.3) else { return }
    let homes = sites.filter { draft["group.voters.\($0)"] != nil }
    var properties = [
      "priority: 0", "priority: 2", "priority: 3", "instance: t3.medium", "instance: t3.medium, priority: 0",
    ]
    // A budget rules out spot voters.
    if !draft.settings.contains(where: { $0.key.hasPrefix("budget") }) {
      properties += ["market: spot, priority: 2", "market: on-demand"]
    }
    for index in 0..<random.pick([1, 2]) {
      let nodes = random.pick(homes) + random.pick(["", ".0"])
      let values = random.pick(properties)
      draft["group.overrides[\(index)]"] = "{nodes: \(nodes), \(values)}"
      // The two could contradict each other.
      if values.contains("priority") { draft["group.leader"] = nil }
    }
  }

  /// A witness, or a commit quorum of two.
  private mutating func drawQuorum() {
    let voters = sites.reduce(0) { $0 + (draft["group.voters.\($1)"].flatMap { Int($0) } ?? 0) }
    guard system != "multi-raft", voters >= 2 else { return }
    if random.nextBool(probability: 0.15) { draft["group.witnesses.\(random.pick(sites))"] = "1" }
    if voters >= 4, random.nextBool(probability: 0.3) { draft["group.commit_quorum"] = "2" }
  }

  /// Instances that stop, by the spot terms or by a fault.
  private mutating func drawStops() {
    guard system != "multi-raft" else { return }
    if draft["group.market"] != nil, draft["spot.revocation"] != nil { draw("spot.on_revocation", ["stop"], 0.6) }
    let faults = ["leader", "follower", "all"].flatMap { ["\($0), for: 1s", "\($0), notice: 2s, for: 4s"] }
    let (index, at) = (
      draft.settings.count { $0.key.hasPrefix("faults[") }, 6 + random.next(below: UInt64(seconds / 3))
    )
    draw("faults[\(index)]", faults.map { "{at: \(at)s, revoke: \($0)}" }, 0.15)
    let stops = draft["spot.on_revocation"] != nil || draft["faults[\(index)]"] != nil
    if stops, draft["policy.name"] != nil { draw("policy.wait_for_stopped", ["0s", "3s"], 0.5) }
  }
}

extension RandomSource {
  mutating func pick<Element>(_ elements: [Element]) -> Element { elements[Int(next(below: UInt64(elements.count)))] }

  /// Up to `count` distinct elements.
  mutating func pick<Element>(_ count: Int, of elements: [Element]) -> [Element] {
    var rest = elements
    return (0..<min(count, elements.count)).map { _ in rest.remove(at: Int(next(below: UInt64(rest.count)))) }
  }
}
