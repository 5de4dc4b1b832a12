import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftWire
import RaftWorkload

/// Weighted runs: how many messages and operations each simulated one stands for, and what they cost.
extension Simulation {
  /// Makes the bundles of all sites fine for a while, because a server or a link may have failed.
  package mutating func expectFailover() {
    if isWeighted { updateClients { [now] in $0.expectFailover(at: now) } }
  }

  /// Adapts bundles to the links as they are now.
  mutating func reviewLinks() {
    guard isWeighted else { return }
    let sites = (0..<network.siteCount).map { SiteID(UInt16($0)) }
    let links = sites.flatMap { from in sites.map { network.link(from: from, to: $0) } }
    hasLossyLinks = hasLossyLinks || links.contains { $0.loss > 0 }
    let affectsSingleMessages = links.contains { $0.loss > weights.rareLoss || $0.ordering == .unordered }
    updateClients { [now] in $0.suspendBundles(affectsSingleMessages, at: now) }
  }

  /// Counts a message that has arrived, and returns how many it stands for.
  @inline(never)
  mutating func countArrival(_ place: Int, _ bytes: Int, at slot: Int) -> Int {
    let machine = machines.pointer(to: slot)
    // One match for all that is needed, since each copies the message.
    var count = 1
    switch queue.payload(place).pointee {
    case .request(let request, _, _, _, _):
      count = bytes / FrameEncoder.size(ofRequest: request)
      machines.host(of: slot).pointee.cpu.turns.tally.wakeUps += count
      if !request.operation.isRead {
        machine.pointee.cpu.turns.tally.writes += count
        machine.pointee.cpu.turns.tally.writeBundles += 1
      } else if request.consistency == .linearizable {
        machine.pointee.cpu.turns.tally.reads += count
        machine.pointee.cpu.turns.tally.readBundles += 1
      }
    case .deliver(let envelope, _, _):
      count = MessageModel.count(of: envelope, given: bytes)
      if case .readIndexRequest = envelope.message {
        machine.pointee.cpu.turns.tally.forwardedReads += count
        machine.pointee.cpu.turns.tally.readBundles += 1
      }
      // The responses of one round arrive together.
      if case .readIndexResponse = envelope.message {
        machines.host(of: slot).pointee.cpu.turns.tally.wakeUps += 1
      } else {
        machines.host(of: slot).pointee.cpu.turns.tally.wakeUps += count
      }
    default: break
    }
    machine.pointee.counters.messagesIn += count - 1
    return count
  }

  /// Takes the inputs of the next turn, and returns when the server sees them.
  @inline(never)
  mutating func beginWeightedTurn(_ slot: Int) -> Instant {
    let machine = machines.pointer(to: slot)
    let isInFeedTree = readsAlongFeedTree(slot)
    let (limit, times) = (machine.pointee.inputsPerTurn, machine.pointee.times)
    let end = machine.pointee.cpu.beginWeightedTurn(limit: limit, times, at: now) { place, count, single in
      guard isInFeedTree, case .request = queue.payload(place).pointee else { return 0 }
      return timeOfOthers(in: count, each: single)
    }
    if now - machine.pointee.cpu.turns.since >= TurnModel.interval { estimateMessageRates(slot) }
    // Running a short turn early saves an event, and what it sends still leaves on time.
    return end - now <= weights.resolution / 16 ? now : end
  }

  @inline(never)
  private mutating func estimateMessageRates(_ slot: Int) {
    let machine = machines.pointer(to: slot)
    let (tally, seconds) = machine.pointee.cpu.turns.estimate(
      perTurn: .nanoseconds(machine.pointee.times.perTurn), at: now)
    for replica in [slot] + machine.pointee.replicas.dropFirst() where machines[replica].status == .running {
      let own = replica == slot ? tally : exchange(&machines[replica].cpu.turns.tally, with: TurnModel.Tally())
      messageModel.estimate(
        for: replica, from: own, over: seconds, leader: leader(of: machines[replica].group), machines, network, at: now)
    }
  }

  /// A state transfer sends in turns that find the NIC idle. Separate operations would cause such a turn half a cycle
  /// after the NIC drains; with only the turns of bundles, the transfer would leave spare capacity unused.
  mutating func planTransferPoll(_ slot: Int) {
    let (machine, host) = (machines.pointer(to: slot), machines.host(of: slot))
    machine.pointee.transferPoll = .distantFuture
    guard machine.pointee.process.isTransferringState, host.pointee.nic.isBusy(at: now),
      !host.pointee.nic.isSending
    else { return }
    // A weighted turn checks the NIC before its fixed cost, not after it.
    let wait = max(0, Int64(host.pointee.cpu.turns.cycle * 1e9 / 2) - machine.pointee.times.perTurn)
    machine.pointee.transferPoll = host.pointee.nic.drainedAt + .nanoseconds(wait)
  }

  /// Such an observer handles the reads of a ReadIndex interval together, and each level of the tree waits for that.
  /// A member's turns are instead those that ``TurnModel`` estimates.
  private func readsAlongFeedTree(_ slot: Int) -> Bool {
    if case .observer = machines[slot].process { machines[slot].streams.requestRate > 0 } else { false }
  }

  /// How long the other messages of a bundle prolong a turn. Those beyond one interval would belong to later turns.
  private func timeOfOthers(in count: Int, each single: Int64) -> Int64 {
    min(single * Int64(count - 1), setup.server.readIndexInterval.nanoseconds)
  }

  /// Executes a server's effects.
  @inline(never)
  mutating func emitWeighted(_ slot: Int) {
    let effects = machines[slot].process.effectsPointer
    let executed = chargeOperations(slot)
    persist(slot, at: executed)
    if !effects.pointee.messages.isEmpty { sendWeightedMessages(slot) }
    effects.pointee.replies.turnRound()
    while var addressed = effects.pointee.replies.popLast() {
      stampReply(&addressed, slot, ready: executed)
      let (weight, target) = (addressed.to.weight, addressed.to.clients)
      let bytes = FrameEncoder.size(ofReply: addressed) * weight
      send(
        .reply((consume addressed).reply, from: machines[slot].id, to: target), slot,
        to: clients.endpoints[Int(target)],
        bytes, count: weight)
      guard readsAlongFeedTree(slot) else { continue }
      let single = machines[slot].times.cpu(bytes: bytes / weight)
      machines.host(of: slot).pointee.cpu.charge(latency: timeOfOthers(in: weight, each: single), work: 0, at: now)
    }
    effects.pointee.removeAll()
  }

  private mutating func chargeOperations(_ slot: Int) -> Instant {
    let effects = machines[slot].process.effectsPointer
    let (executed, keys) = (effects.pointee.operations, effects.pointee.additionalKeys)
    let bundled = effects.pointee.bundledReads
    guard executed + bundled > 0 else { return max(now, machines.host(of: slot).pointee.cpu.free) }
    // A bundle of writes is as many entries, but one of reads is executed once.
    var operations = executed + keys
    for index in effects.pointee.replies.indices {
      let further = effects.pointee.replies[index].to.weight - 1
      switch effects.pointee.replies[index].reply.outcome {
      case .done(.value): operations += further
      case .done(.values(let values)): operations += further * values.count
      default: break
      }
    }
    let cost = machines[slot].times.perOperation
    return machines.host(of: slot).pointee.cpu.charge(
      latency: cost * Int64(executed + keys + bundled), work: cost * Int64(operations), at: now)
  }

  private mutating func sendWeightedMessages(_ slot: Int) {
    let effects = machines[slot].process.effectsPointer
    effects.pointee.messages.turnRound()
    while let envelope = effects.pointee.messages.popLast() {
      guard machines.contains(envelope.receiver) else { continue }
      let target = envelope.receiver.slot
      let count = messageModel.count(
        of: envelope.message, from: machines.pointer(to: slot), to: machines.pointer(to: target), at: now)
      let single = FrameEncoder.size(of: envelope)
      let bytes = single + MessageModel.headerBytes(of: envelope.message, bytes: single) * (count - 1)
      send(
        .deliver(consume envelope, bytes: UInt32(bytes), incarnation: machines[target].incarnation), slot,
        to: machines[target].endpoint, bytes, count: count)
    }
  }

  /// Sends a message that stands for `count`, and is delayed like one of them.
  @inline(__always)
  private mutating func send(
    _ event: consuming SimulatedEvent, _ slot: Int, to target: EndpointID, _ bytes: Int, count: Int
  ) {
    let single = machines[slot].times.cpu(bytes: bytes / count)
    let ready = machines.host(of: slot).pointee.cpu.charge(latency: single, work: single * Int64(count), at: now)
    machines[slot].counters.messagesOut += count - 1
    send(event, slot, to: target, bytes, weight: count, ready: ready)
  }
}
