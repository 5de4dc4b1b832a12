import Raft

/// A random group that needs its relays and observers, and one fault. Machines are stock, and settings keep their defaults.
package struct RecoveryScenario: Sendable {
  package enum Fault: String, CaseIterable, Sendable {
    case leaderCrash = "leader crash"
    case transfer
    case partition
    case revocation
    case slowNode = "slow node"
  }

  /// The fleet is ready by then, and a reference run has reached the state that the fault leaves.
  static let loadStart = 4
  static let faultStart = 9
  /// The payload that a `t3.micro` sends per second.
  private static let capacity = 7.7e6

  package let fault: Fault
  /// The intended utilisation of the busiest NIC.
  let utilisation: Double
  private let sites: [String]
  private let voters: Int
  private let observersPerSite: Int
  private let hasSecretaries: Bool
  private let hasLeases: Bool
  private let valueBytes: Int
  /// The share of the writes that the relays could carry at the intended utilisation.
  private let writeShare: Double
  /// The fault in the elastic group, and its nearest equivalent in the plain one.
  private let injection: (elastic: String, plain: String)
  private let common: SpecDraft

  init(seed: UInt64) {
    var random = RandomSource(seed: seed, stream: 0x2EC0)
    fault = Fault.allCases[Int(seed % UInt64(Fault.allCases.count))]
    sites = random.pick(random.pick([1, 2, 3, 3, 3]), of: SpecGenerator.regions)
    observersPerSite = random.pick([0, 0, 0, 0, 0, 6, 6, 9, 12, 18, 30, 100]) / sites.count
    // Without observers, relays must save the leader some copies.
    voters = random.pick(observersPerSite > 0 ? [3, 5, 7, 9, 15] : [7, 9, 11, 15])
    (hasSecretaries, hasLeases) = (random.nextBool(probability: 0.5), random.nextBool(probability: 0.5))
    utilisation = 0.3 + 0.3 * Double(random.next(below: 101)) / 100
    // Large values keep the number of simulated operations affordable.
    valueBytes = random.pick(observersPerSite * sites.count > 12 ? [32] : [8, 16, 32]) << 10
    writeShare = observersPerSite > 0 ? random.pick([0.2, 0.5, 1]) : 1
    let fleet = (hasSecretaries ? ["secretary"] : []) + (observersPerSite > 0 ? ["observer"] : [])
    injection = Self.draw(fault, sites: sites, fleet: fleet, hasRelays: voters >= 2 * sites.count + 1, &random)
    var draft: SpecDraft = [
      "name": "recovery", "seed": "\(seed)", "duration": fault == .partition ? "36s" : "30s",
      "sites": "[\(sites.joined(separator: ", "))]", "resources": "t3.micro", "group.leader": sites[0],
      "record.history": "false",
    ]
    for (index, site) in sites.enumerated() {
      draft["group.voters.\(site)"] = "\((voters - index + sites.count - 1) / sites.count)"
    }
    common = draft
  }

  private static func draw(
    _ fault: Fault, sites: [String], fleet: [String], hasRelays: Bool, _ random: inout RandomSource
  ) -> (elastic: String, plain: String) {
    let members = ["leader", "follower"] + (hasRelays && !fleet.contains("secretary") ? ["relay"] : [])
    func aim(at targets: [String], _ text: (String) -> String) -> (String, String) {
      let target = random.pick(targets)
      return (text(target), text(target == "leader" ? target : "follower"))
    }
    switch fault {
    case .leaderCrash: return aim(at: ["leader"]) { "crash: \($0)" }
    case .transfer: return aim(at: ["follower"]) { "transfer: \($0)" }
    case .revocation: return aim(at: members.dropFirst() + fleet + fleet) { "revoke: \($0)" }
    case .partition:
      let (cut, span) = (random.pick(sites), random.pick(["500ms", "1500ms", "3s"]))
      let parts = sites.count > 1 ? [cut, sites.filter { $0 != cut }.joined(separator: ", ")] : ["leader", "follower"]
      let text = "partition: [[\(parts[0])], [\(parts[1])]], for: \(span)"
      return (text, text)
    case .slowNode where random.nextBool(probability: 0.5):
      // A repeated fault draws its target anew, so these stand for one node each. The first site's first voter leads.
      let (site, span) = (random.pick(sites), random.pick(["400ms", "700ms"]))
      let target = random.pick(["\(site).0"] + (fleet.contains("secretary") ? ["secretary@\(site)"] : []))
      return ("every: 1s, pause: \(target), for: \(span)", "every: 1s, pause: \(site).0, for: \(span)")
    case .slowNode:
      let problem = random.pick(["slow, slower_by: 200ms", "slow, slower_by: 600ms", "stall"])
      return aim(at: members) { "disk: \($0), problem: \(problem)" }
    }
  }

  /// The elastic group with its fault. A pilot run corrects the estimated load by `scale`.
  func elastic(scale: Double) -> SpecDraft {
    var draft = common.applying(["system": "geo-raft", "spot.start_up": "0s", "fleet.instance": "t3.micro"])
    for site in sites {
      if hasSecretaries { draft["fleet.secretaries.\(site)"] = "1" }
      if observersPerSite > 0 { draft["fleet.observers.\(site)"] = "\(observersPerSite)" }
    }
    if !hasSecretaries { draft["group.relay.followers"] = "true" }
    if hasLeases { draft["group.read_leases"] = "{drift: 200ppm}" }
    // A group that needs its fleet has enough capacity only if a revoked node is replaced.
    if fault == .revocation { draft["policy"] = "{name: static, epoch: 1s}" }
    // The busiest node relays to its site, and feeds two observers. So does an observer, besides serving reads.
    let relayed = (voters + sites.count - 1) / sites.count - (hasSecretaries ? 0 : 1)
    let copies = max(sites.count, relayed) + (observersPerSite > 0 ? 2 : 0)
    let writes = scale * writeShare * valuesPerSecond / Double(copies)
    let reads = (scale * valuesPerSecond - 2 * writes) * Double(observersPerSite * sites.count)
    return draft.applying(load(reads: reads, writes: writes, fault: injection.elastic))
  }

  /// Plain Raft with the same voters, and a leader whose NIC is as busy.
  var plain: SpecDraft {
    common.applying(load(reads: 0, writes: valuesPerSecond / Double(voters - 1), fault: injection.plain))
  }

  private var valuesPerSecond: Double { utilisation * Self.capacity / Double(valueBytes) }

  private func load(reads: Double, writes: Double, fault: String) -> SpecDraft {
    let (reads, writes) = (Int(reads.rounded()), max(1, Int(writes.rounded())))
    return [
      "workload[0].mix": reads > 0 ? "{read: \(reads), update: \(writes)}" : "write-only",
      "workload[0].trace": "[[0s, 0/s], [\(Self.loadStart)s, \(reads + writes)/s]]",
      "workload[0].value": "\(valueBytes)B", "workload[0].keys": "{distribution: uniform, count: 50}",
      "faults": "[{\(fault.hasPrefix("every") ? "from" : "at"): \(Self.faultStart)s, \(fault)}]",
    ]
  }
}
