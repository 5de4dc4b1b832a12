import Raft
import RaftFuzzing
import RaftKeyValue
import RaftNetworkModel
import RaftSimulation
import RaftWorkload

/// Runs the state machine in a simulated group under fault injection, with one plan per seed.
struct GroupTrial<Machine: StateMachine>: Sendable {
  let make: @Sendable () -> Machine
  let model: (any SequentialModel)?
  let commands: CommandSource
  /// The mutant to run; nil except in tests of the checkers.
  var variant: FuzzMutant?

  /// How many commands and queries the clients of a site have.
  private static var operationsPerSite: Int { 60 }

  /// Runs one seed, and returns its failure, if any.
  func run(seed: UInt64, _ summary: inout TrialSummary) -> TrialFailure? {
    do {
      let plan = try plan(of: seed)
      let outcome = try FuzzRun.make(plan, variant: variant).execute()
      summary.add(TrialSummary(outcome.coverage))
      return try outcome.failure.map { try explain($0, plan) }
    } catch {
      return TrialFailure(
        defect: .groupFails, machine: "\(Machine.self)", seed: seed, plan: [], reduction: "no plan",
        expected: "a group that can be set up", found: "\(error)")
    }
  }

  // MARK: The plan

  /// The group, its faults and its clients' operations.
  private func plan(of seed: UInt64) throws -> FuzzPlan {
    var plan = try FuzzPlan.draw(seed: seed, profile: .stateMachines)
    plan.setup.prepared = []
    // Checking the protocol's invariants is the fuzzer's job, and would cost a quarter of the run time.
    plan.setup.checksEveryStep = false
    plan.setup.server.state.machine = InitialMachine(make())
    var random = RandomSource(seed: seed, stream: 0x0BE2_A7E0)
    // Often, so that members start from snapshots and are brought up to date with them.
    plan.setup.server.snapshotEvery = 2 + Int(random.next(below: 12))
    plan.setup.server.keepEntries = Int(random.next(below: 6))
    for place in plan.clients.indices {
      plan.clients[place].operations = (0..<GroupTrial.operationsPerSite).map { _ in
        if let queries = commands.queries, random.next(below: 3) == 0 { return .machine(.ask(queries(&random))) }
        return .machine(.submit(commands.commands(&random)))
      }
      // Spreads the operations over the whole fault phase, half of which the clients spend waiting for replies.
      guard case .closed(let clients, _) = plan.clients[place].phase.arrival else { continue }
      let rounds = Int64(GroupTrial.operationsPerSite / clients)
      plan.clients[place].phase.arrival = .closed(clients: clients, think: (plan.calm - .zero) / (2 * rounds))
    }
    let judge = GroupChecker(make: make, model: model)
    plan.check = { judge.failure(in: $0) }
    return plan
  }

  // MARK: Explaining

  /// Minimises the plan of a failure.
  private func explain(_ failure: FuzzFailure, _ plan: FuzzPlan) throws -> TrialFailure {
    var minimiser = Minimiser(variant: variant)
    let result = try minimiser.minimise(plan)
    let seen = result?.outcome.failure ?? failure
    let defect = TrialFailure.Defect(seen.property)
    let faults = result?.outcome.timeline?.lines.filter { $0.text.hasPrefix("#") }.map { "\($0.at) \($0.text)" } ?? []
    var left = result?.simplifications ?? []
    left.insert("\(result?.faults.count ?? plan.faults.count) of \(plan.faults.count) faults", at: 0)
    let isOurs = defect != .groupFails && seen.details.count == 2
    return TrialFailure(
      defect: defect, machine: "\(Machine.self)", seed: plan.seed,
      plan: faults.isEmpty ? ["no fault: \(plan.setup.configuration.voters.count) members and their clients"] : faults,
      reduction: left.joined(separator: ", "), expected: isOurs ? seen.details[0] : seen.property,
      found: isOurs ? seen.details[1] : seen.details.joined(separator: "\n         "))
  }
}

extension TrialFailure.Defect {
  /// The defect that shows when a run breaks a property.
  fileprivate init(_ property: String) {
    switch property {
    case FuzzFailure.Check.digests: self = .replicasDiffer
    case FuzzFailure.Check.durability: self = .losesCommand
    default: self = TrialFailure.Defect(rawValue: property) ?? .groupFails
    }
  }
}

extension TrialSummary {
  fileprivate init(_ coverage: Coverage) {
    answers = coverage.count(of: .writesAnswered) + coverage.count(of: .readsAnswered)
    elections =
      coverage.count(of: .electionsAfterPreVote) + coverage.count(of: .electionsWithoutPreVote)
      + coverage.count(of: .electionsByTransfer)
    crashes =
      coverage.count(of: .crashes) + coverage.count(of: .crashesBeforeWrite)
      + coverage.count(of: .crashesAfterWrite) + coverage.count(of: .crashesBeforeMessages)
    snapshotsInstalled = coverage.count(of: .snapshotsInstalled)
  }
}
