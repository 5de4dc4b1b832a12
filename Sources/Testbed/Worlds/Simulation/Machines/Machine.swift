import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftStorage

/// Whether a machine runs.
package enum MachineStatus: Hashable, Sendable {
  case running
  /// It is paused; incoming messages queue.
  case paused
  /// It crashed and can be started again.
  case down
  /// It stopped permanently: its server or its disk reported a fault, see ``Simulation/failure(_:)``.
  case failed
}

/// A machine in a slot: a server, and the queues in front of its CPU, NIC and disk.
struct Machine {
  let id: NodeID
  /// The group of a member, or the group that a machine of the fleet serves.
  let group: GroupID
  let site: SiteID
  var endpoint: EndpointID
  /// The slot whose inbox, CPU and NIC this server uses: its own, or that of the first replica of a shared machine.
  var host: Int
  /// Whether other replicas run on the same machine.
  var isShared = false
  /// On a shared machine: whether the current turn has given this server an input.
  var hasTurnInput = false
  /// In the host's slot: the slots of all replicas of a shared machine, its own first.
  var replicas: ContiguousArray<Int> = []
  /// The most inputs of one turn. Each replica of a shared machine executes a turn's worth of reads. With only one batch of
  /// inputs between those, a backlog of reads would hold up the read indexes of the next ones, and so keep itself going.
  var inputsPerTurn: Int { times.fullBatch * max(1, replicas.count) }
  let times: ServiceTimes
  let model: MachineModel
  /// The identity that the machine's disk must have, and the configuration with which it was initialised.
  let identity: StorageIdentity
  let bootstrap: Configuration
  /// The server process. The machine owns it, and is never copied while in use.
  var process: ServerProcess
  /// The machine's role in the fleet; nil for a member.
  var fleetRole: FleetMachineRole?
  /// Whether a fleet machine has received a revocation notice.
  var isLeaving = false
  /// As a node file has it: for each start of a member.
  var priority = RaftNode.defaultPriority
  /// Whether a member's machine is about to be revoked, which each start learns again.
  var hasNotice = false
  /// What `counters.bytesIn` was at the launch, while the process is not yet ready; nil from then on.
  var bytesInAtLaunch: Int? = 0
  /// When a member was launched, and its group's commit index then: nothing older can name it.
  var launch = (at: Instant.zero, commit: LogIndex.zero)
  var disk: SimulatedDisk
  var status = MachineStatus.running
  /// Why the machine failed.
  var failure: MachineFailure?
  /// Incremented at each start and crash; events for an earlier incarnation are dropped.
  var incarnation: UInt32 = 1

  var cpu: SimulatedCPU
  /// The last durable write, and the last one reported to the server.
  var durable = WriteSequence(0)
  var reported = WriteSequence(0)
  /// Durable snapshots that have not been reported to the server yet.
  var saved: ContiguousArray<SnapshotSave> = []
  /// The snapshot that an observer is encoding on another thread.
  var encoding: SnapshotSave?
  /// Whether a failed durable write has yet to be reported to the server.
  var hasWriteFailure = false
  /// Whether the machine has reached its crash point.
  var isDoomed = false
  var nic: SimulatedNIC
  /// Only in weighted runs.
  var streams = MessageStreams()
  /// When a weighted run lets a state transfer find the NIC idle.
  var transferPoll = Instant.distantFuture
  /// The time of the valid timer event. An event that was superseded by an earlier one stays in the queue and is
  /// ignored.
  var timerArmed = Instant.distantFuture
  /// Includes what the NIC has yet to send, which ``counters(at:)`` subtracts.
  var counters = MachineCounters()
  /// What it did before time zero.
  var leadInCounters = MachineCounters()
  var clock = LocalClock()

  init(
    identity: StorageIdentity, group: GroupID, site: SiteID, endpoint: EndpointID, model: MachineModel,
    process: ServerProcess, bootstrap: Configuration, files: FileDisk? = nil, burst: TimeSpan = .zero
  ) {
    cpu = SimulatedCPU(burst: burst)
    nic = SimulatedNIC(burst: burst, egress: model.egress)
    id = identity.node
    host = identity.node.slot
    self.group = group
    self.identity = identity
    self.bootstrap = bootstrap
    self.site = site
    self.endpoint = endpoint
    self.model = model
    times = ServiceTimes(model)
    self.process = process
    disk = SimulatedDisk(DurableState(bootstrap: bootstrap), identity: identity, files: files)
  }

  /// A machine of the fleet, whose disk stays empty.
  init(
    id: NodeID, site: SiteID, endpoint: EndpointID, model: MachineModel, process: ServerProcess, role: FleetMachineRole,
    burst: TimeSpan
  ) {
    self.init(
      identity: StorageIdentity(cluster: ClusterID(high: 0, low: 0), node: id, incarnation: 0), group: .first,
      site: site, endpoint: endpoint,
      model: model, process: process, bootstrap: Configuration(voters: []), burst: burst)
    fleetRole = role
  }

  var isUp: Bool { status == .running || status == .paused }

  /// How long an entry may wait for a working disk: for the rest of one durable write, and for its own.
  var diskLag: TimeSpan { (times.syncInterval + disk.extraDelay) * 2 }

  /// Whether there is a disk result to report to the server.
  @inline(__always)
  var hasDiskNews: Bool { durable > reported || !saved.isEmpty || hasWriteFailure }

  /// Whether something waits for the CPU.
  @inline(__always)
  var hasWork: Bool { cpu.hasInput || hasDiskNews }

  /// The counters as of `now`. Work is booked when it begins, but counts only once it is done.
  func counters(at now: Instant) -> MachineCounters {
    var done = counters
    done.until = now
    (done.cpuBusy, done.cpuSlack) = cpu.load(by: now)
    done.diskBusy = disk.busy(by: now)
    (done.syncs, done.syncTime) = disk.syncs
    nic.leaveOut(whatLeavesAfter: now, of: &done, sender: id.slot, at: site)
    if nic.isFluid { done.egressBusy = nic.work.busy(by: now) }
    return done
  }

  /// Loses all that is in memory, apart from the process. Returns the slots of the messages that waited for the CPU.
  mutating func crash(at now: Instant) -> [Int] {
    status = .down
    incarnation += 1
    counters.egressBusy = counters.egressBusy + nic.crash(at: now)
    timerArmed = .distantFuture
    durable = WriteSequence(0)
    reported = WriteSequence(0)
    saved.removeAll()
    encoding = nil
    isDoomed = false
    return cpu.crash(at: now)
  }
}
