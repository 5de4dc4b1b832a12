@testable import Raft

/// A snapshot transfer over a path with a delay and one FIFO bottleneck, which other traffic may share.
struct TransferPath {
  var roundTrip = TimeSpan.milliseconds(200)
  /// Nil means unlimited.
  var bytesPerSecond: Int?
  /// The share of the bottleneck that other traffic takes.
  var foreignLoad = 0.0
  /// Whether the bottleneck is the source's own interface, which its host reports on.
  var isLocal = false
  /// The bytes by which the source's log grows each second.
  var logGrowth = 0
  /// The percentage of chunks and acks that are lost, or duplicated.
  var lost = 0
  var duplicated = 0
  /// The maximum extra delay of a chunk or an ack.
  var jitter = TimeSpan.zero
  /// Whether messages stay in order despite jitter, as on TCP.
  var isOrdered = false
  /// Whether the receiver accepts chunks only in order, and does not acknowledge the last one.
  var isOld = false

  struct Outcome {
    var took = TimeSpan.zero
    var mostInFlight = 0
    var bytesSent = 0
    /// The queueing delay at the bottleneck, sampled every millisecond.
    var queueing: [TimeSpan] = []

    func queueing(percentile: Int) -> TimeSpan { queueing.sorted()[(queueing.count - 1) * percentile / 100] }
  }

  private enum Event {
    case chunk(offset: Int, end: Int)
    case ack(offset: Int)
  }

  static let limits = TransferLimits(Settings())

  /// Sends `size` bytes; nil if they have not arrived after two minutes.
  func send(_ size: Int, seed: UInt64 = 1) -> Outcome? {
    var random = RandomSource(seed: seed)
    let description = SnapshotDescription(last: at(9, 1), configuration: Configuration(voters: [n(0)]))
    var (transfer, pacer) = (SnapshotTransfer(description, at: .zero), TransferPacer())
    var log = RaftLog(after: description.last)
    var events: [(at: Instant, event: Event)] = []
    var outcome = Outcome()
    var (now, free, tick) = (Instant.zero, Instant.zero, Instant.zero)
    var (received, hostBytes) = (0, 0)
    var early: [Int: Int] = [:]
    var lastArrival = [Instant.zero, .zero]

    func travel(_ event: Event, from departure: Instant) {
      if random.next(below: 100) < UInt64(lost) { return }
      for _ in 0..<(random.next(below: 100) < UInt64(duplicated) ? 2 : 1) {
        var arrival = departure + roundTrip / 2 + (jitter > .zero ? random.next(in: .zero...jitter) : .zero)
        let direction = if case .chunk = event { 0 } else { 1 }
        if isOrdered { arrival = max(arrival, lastArrival[direction]) }
        lastArrival[direction] = arrival
        events.insert((arrival, event), at: (events.lastIndex { $0.at <= arrival } ?? -1) + 1)
      }
    }
    func transmit(_ bytes: Int) -> Instant {
      hostBytes += bytes
      free = max(free, now) + .nanoseconds(bytesPerSecond.map { Int64(bytes) * 1_000_000_000 / Int64($0) } ?? 0)
      return free
    }

    while received < size, now < .zero + .seconds(120) {
      now = max(now, min(tick, events.first?.at ?? tick, pacer.deadline))
      let egress = EgressStatus(isBusy: isLocal && free > now, bytesSent: hostBytes)
      if now >= tick {
        tick = now + .milliseconds(1)
        outcome.queueing.append(max(.zero, free - now))
        // Other traffic keeps its own queue below 50 ms, as clients do under overload.
        if free < now + .milliseconds(50) { _ = transmit(Int(Double(bytesPerSecond ?? 0) * foreignLoad / 1_000)) }
        if logGrowth > 0 {
          log.append(Entry(term: Term(1), payload: .command(Array(repeating: 0, count: logGrowth / 1_000))))
        }
        if transfer.hasTimedOut(pacer, Self.limits, at: now) { transfer.retransmit(&pacer, at: now) }
      }
      while let next = events.first, next.at <= now {
        switch events.removeFirst().event {
        case .chunk(let offset, let end):
          if offset <= received || !isOld { early[offset] = max(end, early[offset] ?? 0) }
          while let end = early.removeValue(forKey: received), end > received { received = end }
          if !isOld || received < size { travel(.ack(offset: received), from: now) }
        case .ack(let offset): _ = transfer.acknowledge(offset, in: nil, &pacer, Self.limits, at: now)
        }
      }
      pacer.update(log, end: log.lastIndex, egress: egress, at: now)
      while let request = transfer.nextChunk(for: n(1), &pacer, Self.limits, at: now) {
        let count = max(0, min(request.limit, size - request.offset))
        _ = transfer.supplied(count, for: request, isLast: request.offset + count >= size, &pacer, at: now)
        outcome.bytesSent += count
        outcome.mostInFlight = max(outcome.mostInFlight, transfer.next - transfer.received)
        travel(.chunk(offset: request.offset, end: request.offset + count), from: transmit(count))
      }
    }
    outcome.took = now - .zero
    return received == size ? outcome : nil
  }
}
