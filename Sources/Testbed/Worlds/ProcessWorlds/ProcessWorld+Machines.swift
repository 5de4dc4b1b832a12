import Glibc
import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftExperimentEngine
import RaftNetworkModel
import RaftRecords

/// The remote world's machines: waiting for the first ones, and the effects of a loss.
extension ProcessWorld {
  var machines: (any MachineSupply)? { testbed.machines }

  /// Waits for the machines of the initial members and the clients, and measures the paths between them.
  func placeInitialProcesses(_ isInterrupted: () -> Bool, _ progress: (RunProgress) -> Void) throws {
    guard let pool = testbed.machines else { return }
    for site in plan.spec.busySites { pool.requestClients(at: SiteID(UInt16(site))) }
    try poll(pool, unless: isInterrupted) {
      var step = RunProgress(done: .zero, total: plan.spec.duration, events: 0)
      step.machines = pool.readiness
      progress(step)
      return pool.readiness.ready == pool.readiness.total
    }
    pool.roundTrips.measureAll(between: pool.machines)
    try poll(pool, unless: isInterrupted) { pool.roundTrips.outstanding == 0 }
    for index in nodes.indices {
      guard let slot = pool[.node(nodes[index].id)], let address = slot.addresses?.own else { continue }
      (nodes[index].address, slot.name) = (address, nodes[index].name)
    }
  }

  func awaitMachines(unless isInterrupted: () -> Bool) throws {
    // An instance with a boot time gets its machine while it boots.
    guard let pool = testbed.machines, plan.spec.start == .ready || plan.spec.spot.startUp.boot == .zero else { return }
    try poll(pool, unless: isInterrupted) { pool.readiness.ready == pool.readiness.total }
  }

  /// Every request and job of the pool has a timeout of its own.
  private func poll(_ pool: MachinePool, unless isInterrupted: () -> Bool, until isDone: () -> Bool) throws {
    repeat {
      usleep(2_000)
      pool.poll()
      if let failure = pool.failure { throw RunError(failure) }
      if isInterrupted() { throw RunError("interrupted before the run began") }
    } while !isDone()
  }

  /// Ends the processes of the machines that were lost. The engine learns of their instances from the pool.
  func pollMachines() {
    guard let pool = testbed.machines else { return }
    pool.poll()
    for (endpoint, time) in pool.takeLosses() {
      switch endpoint {
      case .node(let id):
        readReports(ofNode: id.slot)
        nodes[id.slot].child.take()?.end()
        nodes[id.slot].status = .down
        merger.set(id, running: false, cause: .revocation, at: time)
        handleNodeLost(id)
      case .clients(let site):
        guard let place = loads.firstIndex(where: { $0.site == site }) else { continue }
        readReports(ofLoad: place)
        loads[place].child.end()
        if !exchange(&loads[place].isDone, with: true) { merger.lostClients.append((plan.spec.sites[site.slot], time)) }
      }
    }
  }

  /// Calls `body` once it is clear that an endpoint's process has exited by itself, and not with its machine.
  func ifMachineSurvives(_ endpoint: NetworkEndpoint, _ body: @escaping (ProcessWorld) -> Void) {
    guard let pool = testbed.machines else { return body(self) }
    pool.ifMachineSurvives(endpoint) { [unowned self] in body(self) }
  }
}
