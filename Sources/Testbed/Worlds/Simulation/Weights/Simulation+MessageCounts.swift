import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// How many messages of an unweighted run each of the leader's messages stands for. The same applies to acks and
/// relayed copies.
struct MessageCounts: Sendable {
  var perHeartbeat = 1.0
  var perAppend = 1.0
  var perFeed = 1.0
  /// The share of a disk's idle time that the fsyncs of those further appends would take.
  var savedSyncShare = 0.0
  /// The mean round-trip time from the leader to a member, in seconds.
  var roundTrip = 0.0
}

/// Charges a weighted run for the messages between nodes that bundling saves.
extension Simulation {
  /// The bytes that each further copy of a message adds; its entries already have their full size.
  static func headerBytes(of message: Message, bytes: Int) -> Int {
    switch message {
    case .appendEntries(let append): bytes - append.entries[...].cost
    case .relayAppend(let relay): bytes - relay.append.entries[...].cost
    case .feedEntries(let feed): bytes - feed.entries[...].cost
    default: bytes
    }
  }

  @inline(__always)
  func messageCounts(of slot: Int) -> MessageCounts { groups[machines[slot].group.slot].messageCounts }

  /// How many messages one stands for, rounded at random so that the mean is right.
  mutating func drawCount(of message: Message, from slot: Int, to target: Int) -> Int {
    let mean: Double =
      switch message {
      case .readIndexRequest(let request) where request.lease == nil: machines[slot].turns.requestsPerMessage
      case .readIndexResponse(let response) where response.lease == nil: machines[target].turns.requestsPerMessage
      case .heartbeat, .heartbeatResponse: messageCounts(of: slot).perHeartbeat
      case .appendEntries, .appendAccepted, .relayAppend, .carriedResponses: messageCounts(of: slot).perAppend
      case .feedEntries(let feed) where !feed.entries.isEmpty: messageCounts(of: slot).perFeed
      default: 1
      }
    return mean > 1 ? Int(mean + random.nextUnit()) : 1
  }

  @inline(never)
  mutating func estimateMessageCounts(_ slot: Int) {
    let machine = machines + slot
    let (tally, seconds) = machine.pointee.turns.estimate(perTurn: .nanoseconds(machine.pointee.times.perTurn), at: now)
    estimateMessageCounts(slot, tally, seconds: seconds)
    for guest in machine.pointee.replicas.dropFirst() where machines[guest].status == .running {
      estimateMessageCounts(guest, exchange(&machines[guest].turns.tally, with: TurnModel.Tally()), seconds: seconds)
    }
  }

  /// The inputs in `tally` are one server's; the turns are its machine's.
  private mutating func estimateMessageCounts(_ slot: Int, _ tally: TurnModel.Tally, seconds: Double) {
    let machine = machines + slot
    let hasLease = machine.pointee.process.readLease(at: machine.pointee.clock.local(now)) != nil
    let reads = hasLease ? 0 : Double(tally.reads) / seconds
    var requests = host(of: slot).pointee.turns.turnRate(with: reads)
    if machine.pointee.process.isFleet {
      // An observer asks again after its interval, or earlier if the last request was answered.
      let interval = setup.server.readIndexInterval.seconds
      let confirmation = setup.raft.readConfirmation == .round ? messageCounts(of: slot).roundTrip : 0
      let response = (leader.map { roundTrip(slot, $0.slot) } ?? interval) + confirmation
      requests = min(requests, TurnModel.batchRate(of: reads, atLeast: min(interval, response)))
      machine.pointee.turns.requestsPeriodically = weights.read > 1 && response >= interval && reads * interval > 1
    } else if leader(of: machine.pointee.group) == machine.pointee.id {
      estimateLeaderCounts(slot, tally, seconds: seconds)
    }
    machine.pointee.turns.requestsPerMessage =
      weights.read > 1 && tally.indexRequests > 0 ? requests * seconds / Double(tally.indexRequests) : 1
  }

  private mutating func estimateLeaderCounts(_ slot: Int, _ tally: TurnModel.Tally, seconds: Double) {
    func ratio(_ rate: Double, to simulated: Int) -> Double { simulated > 0 ? rate * seconds / Double(simulated) : 1 }
    let (turns, raft) = (host(of: slot).pointee.turns, setup.raft)
    let peers = configuration(of: machines[slot].id).members.filter { $0.slot != slot }
    var counts = MessageCounts()
    defer { groups[machines[slot].group.slot].messageCounts = counts }
    counts.roundTrip = peers.reduce(0) { $0 + roundTrip(slot, $1.slot) / Double(peers.count) }
    if raft.readConfirmation == .round {
      let reads = Double(tally.reads + tally.forwardedReads) / seconds
      let rounds = TurnModel.batchRate(of: reads, atLeast: raft.readBatchInterval.seconds)
      counts.perHeartbeat = ratio(min(rounds, turns.turnRate(with: reads)), to: tally.rounds)
    }
    let sync = machines[slot].times.disk(bytes: 0).seconds
    let writes = Double(tally.writes) / seconds
    let window = Double(setup.unweightedInflightMessages) / (counts.roundTrip + sync)
    let batches = min(turns.turnRate(with: writes), window)
    let commits = TurnModel.batchRate(of: batches, atLeast: sync)
    // A commit index needs an append of its own unless entries leave in the same turn, or the window is full.
    let announcements = batches < window ? commits * max(0, 1 - batches * turns.cycle) : 0
    // Also without weighted writes: a leader that is busy with bundles of reads has fewer turns.
    counts.perAppend = ratio(batches + announcements, to: tally.appends)
    counts.perFeed = ratio(commits, to: tally.writes / weights.write)
    let idle = 1 - TurnModel.batchRate(of: writes / Double(weights.write), atLeast: sync) * sync
    counts.savedSyncShare = idle > 0 ? min(1, max(0, 1 - (1 - commits * sync) / idle)) : 0
  }

  private func roundTrip(_ slot: Int, _ other: Int) -> Double {
    let (here, there) = (machines[slot].site, machines[other].site)
    return (network.link(from: here, to: there).delay + network.link(from: there, to: here).delay).seconds
  }

  /// When a bundle of reads leaves for a server. Separate reads would keep an observer's read index timer running and wait for
  /// it; bundles are too rare for that, so they wait here.
  func departure(ofReadsFor slot: Int) -> Instant {
    guard machines[slot].turns.requestsPeriodically else { return now }
    let interval = setup.server.readIndexInterval.nanoseconds
    return Instant(nanoseconds: (now.nanoseconds / interval + 1) * interval)
  }
}
