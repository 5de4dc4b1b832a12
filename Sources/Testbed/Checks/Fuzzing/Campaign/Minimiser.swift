import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftSimulation

/// Shrinks the plan of a failing seed as long as it violates the same property: removes faults by ``DeltaDebugging``,
/// then removes fleet machines and disables noise.
package struct Minimiser {
  /// The mutant to run; nil for the correct build.
  package var variant: FuzzMutant?
  /// The budget of runs.
  package var mostRuns = 400

  private var runs = 0

  /// The run of a minimised plan.
  package struct Result: Sendable {
    /// The run, with its timeline.
    package var outcome: FuzzOutcome
    /// The numbers of the faults that are needed.
    package var faults: [Int]
    /// How many faults the seed's plan has.
    package var drawnFaults: Int
    /// How many initial secretaries and observers are needed.
    package var fleet: Int
    /// How many the seed's plan has.
    package var drawnFleet: Int
    /// Descriptions of the other simplifications that preserved the failure.
    package var simplifications: [String]
    /// How many runs it took.
    package var runs: Int
  }

  package init(variant: FuzzMutant? = nil) { self.variant = variant }

  /// The smallest plan found for a seed that fails; nil when the seed does not fail.
  ///
  /// Throws only if the plan is invalid, which is a bug in plan generation.
  package mutating func minimise(seed: UInt64, profile: FuzzProfile) throws -> Result? {
    if profile == .manyGroups { return minimise(ManyGroupsPlan(seed: seed)) }
    return try minimise(FuzzPlan.draw(seed: seed, profile: profile))
  }

  /// The smallest plan found in a plan that fails; nil when it does not fail.
  package mutating func minimise(_ drawn: FuzzPlan) throws -> Result? {
    runs = 1
    guard let failure = try FuzzRun.make(drawn, variant: variant).execute().failure else { return nil }
    var plan = drawn
    // What comes after the failure did not cause it.
    try keep(&plan, failure.property) { $0.faults.removeAll { $0.at > failure.at } }
    try reduceFaults(&plan, failure.property)
    try reduceFleet(&plan, failure.property)
    var simplifications: [String] = []
    if plan.fleet.count < drawn.fleet.count {
      let left = plan.fleet.isEmpty ? "none" : "\(plan.fleet.count)"
      simplifications.append("\(left) of \(drawn.fleet.count) secretaries and observers")
    }
    if plan.setup.storage != nil, try keep(&plan, failure.property, { $0.setup.storage = nil }) {
      simplifications.append("disks that keep records in place of files")
    }
    for simplification in Simplification.all {
      if try keep(&plan, failure.property, simplification.apply) { simplifications.append(simplification.words) }
    }
    try reduceFaults(&plan, failure.property)
    let outcome = try FuzzRun.make(plan, variant: variant, recordsTimeline: true).execute()
    return Result(
      outcome: outcome, faults: plan.faults.map(\.number), drawnFaults: drawn.faults.count,
      fleet: plan.fleet.count, drawnFleet: drawn.fleet.count, simplifications: simplifications, runs: runs)
  }

  /// Whether a plan violates the property; false once the budget of runs is spent.
  private mutating func breaks(_ plan: FuzzPlan, _ property: String) throws -> Bool {
    guard runs < mostRuns else { return false }
    runs += 1
    return try FuzzRun.make(plan, variant: variant).execute().failure?.property == property
  }

  @discardableResult
  private mutating func keep(
    _ plan: inout FuzzPlan, _ property: String, _ change: (inout FuzzPlan) -> Void
  ) throws -> Bool {
    var smaller = plan
    change(&smaller)
    guard try breaks(smaller, property) else { return false }
    plan = smaller
    return true
  }

  /// Removes fleet machines: all of them, or each one that the failure does not need.
  private mutating func reduceFleet(_ plan: inout FuzzPlan, _ property: String) throws {
    if plan.fleet.isEmpty { return }
    if try keep(&plan, property, { $0.fleet.removeAll() }) { return }
    for place in plan.fleet.indices.reversed() where plan.fleet.count > 1 {
      try keep(&plan, property) { $0.fleet.remove(at: place) }
    }
  }

  private mutating func reduceFaults(_ plan: inout FuzzPlan, _ property: String) throws {
    plan.faults = try DeltaDebugging.reduce(plan.faults) { faults in
      var smaller = plan
      smaller.faults = faults
      return try breaks(smaller, property)
    }
    if plan.faults.count == 1 { try keep(&plan, property) { $0.faults.removeAll() } }
  }
}

/// A part of a plan that may turn out not to matter.
private struct Simplification: Sendable {
  var words: String
  var apply: @Sendable (inout FuzzPlan) -> Void

  static let all = [
    Simplification(words: "links without loss, repetition and jitter") { plan in
      plan.changeLinks {
        $0.loss = 0
        $0.duplication = 0
        $0.jitter = .none
      }
    },
    Simplification(words: "links that keep order") { $0.changeLinks { $0.ordering = .ordered } },
    Simplification(words: "no snapshots") { $0.setup.server.snapshotEvery = 0 },
    Simplification(words: "no spare machines") { $0.spares.removeAll() },
    Simplification(words: "clients at one site") { $0.clients.removeLast($0.clients.count - 1) },
    Simplification(words: "no limits on messages") { plan in
      plan.setup.raft.maximumEntriesPerMessage = 1_024
      plan.setup.raft.maximumBytesPerMessage = 1 << 20
      plan.setup.raft.maximumInflightMessages = 256
    },
    Simplification(words: "zero CPU time") { plan in
      plan.changeMachines {
        $0.cpuPerTurn = .zero
        $0.cpuPerMessage = .zero
        $0.cpuPerOperation = .zero
      }
    },
  ]
}

extension FuzzPlan {
  fileprivate mutating func changeLinks(_ change: (inout LinkModel) -> Void) {
    for from in 0..<setup.links.siteCount {
      for to in 0..<setup.links.siteCount { change(&setup.links[SiteID(UInt16(from)), SiteID(UInt16(to))]) }
    }
  }

  fileprivate mutating func changeMachines(_ change: (inout MachineModel) -> Void) {
    for place in setup.nodes.indices { change(&setup.nodes[place].machine) }
    for place in spares.indices { change(&spares[place].machine) }
  }
}
