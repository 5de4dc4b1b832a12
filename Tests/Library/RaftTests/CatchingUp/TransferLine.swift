@testable import Raft

/// A snapshot on its way over a line with a delay and a capacity, to a receiver whose answers take the same way back.
struct TransferLine {
  var roundTrip = TimeSpan.milliseconds(200)
  /// Nil means unlimited.
  var bytesPerSecond: Int?
  /// How many of a hundred chunks and answers are lost, or come twice.
  var lost = 0
  var repeated = 0
  /// Up to how much longer than others a chunk or an answer takes.
  var jitter = TimeSpan.zero
  /// Whether the receiver takes chunks in their order only, and says nothing about the last one.
  var isOld = false

  struct Outcome {
    var took = TimeSpan.zero
    var mostInFlight = 0
    var longestQueue = TimeSpan.zero
    var chunksSent = 0
  }

  private enum Event {
    case chunk(offset: Int, end: Int, round: Round)
    case answer(offset: Int, round: Round)
  }

  static let limits = SendingWindow.Limits(bytes: 16 << 20, queueing: .milliseconds(300))
  static let timeout = TimeSpan.seconds(1)

  /// Sends so many bytes; nil when they are not there after ten minutes.
  func send(_ size: Int, chunk: Int, seed: UInt64 = 1) -> Outcome? {
    var random = RandomSource(seed: seed)
    let description = SnapshotDescription(last: at(9, 1), configuration: Configuration(voters: [n(0)]))
    var transfer = SnapshotTransfer(description, chunkBytes: chunk, at: .zero)
    var events: [(at: Instant, event: Event)] = []
    var outcome = Outcome()
    var (now, free) = (Instant.zero, Instant.zero)
    var received = 0
    var early: [Int: Int] = [:]

    func travel(_ event: Event, from departure: Instant) {
      if random.next(below: 100) < UInt64(lost) { return }
      for _ in 0..<(random.next(below: 100) < UInt64(repeated) ? 2 : 1) {
        let delay = roundTrip / 2 + (jitter > .zero ? random.next(in: .zero...jitter) : .zero)
        let place = events.firstIndex { $0.at > departure + delay } ?? events.count
        events.insert((departure + delay, event), at: place)
      }
    }
    func goOn() {
      while let offset = transfer.nextChunk(isCrowded: false) {
        let count = max(0, min(chunk, size - offset))
        guard transfer.supplied(count, at: offset, isLast: offset + count >= size, at: now) else { return }
        outcome.chunksSent += 1
        outcome.mostInFlight = max(outcome.mostInFlight, transfer.inFlight)
        if let bytesPerSecond {
          free = max(free, now) + .nanoseconds(Int64(count) * 1_000_000_000 / Int64(bytesPerSecond))
          outcome.longestQueue = max(outcome.longestQueue, free - now)
        }
        // Each turn of a busy leader is a round.
        let round = Round(UInt64(now.nanoseconds))
        travel(.chunk(offset: offset, end: offset + count, round: round), from: max(free, now))
      }
    }

    goOn()
    while received < size, now < .zero + .seconds(600) {
      // The answers to heartbeats keep coming.
      guard let next = events.first, next.at <= now + .milliseconds(150) else {
        now = now + .milliseconds(150)
        if now >= transfer.movedAt + transfer.retryTimeout(atLeast: TransferLine.timeout) { transfer.resume(at: now) }
        goOn()
        continue
      }
      events.removeFirst()
      now = max(now, next.at)
      switch next.event {
      case .chunk(let offset, let end, let round):
        if offset <= received || !isOld { early[offset] = end }
        while let end = early.removeValue(forKey: received), end > received { received = end }
        if !isOld || received < size { travel(.answer(offset: received, round: round), from: now) }
      case .answer(let offset, let round):
        if transfer.acknowledged(offset, in: round, at: now, TransferLine.limits) { goOn() }
      }
    }
    outcome.took = now - .zero
    return received == size ? outcome : nil
  }
}
