import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWire
import RaftWorkload

/// Estimates the messages between nodes that bundling saves, so that a weighted run is charged for them.
struct MessageModel: Sendable {
  /// What a group's leader would send to each peer per second. The same applies to relayed copies.
  struct Rates: Sendable {
    var rounds = 0.0
    var appends = 0.0
    var commits = 0.0
    /// The share of a disk's idle time that the fsyncs of the saved appends would take.
    var savedSyncShare = 0.0
    /// The mean round-trip time from the leader to a member, in seconds.
    var roundTrip = 0.0
    /// They take no part in rounds.
    var learners: Set<NodeID> = []
  }

  private let raft: Settings
  private let readIndexInterval: Double
  private let weighsReads: Bool
  /// By group.
  private var rates: ContiguousArray<Rates> = []

  init(_ setup: SimulationSetup) {
    (raft, readIndexInterval, weighsReads) = (
      setup.raft, setup.server.readIndexInterval.seconds, setup.weights.read > 1
    )
  }

  subscript(group: GroupID) -> Rates { group.slot < rates.count ? rates[group.slot] : Rates() }

  /// How many messages one stands for, given the bytes of all of them.
  @inline(__always)
  static func count(of envelope: Envelope, given bytes: Int) -> Int {
    let single = FrameEncoder.size(of: envelope)
    return bytes > single ? 1 + (bytes - single) / headerBytes(of: envelope.message, bytes: single) : 1
  }

  /// The bytes that each further copy of a message adds; its entries already have their full size.
  static func headerBytes(of message: Message, bytes: Int) -> Int {
    message.entries.map { bytes - EntriesSection.size(of: $0) + EntriesSection.headSize } ?? bytes
  }

  /// How many messages one stands for. Mutating, since the model would be copied otherwise.
  mutating func count(
    of message: Message, from sender: UnsafeMutablePointer<Machine>, to receiver: UnsafeMutablePointer<Machine>,
    at now: Instant
  ) -> Int {
    let group = sender.pointee.group.slot
    guard group < rates.count else { return 1 }
    return switch message {
    case .readIndexRequest: sender.pointee.streams.countRequests(at: now)
    case .readIndexResponse: receiver.pointee.streams.countResponses(at: now)
    case .heartbeat where !rates[group].learners.contains(receiver.pointee.id):
      receiver.pointee.streams.heartbeats.count(at: rates[group].rounds, now: now)
    case .heartbeatResponse where !rates[group].learners.contains(sender.pointee.id):
      sender.pointee.streams.heartbeatResponses.count(at: rates[group].rounds, now: now)
    case .appendEntries, .relayAppend: receiver.pointee.streams.appends.count(at: rates[group].appends, now: now)
    case .appendAccepted, .carriedResponses:
      sender.pointee.streams.acks.count(at: rates[group].appends, now: now)
    case .feedEntries(let feed) where !feed.entries.isEmpty:
      receiver.pointee.streams.feed.count(at: rates[group].commits, now: now)
    default: 1
    }
  }

  /// Updates the rates from the inputs of one server, and the turns of its machine.
  mutating func estimate(
    for slot: Int, from tally: TurnModel.Tally, over seconds: Double, leader: NodeID?,
    _ machines: MachineTable, _ network: Network, at now: Instant
  ) {
    let (machine, turns) = (machines.pointer(to: slot), machines[machines[slot].host].cpu.turns)
    let group = machine.pointee.group
    func roundTrip(to other: NodeID) -> Double {
      let (here, there) = (machine.pointee.site, machines[other.slot].site)
      return (network.link(from: here, to: there).delay + network.link(from: there, to: here).delay).seconds
    }
    let hasLease = machine.pointee.process.readLease(at: machine.pointee.clock.local(now)) != nil
    machine.pointee.streams.reads.record(
      reads: tally.forwardedReads + (hasLease ? 0 : tally.reads), in: tally.readBundles, over: seconds)
    let reads = machine.pointee.streams.reads.perSecond
    guard leader == machine.pointee.id else {
      // A replica asks again after its interval, or earlier if the last request was answered.
      let confirmation = raft.readConfirmation == .round ? self[group].roundTrip : 0
      let response = (leader.map(roundTrip) ?? readIndexInterval) + confirmation
      let rate = min(
        turns.turnRate(with: reads), TurnModel.batchRate(of: reads, atLeast: min(readIndexInterval, response)))
      machine.pointee.streams.requestRate = weighsReads ? rate : 0
      return machine.pointee.process.assumeSteadyReads(
        weighsReads && response >= readIndexInterval && reads * readIndexInterval > 1)
    }
    let configuration = machine.pointee.process.server.node.configuration
    let peers = configuration.members.filter { $0.slot != slot }
    var new = Rates(learners: Set(configuration.learners))
    new.roundTrip = peers.reduce(0) { $0 + roundTrip(to: $1) / Double(peers.count) }
    if raft.readConfirmation == .round {
      new.rounds = min(
        TurnModel.batchRate(of: reads, atLeast: raft.readBatchInterval.seconds), turns.turnRate(with: reads))
    }
    estimateReplication(
      &new, writes: Double(tally.writes) / seconds, bundles: Double(tally.writeBundles) / seconds, turns,
      sync: machine.pointee.times.syncInterval.seconds)
    rates += repeatElement(Rates(), count: max(0, group.slot + 1 - rates.count))
    rates[group.slot] = new
  }

  private func estimateReplication(
    _ rates: inout Rates, writes: Double, bundles: Double, _ turns: TurnModel, sync: Double
  ) {
    let window = Double(raft.maximumInflightMessages) / (rates.roundTrip + sync)
    let batches = min(turns.turnRate(with: writes), window)
    rates.commits = TurnModel.batchRate(of: batches, atLeast: sync)
    // A commit index needs an append of its own unless entries leave in the same turn, or the window is full.
    let announcements = batches < window ? rates.commits * max(0, 1 - batches * turns.cycle) : 0
    // Also without weighted writes: a leader that is busy with bundles of reads has fewer turns.
    rates.appends = batches + announcements
    let idle = 1 - TurnModel.batchRate(of: bundles, atLeast: sync) * sync
    rates.savedSyncShare =
      idle > 0 ? min(1, max(0, 1 - (1 - TurnModel.batchRate(of: batches, atLeast: sync) * sync) / idle)) : 0
  }
}
