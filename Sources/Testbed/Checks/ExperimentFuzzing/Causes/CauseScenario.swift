import Raft
import RaftExperimentEngine
import RaftSimulatedWorld

/// A random spec without faults, one cause to plant in it, and decoy faults of other kinds that are in force at the same time.
struct CauseScenario {
  /// A site without clients or voters, for decoys.
  private static let bystander = "ca-central-1"
  /// The keys kept from a generated spec. Markets and policies would add causes of their own.
  private static let keptPrefixes = [
    "system", "sites", "zones", "group.", "fleet.", "resources", "links.", "clients.", "budget.", "costs.",
    "workload[0].",
  ]

  let cause: PlantedCause
  private(set) var base: SpecDraft = [:]
  /// The changes to ``base`` that plant the cause.
  private(set) var plant: SpecDraft = [:]
  /// Faults, of which the last is the most likely to do harm.
  private(set) var decoys: [SpecDraft.Setting] = []
  /// The kinds of traffic that a planted surge consists of.
  private(set) var traffic: [String] = []
  /// When the planted fault is injected, if it hits nodes, one of which the explanation must name.
  private(set) var nodeFaultTime: Instant?

  private var random: RandomSource
  private var sites: [String] = []
  /// In milliseconds.
  private let start: Int
  private let length: Int

  private var hasFleet: Bool { base["system"] == "geo-raft" || base["system"] == "bw-raft" }
  private var isSharded: Bool { base["system"] == "multi-raft" }
  private var voters: [Int] { sites.map { base["group.voters.\($0)"].flatMap { Int($0) } ?? 0 } }
  private var hasFollowers: Bool { voters.reduce(0, +) > 1 }
  private var hasObservers: Bool { sites.contains { base["fleet.observers.\($0)"] != nil } }

  init(seed: UInt64) {
    random = RandomSource(seed: seed, stream: 0xCA05E)
    cause = PlantedCause.allCases[Int(seed % UInt64(PlantedCause.allCases.count))]
    start = 8_000 + Int(random.next(below: 1_000))
    length = random.pick([1_500, 2_000, 3_000])
    repeat { drawBase() } while !canPlant
    base = base.applying([
      "name": cause.rawValue, "seed": "\(seed)", "duration": "14s", "warmup": "6s", "record.history": "false",
      "spot": "{start_up: 0s, boot: 0s}", "policy.name": "static", "sites": Self.list(sites + [Self.bystander]),
      "workload[0].sites": Self.list(sites), "workload[0].keys.count": "100",
    ])
    if !isSharded { base["group.learners.\(Self.bystander)"] = "1" }
    drawPlant()
    drawDecoys()
  }

  private static func list(_ items: [String]) -> String { "[\(items.joined(separator: ", "))]" }

  private mutating func drawBase() {
    let drawn = SpecGenerator.draft(seed: random.next(below: 1 << 40))
    base = SpecDraft(drawn.settings.filter { Self.keptPrefixes.contains(where: $0.key.hasPrefix) })
    sites = (base["sites"] ?? "").split { "[], ".contains($0) }.map(String.init)
  }

  private var canPlant: Bool {
    // These specs may be overloaded already.
    guard base["resources.egress"] == nil else { return false }
    let (writes, isOpenLoop) = (base["workload[0].mix"] != "ycsb-c", base["workload[0].rate"] != nil)
    switch cause {
    case .pause, .leaderCrash: return true
    case .partition, .loss, .slowLink: return sites.count > 1
    case .revocation: return hasFollowers && !isSharded
    case .replicaCrash: return hasFollowers
    case .regionOutage: return sites.count > 1 && voters[0] > 1
    case .slowDisk, .fullDisk: return writes
    case .fullNIC: return isOpenLoop && hasFollowers
    case .busyCPU: return isOpenLoop
    case .fullLink: return isOpenLoop && sites.count > 1
    case .catchUp: return isOpenLoop && !isSharded && voters.last == 0
    }
  }

  private mutating func drawPlant() {
    let (site, span) = (random.pick(sites), "\(length)ms")
    let others = Self.list(sites.filter { $0 != site })
    let link = "from: [\(site)], to: \(others), both_ways: \(random.pick([true, false]))"
    let observer = hasObservers ? ["observer"] : []
    switch cause {
    case .partition:
      let cuts = ["[[\(site)], \(others)]", "{from: [\(site)], to: \(others)}", "{from: \(others), to: [\(site)]}"]
      inject("partition: \(random.pick(cuts)), for: \(span)")
    case .loss: inject("link: {\(link), loss: \(random.pick([20, 40]))%}, for: \(span)")
    case .slowLink: inject("link: {\(link), delay: \(random.pick([600, 1_200]))ms}, for: \(span)")
    case .pause: injectAtNode("pause: \(random.pick(["leader"] + observer)), for: \(span)")
    case .revocation: injectAtNode("revoke: \(random.pick(["leader", "leader"] + observer))")
    case .leaderCrash: injectAtNode("crash: leader, restart_after: \(span)")
    case .replicaCrash:
      base["clients.read_from"] = "nearest"
      injectAtNode("crash: follower, restart_after: \(span)")
    case .regionOutage: inject("crash: \(sites[0]), restart_after: \(span)")
    case .slowDisk:
      let problem = random.pick(["stall", "slow, slower_by: 700ms"])
      injectAtNode("disk: \(random.pick(["leader", sites[0]])), problem: \(problem), for: \(span)")
    case .fullDisk:
      for (site, count) in zip(sites, voters) where count > 0 { inject("disk: \(site), problem: full, for: \(span)") }
    case .fullNIC:
      base["resources"] = "{preset: m5.large, egress: \(random.pick([2, 3]))Mbps}"
      surge()
    case .fullLink:
      base["links.bandwidth"] = "\(random.pick([1, 2]))Mbps"
      surge()
    case .busyCPU:
      base["resources"] = "{preset: m5.large, cpu_per_operation: \(random.pick([8, 15]))ms}"
      surge()
      traffic = []
    case .catchUp: plantBacklog()
    }
  }

  private mutating func inject(_ fault: String, at time: Int? = nil) {
    plant["faults[\(plant.settings.count)]"] = "{at: \(time ?? start)ms, \(fault)}"
  }

  private mutating func injectAtNode(_ fault: String, at time: Int? = nil) {
    inject(fault, at: time)
    nodeFaultTime = .zero + .milliseconds(Int64(time ?? start))
  }

  /// Overloads the leader with reads or writes.
  private mutating func surge() {
    base = base.applying([
      "workload[0].rate": "5/s", "workload[0].value": cause == .busyCPU ? "128B" : "4KiB",
      "workload[0].keys.count": "10",
      "workload[0].read": "linearizable", "clients.read_from": "leader-only",
    ])
    let isRead = random.nextBool(probability: 0.5)
    traffic = isRead ? ["replies"] : ["requests", "replication", "feed", "catch-up"]
    plant["workload[1]"] =
      "{from: \(start)ms, rate: \(random.pick([250, 400]))/s, mix: \(isRead ? "ycsb-c" : "write-only")}"
    plant["workload[2]"] = "{from: \(start + length)ms, rate: 5/s}"
  }

  /// A site's only replica misses seconds of writes. Its clients start once it is back, so only the backlog delays them.
  private mutating func plantBacklog() {
    let site = sites[sites.count - 1]
    let isObserver = hasFleet && random.nextBool(probability: 0.6)
    base["fleet.observers.\(site)"] = isObserver ? "1" : nil
    base["group.learners.\(site)"] = isObserver ? nil : "1"
    base = base.applying([
      "clients.read_from": "nearest", "workload[0].sites": "[\(sites[0])]", "workload[0].mix": "write-only",
      "workload[0].rate": "40/s", "workload[0].value": "8KiB", "workload[0].keys.count": "20",
      "workload[0].read": "linearizable",
      "workload[1]": "{from: \(start + 300)ms, sites: [\(site)], mix: ycsb-c, rate: 30/s}",
    ])
    let absence = isObserver ? "pause: observer@\(site), for" : "crash: learner@\(site), restart_after"
    injectAtNode("\(absence): \(start - 3_000)ms", at: 3_000)
  }

  private mutating func drawDecoys() {
    func faults(at node: String) -> [(DelayPart, String)] {
      [
        (.crash, "crash: \(node), restart_after"), (.pause, "pause: \(node), for"),
        (.fsync, "disk: \(node), problem: stall, for"),
      ]
    }
    let link = "from: [\(Self.bystander)], to: \(Self.list(sites)), both_ways: true"
    let remote: [(DelayPart, String)] = [
      (.partition, "partition: [[\(Self.bystander)], \(Self.list(sites))], for"),
      (.loss, "link: {\(link), loss: 30%}, for"), (.linkDelay, "link: {\(link), delay: 900ms}, for"),
    ]
    let choices = [
      remote, isSharded ? [] : faults(at: "learner@\(Self.bystander)"), hasFollowers ? faults(at: "follower") : [],
    ]
    for candidates in choices where !candidates.isEmpty {
      let (_, fault) = random.pick(candidates.filter { $0.0 != cause.expected })
      let time = start + random.pick([-400, -100, 100, 400])
      decoys.append(.init(key: "faults[\(10 + decoys.count)]", value: "{at: \(time)ms, \(fault): \(length)ms}"))
    }
  }
}
