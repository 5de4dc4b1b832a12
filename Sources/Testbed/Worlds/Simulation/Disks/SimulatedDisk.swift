import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftStorage

/// A disk on which only completed writes survive a crash: a first-in-first-out queue with group commit.
///
/// All writes that are queued when a durable write starts become durable together when it ends.
package struct SimulatedDisk {
  package enum Request: Sendable {
    case write(Write)
    case snapshot(SnapshotSave)

    var bytes: Int {
      switch self {
      case .write(let write):
        var bytes = 32
        for entry in write.entries { bytes += entry.cost }
        return bytes
      case .snapshot(let save): return 96 + save.content.count
      }
    }
  }

  /// The state that recovery finds.
  var contents: DiskContents
  /// On a file-backed disk, the files that the real log writes; ``contents`` is then what they must hold.
  let files: FileDisk?
  /// The contents before the disk was wiped, since its earlier acknowledgements still count.
  private var wiped: DiskContents?
  /// Added to every durable write while the disk is slow.
  var extraDelay = TimeSpan.zero
  /// Whether nothing becomes durable for now.
  var isStalled = false
  /// Whether only the reserve is free: writes still succeed, and the server is notified.
  var isNearlyFull = false
  /// Whether the next start finds the disk unreadable.
  var failsNextRead = false
  /// Whether the next durable write to end fails.
  var failsNextWrite = false
  /// Where the machine crashes.
  var crashPoint: DiskCrashPoint?
  /// What the next crash does to writes in flight.
  var nextTail = DiskTail.lost
  /// Whether a durable write failed. No later write succeeds, since it could leave a hole in the log.
  var hasFailed = false
  /// The total time of durable writes, including all of the last one, and that one's start and end.
  private var booked = TimeSpan.zero
  private var workStart = Instant.distantPast
  private var workEnd = Instant.distantPast
  /// The durable writes that have started, and the sum of their durations.
  private(set) var syncs = (count: 0, time: TimeSpan.zero)
  /// In a weighted run, the share of the time after the last write that the fsyncs of separate writes would take.
  private var savedSyncShare = 0.0
  /// When the limit on IOPS allows the next durable write.
  private var quotaEnd = Instant.distantPast

  /// The queued requests, and those in flight.
  private var waiting: ContiguousArray<Request> = []
  private(set) var waitingBytes = 0
  private(set) var inFlight: ContiguousArray<Request> = []
  /// The parts of the last write's time that are due to its data, and to the fsync.
  private var lastWrite = (data: TimeSpan.zero, sync: TimeSpan.zero)
  /// Whether a snapshot on files needs another durable write; cached here for the hot path.
  private var isStaging = false
  /// A snapshot that is written concurrently with the log, and when its bytes will be on the disk.
  private var background: SnapshotSave?
  private var backgroundEnd = Instant.distantFuture
  /// Whether no durable write is in flight.
  private(set) var isIdle = true

  init(_ state: DurableState, identity: StorageIdentity, files: FileDisk? = nil) {
    contents = DiskContents(state, identity: identity)
    self.files = files
  }

  var state: DurableState { contents.state }
  var snapshot: [UInt8]? { contents.snapshot }
  var snapshotContent: SnapshotBytes? { contents.modelledSnapshot ?? contents.snapshot.map { SnapshotBytes($0) } }
  /// The writes and snapshots that are not durable yet.
  var pending: [Request] { Array(inFlight + waiting) + (background.map { [.snapshot($0)] } ?? []) }
  var hasWork: Bool { !waiting.isEmpty || isStaging }
  /// Whether the next durable write needs special handling: a fault is armed, or the disk is file-backed.
  var isArmed: Bool { failsNextWrite || crashPoint != nil || files != nil }

  mutating func submit(_ request: Request) {
    waitingBytes += request.bytes
    waiting.append(request)
  }

  /// Writes a member's own snapshot without holding up its log, as real nodes do on another thread. It becomes durable with
  /// an fsync in the first turn after `end`.
  mutating func writeInBackground(_ save: SnapshotSave, until end: Instant) {
    (background, backgroundEnd) = (save, end)
  }

  @inline(__always)
  mutating func finishBackgroundWrite(at time: Instant) {
    guard time >= backgroundEnd, let save = background.take() else { return }
    backgroundEnd = .distantFuture
    waiting.append(.snapshot(save))
  }

  /// The timing of a durable write.
  struct Timing {
    /// In a weighted run, the wait for an fsync that separate writes would have started. It is not this write's busy time.
    var wait = TimeSpan.zero
    var work: TimeSpan
    /// The least time from one write to the next that is due to the amount of data, and that which any write takes.
    var cost: (data: TimeSpan, sync: TimeSpan)
    var savedSyncShare: Double
  }

  /// Draws the timing of a durable write of `bytes` that starts at `time`, and charges it to the limit on IOPS.
  mutating func schedule(
    bytes: Int, _ times: ServiceTimes, at time: Instant, savedSyncShare: Double, _ random: inout RandomSource
  ) -> Timing {
    let throttled = max(.zero, quotaEnd - time)
    quotaEnd = time + throttled + times.quota(bytes: bytes)
    let fsync = times.fsync.draw(&random)
    var timing = Timing(
      work: throttled + fsync + times.transfer(bytes: bytes),
      cost: (Self.time(forData: bytes, times), max(fsync, times.quota(bytes: 1))),
      savedSyncShare: savedSyncShare)
    if savedSyncShare > 0, time > workEnd, random.nextBool(probability: savedSyncShare) {
      timing.wait = times.fsync.drawRemainder(age: time - workEnd, &random)
    }
    return timing
  }

  /// Starts a durable write of all queued requests at `time`, and returns when it ends.
  mutating func start(_ timing: Timing, at time: Instant) -> Instant {
    swap(&waiting, &inFlight)
    isIdle = false
    let (start, span) = (time + timing.wait, timing.work + extraDelay)
    waitingBytes = 0
    lastWrite = (timing.cost.data, timing.cost.sync + extraDelay)
    booked = booked + span + savedSyncs(by: start)
    syncs = (syncs.count + 1, syncs.time + span)
    savedSyncShare = timing.savedSyncShare
    (workStart, workEnd) = (start, start + span)
    return workEnd
  }

  /// See ``RaftReplica/QueueingDelay/ofDisk(transfer:sync:)``.
  @inline(__always)
  func queueingDelay(_ times: ServiceTimes) -> TimeSpan {
    guard !isIdle else { return .zero }
    return QueueingDelay.ofDisk(
      transfer: max(lastWrite.data, Self.time(forData: waitingBytes, times)), sync: lastWrite.sync)
  }

  /// Large writes are limited by the disk's throughput, or by its IOPS.
  @inline(__always)
  private static func time(forData bytes: Int, _ times: ServiceTimes) -> TimeSpan {
    max(times.transfer(bytes: bytes), times.quota(bytes: bytes) - times.quota(bytes: 1))
  }

  /// The disk's busy time up to `now`.
  func busy(by now: Instant) -> TimeSpan {
    workEnd > now ? booked - (workEnd - max(workStart, now)) : booked + savedSyncs(by: now)
  }

  @inline(__always)
  private func savedSyncs(by now: Instant) -> TimeSpan {
    savedSyncShare > 0 ? TurnModel.share(savedSyncShare, ofIdle: now - workEnd) : .zero
  }

  /// Ends the busy time of the write in flight at `now`.
  mutating func stopWork(at now: Instant) {
    booked = busy(by: now)
    savedSyncShare = 0
    workEnd = min(workEnd, now)
  }

  /// Completes the durable write, and returns the highest sequence number and the snapshots that are now durable.
  mutating func complete(_ sequence: inout WriteSequence, _ saves: inout ContiguousArray<SnapshotSave>) {
    for request in inFlight {
      contents.store(request)
      switch request {
      case .write(let write): sequence = write.sequence
      case .snapshot(let save): saves.append(save)
      }
    }
    completeInFlight()
  }

  /// The durable write that was in flight has ended; `isStaging` says whether a snapshot needs more of them.
  mutating func completeInFlight(isStaging: Bool = false) {
    inFlight.removeAll(keepingCapacity: true)
    isIdle = true
    self.isStaging = isStaging
  }

  /// The durable write fails: a random number of the oldest records in it, none or all, reached the medium.
  mutating func fail(_ random: inout RandomSource) {
    for request in inFlight.prefix(drawReached(&random)) { contents.store(request) }
    forgetPending()
    failsNextWrite = false
    hasFailed = true
  }

  /// Fails the durable write but reports it as completed; see ``DiskDefect/ignoresWriteFailures``.
  mutating func failUnnoticed(
    _ random: inout RandomSource, _ sequence: inout WriteSequence, _ saves: inout ContiguousArray<SnapshotSave>
  ) {
    let before = contents
    let reached = inFlight.prefix(drawReached(&random))
    complete(&sequence, &saves)
    contents = before
    contents.mayHaveHoles = true
    for request in reached { contents.store(request) }
    failsNextWrite = false
  }

  private func drawReached(_ random: inout RandomSource) -> Int {
    Int(random.next(below: UInt64(inFlight.count + 1)))
  }

  /// Simulates a power loss, and returns its effect on the writes in flight, if there were any.
  mutating func crash(_ random: inout RandomSource, _ counts: inout StorageCounts) -> DiskTail? {
    if let files { crash(files, &random, &counts) } else { crash(&random) }
  }

  /// The same for a record-based disk.
  mutating func crash(_ random: inout RandomSource) -> DiskTail? {
    defer { resetAfterCrash() }
    let pending = hasFailed ? [] : inFlight + waiting
    let tail = pending.isEmpty ? nil : nextTail
    if tail == .torn {
      // At least one record is torn: it is shorter than its stated length, and recovery truncates the log before it.
      let whole = Int(random.next(below: UInt64(pending.count)))
      for request in pending.prefix(whole) { contents.store(request) }
      let length = pending[whole].bytes
      contents.torn = DiskContents.TornRecord(
        length: length, present: 1 + Int(random.next(below: UInt64(length - 1))))
    }
    return tail
  }

  /// Forgets everything; the machine is down.
  mutating func wipe() {
    wiped = contents
    contents = .wiped
    isNearlyFull = false
    files?.wipe()
  }

  /// Whether the entry at a position would survive a crash, or did until the disk was wiped.
  func holds(_ position: LogPosition) -> Bool {
    if contents.identity == nil, let wiped { return wiped.holds(position) }
    return contents.holds(position)
  }

  /// Clears pending writes and the crash settings, which apply only to the incarnation that crashed.
  mutating func resetAfterCrash() {
    nextTail = .lost
    crashPoint = nil
    forgetPending()
  }

  mutating func forgetPending() {
    (background, backgroundEnd) = (nil, .distantFuture)
    waiting.removeAll()
    waitingBytes = 0
    inFlight.removeAll()
    isIdle = true
    isStaging = false
  }
}
