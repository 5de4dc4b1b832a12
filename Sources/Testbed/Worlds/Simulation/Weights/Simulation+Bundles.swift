import DequeModule
import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

extension ClientAddress {
  /// The address of a site's clients for the reply to a bundle. A late reply's session may have another weight by then.
  init(clients: UInt32, weight: Int) { self.init(UInt64(weight - 1) << 32 | UInt64(clients)) }

  var clients: UInt32 { UInt32(truncatingIfNeeded: rawValue) }
  var weight: Int { Int(rawValue >> 32) + 1 }
}

/// What bundles cost a CPU. Each is delayed like one of its operations, and all of them count as ``FluidWork``.
extension Simulation {
  /// Counts a message that has arrived, and returns how many it stands for.
  @inline(never)
  mutating func countArrival(_ place: Int, _ bytes: Int, at slot: Int) -> Int {
    let machine = machines + slot
    var count = 1
    switch queue.payload(place).pointee {
    case .request(let request, _, _, _, _):
      count = bytes / MessageSizes.bytes(request)
      host(of: slot).pointee.turns.tally.wakeUps += count
      if !request.operation.isRead {
        machine.pointee.turns.tally.writes += count
      } else if request.consistency == .linearizable {
        machine.pointee.turns.tally.reads += count
      }
    case .deliver(let envelope, _, _):
      let single = MessageSizes.bytes(envelope)
      if bytes > single { count += (bytes - single) / Self.headerBytes(of: envelope.message, bytes: single) }
      if case .readIndexRequest(let request) = envelope.message, request.lease == nil {
        machine.pointee.turns.tally.forwardedReads += count
      }
      // The responses of one round arrive together.
      if case .readIndexResponse = envelope.message {
        host(of: slot).pointee.turns.tally.wakeUps += 1
      } else {
        host(of: slot).pointee.turns.tally.wakeUps += count
      }
    default: break
    }
    machine.pointee.counters.messagesIn += count - 1
    return count
  }

  /// Takes the inputs of the next turn, and returns when the server sees them.
  @inline(never)
  mutating func beginWeightedTurn(_ slot: Int) -> Instant {
    let machine = machines + slot
    let times = machine.pointee.times
    var (size, inputs) = (0, 0)
    var (latency, work) = (times.perTurn, Int64(0))
    while size < machine.pointee.inbox.count, inputs < times.fullBatch {
      let arrival = machine.pointee.inbox[size]
      let single = times.cpu(bytes: Int(arrival.bytes / arrival.count))
      latency += single
      work += single * Int64(arrival.count)
      inputs += Int(arrival.count)
      size += 1
    }
    machine.pointee.turnSize = size
    machine.pointee.turns.addWork(.nanoseconds(times.perBatchSlot * Int64(inputs)), at: now)
    let end = chargeCPU(slot, latency: latency, work: work)
    if now - machine.pointee.turns.since >= TurnModel.interval { estimateMessageCounts(slot) }
    // Running a short turn early saves an event, and what it sends still leaves on time.
    return end - now <= weights.resolution / 16 ? now : end
  }

  /// A state transfer sends in turns that find the NIC idle. Separate operations would cause such a turn half a cycle
  /// after the NIC drains; with only the turns of bundles, the transfer would leave spare capacity unused.
  mutating func planTransferPoll(_ slot: Int) {
    let (machine, host) = (machines + slot, host(of: slot))
    machine.pointee.transferPoll = .distantFuture
    guard machine.pointee.process.isTransferringState, host.pointee.nic.isBusy(at: now),
      !host.pointee.nic.isSending
    else { return }
    // A weighted turn checks the NIC before its fixed cost, not after it.
    let wait = max(0, Int64(host.pointee.turns.cycle * 1e9 / 2) - machine.pointee.times.perTurn)
    machine.pointee.transferPoll = host.pointee.nic.drainedAt + .nanoseconds(wait)
  }

  /// Returns when the CPU is free again.
  private mutating func chargeCPU(_ slot: Int, latency: Int64, work: Int64) -> Instant {
    let machine = host(of: slot)
    machine.pointee.turns.tally.variableCPU += work
    machine.pointee.turns.addWork(.nanoseconds(work), at: now)
    machine.pointee.cpuFree = max(
      max(now, machine.pointee.cpuFree) + .nanoseconds(latency), machine.pointee.turns.work.end - weights.resolution)
    return machine.pointee.cpuFree
  }

  /// Executes a server's effects.
  @inline(never)
  mutating func emitWeighted(_ slot: Int) {
    let effects = machines[slot].process.effectsPointer
    persist(slot, at: chargeOperations(slot))
    if !effects.pointee.messages.isEmpty { sendWeightedMessages(slot) }
    effects.pointee.replies.turnRound()
    while var addressed = effects.pointee.replies.popLast() {
      admitReply(&addressed, slot)
      let (weight, target) = (addressed.to.weight, addressed.to.clients)
      let bytes = MessageSizes.bytes(addressed) * weight
      send(
        .reply((consume addressed).reply, from: machines[slot].id, to: target), slot, to: clientEndpoints[Int(target)],
        bytes, count: weight, weight: weight)
    }
    effects.pointee.removeAll()
  }

  private mutating func chargeOperations(_ slot: Int) -> Instant {
    let effects = machines[slot].process.effectsPointer
    let (executed, keys) = (effects.pointee.operations, effects.pointee.additionalKeys)
    guard executed > 0 else { return max(now, host(of: slot).pointee.cpuFree) }
    var operations = executed * weights.write + keys * weights.read
    for index in effects.pointee.replies.indices {
      switch effects.pointee.replies[index].reply.outcome {
      case .done(.value), .done(.values): operations += effects.pointee.replies[index].to.weight - weights.write
      default: break
      }
    }
    let cost = machines[slot].times.perOperation
    return chargeCPU(slot, latency: cost * Int64(executed + keys), work: cost * Int64(operations))
  }

  private mutating func sendWeightedMessages(_ slot: Int) {
    let effects = machines[slot].process.effectsPointer
    var (rounds, appends) = (0, 0)
    effects.pointee.messages.turnRound()
    while let envelope = effects.pointee.messages.popLast() {
      guard exists(envelope.receiver) else { continue }
      switch envelope.message {
      case .readIndexRequest(let request) where request.lease == nil: machines[slot].turns.tally.indexRequests += 1
      case .heartbeat: rounds = 1
      case .appendEntries, .relayAppend: appends = 1
      default: break
      }
      let target = envelope.receiver.slot
      let count = drawCount(of: envelope.message, from: slot, to: target)
      let single = MessageSizes.bytes(envelope)
      let header = Self.headerBytes(of: envelope.message, bytes: single)
      let bytes = single + header * (count - 1)
      send(
        .deliver(consume envelope, bytes: UInt32(bytes), incarnation: machines[target].incarnation), slot,
        to: machines[target].endpoint, bytes, count: count, weight: header < single ? weights.write : count)
    }
    machines[slot].turns.tally.rounds += rounds
    machines[slot].turns.tally.appends += appends
  }

  /// Sends a message that stands for `count`, and is delayed by one `weight`-th of its bytes.
  @inline(__always)
  private mutating func send(
    _ event: consuming SimulatedEvent, _ slot: Int, to target: EndpointID, _ bytes: Int, count: Int, weight: Int
  ) {
    let ready = chargeCPU(
      slot, latency: machines[slot].times.cpu(bytes: bytes / weight),
      work: machines[slot].times.cpu(bytes: bytes / count) * Int64(count))
    machines[slot].counters.messagesOut += count - 1
    send(event, slot, to: target, bytes, weight: weight, ready: ready)
  }
}
