import DequeModule
import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftStorage

/// Whether a machine runs.
package enum MachineStatus: Hashable, Sendable {
  /// It works.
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
  let times: ServiceTimes
  let model: MachineModel
  /// Whose storage the machine's disk is to be, and with which configuration it was set up.
  let identity: StorageIdentity
  let bootstrap: Configuration
  /// What runs on the machine; it belongs to the machine, which is never copied while it is in use.
  var process: ServerProcess
  /// What the machine does for the fleet; nil for a member's.
  var fleetRole: FleetMachineRole?
  /// Whether a machine of the fleet knows that it is to go.
  var isLeaving = false
  /// What `counters.bytesIn` was at the launch, while the process is not yet ready; nil from then on.
  var bytesInAtLaunch: Int? = 0
  /// When a member was launched, and its group's commit index then: nothing older can name it.
  var launch = (at: Instant.zero, commit: LogIndex.zero)
  var disk: SimulatedDisk
  var status = MachineStatus.running
  /// Why the machine failed.
  var failure: MachineFailure?
  /// Counts starts and crashes: what was meant for an earlier incarnation is dropped.
  var incarnation: UInt32 = 1

  /// What arrived and waits for the CPU.
  var inbox = Deque<Arrival>()
  /// How many messages an inbox that is not empty stands for.
  var inboxLoad = 0
  /// Whether the end of a turn is in the event queue, for when, and how much of the inbox the turn takes in.
  var isTurnScheduled = false
  var turnEnd = Instant.zero
  var turnSize = 0
  /// The last write that is durable, and the last one that the server was told of.
  var durable = WriteSequence(0)
  var reported = WriteSequence(0)
  /// Snapshots that are durable and the server is to be told of.
  var saved: ContiguousArray<SnapshotSave> = []
  /// The snapshot that an observer is encoding on another thread.
  var encoding: SnapshotSave?
  /// Whether a durable write failed and the server is to be told so.
  var hasWriteFailure = false
  /// Whether the machine has reached the point at which it is to crash.
  var isDoomed = false
  /// Until when the CPU is taken. What it has to do by then follows without a gap.
  var cpuFree = Instant.zero
  /// When the machine was paused, and the CPU work that remained.
  var pausedAt = Instant.zero
  var cpuLeft = TimeSpan.zero
  /// When its last pause ended. Waiting during a pause is not overload.
  var resumedAt = Instant.zero
  var nic: SimulatedNIC
  /// Only in weighted runs.
  var turns = TurnModel()
  /// When a weighted run lets a state transfer find the NIC idle.
  var transferPoll = Instant.distantFuture
  /// For when the timer event is that counts; an earlier one that replaced another leaves that one behind.
  var timerArmed = Instant.distantFuture
  /// What was done, and what is about to be: ``counters(at:)`` tells them apart.
  var counters = MachineCounters()
  var clock = LocalClock()

  /// Something that arrived and waits for the CPU: where it lies in the slab of the event queue, and its size.
  struct Arrival: Sendable {
    var place: UInt32
    var bytes: UInt32
    /// When it arrived; for one that overtook others, when the first of those did.
    var since: Instant
    /// How many messages it stands for.
    var count: UInt32 = 1
    var hasOvertaken = false
  }

  /// Urgent messages overtake what has waited this long for the CPU. A real node polls all sockets in each turn, so its peers never
  /// wait behind a backlog of clients.
  static let overtakingDelay = TimeSpan.milliseconds(50)

  init(
    identity: StorageIdentity, group: GroupID, site: SiteID, endpoint: EndpointID, model: MachineModel,
    process: ServerProcess, bootstrap: Configuration, files: FileDisk? = nil, burst: TimeSpan = .zero
  ) {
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

  /// Whether the server is to be told of something that the disk did.
  @inline(__always)
  var hasDiskNews: Bool { durable > reported || !saved.isEmpty || hasWriteFailure }

  /// Whether something waits for the CPU.
  var hasWork: Bool { !inbox.isEmpty || hasDiskNews }

  /// Queues an urgent message ahead of the backlog, behind the current turn and earlier urgent messages.
  mutating func insertAheadOfBacklog(_ arrival: Arrival) {
    var index = turnSize
    while index < inbox.count, inbox[index].hasOvertaken { index += 1 }
    guard index < inbox.count else { return inbox.append(arrival) }
    inbox.insert(
      Arrival(
        place: arrival.place, bytes: arrival.bytes, since: inbox[index].since, count: arrival.count, hasOvertaken: true),
      at: index)
  }

  // MARK: Work

  /// What the machine has done by now. Work is booked when it begins, and counts when it is done.
  func counters(at now: Instant) -> MachineCounters {
    var done = counters
    done.until = now
    done.cpuBusy = done.cpuBusy - max(.zero, cpuFree - now)
    done.diskBusy = disk.busy(by: now)
    (done.syncs, done.syncTime) = disk.syncs
    nic.leaveOut(whatLeavesAfter: now, of: &done, sender: id.slot, at: site)
    if nic.isFluid {
      done.cpuSlack = turns.slack(by: now)
      done.cpuBusy = turns.work.busy(by: now) + done.cpuSlack
      done.egressBusy = nic.work.busy(by: now)
    }
    return done
  }

  /// The CPU stops in the middle of what it has to do.
  mutating func stopCPU(at now: Instant) {
    cpuLeft = max(.zero, cpuFree - now)
    counters.cpuBusy = counters.cpuBusy - cpuLeft
    cpuFree = min(cpuFree, now)
  }

  /// Resumes the CPU, and returns the length of the pause.
  mutating func continueCPU(at now: Instant) -> TimeSpan {
    counters.cpuBusy = counters.cpuBusy + cpuLeft
    cpuFree = now + cpuLeft
    resumedAt = now
    return now - pausedAt
  }
}
