import Raft
import RaftKeyValue
import RaftSimulation
import RaftStorage
import RaftStorageModel

/// Crashes, restarts and the shared log, which is the real write-ahead log on files that simulate power loss.
extension ManyGroupsRun {
  private typealias Log = WriteAheadLog<DefectiveFiles>

  /// How a process ends.
  enum Crash {
    /// The kernel keeps what was written, and closes the connections.
    case kill
    /// What was not fsynced may be lost, and peers only notice silence.
    case powerLoss
  }

  // MARK: Writing

  func submit(_ effects: MultiGroupEffects, of process: ManyGroupsProcess) {
    guard !effects.writes.isEmpty || !effects.snapshots.isEmpty else { return }
    if process.groupWrites.contains(where: { $0.group != process.groupWrites[0].group }) {
      coverage.count(.writesShared)
    }
    process.submissions.append(
      ManyGroupsProcess.Submission(
        writes: effects.writes, snapshots: effects.snapshots, groupWrites: process.groupWrites))
    process.groupWrites = []
    startWrite(process)
  }

  /// Starts an fsync of what is queued, as the writer thread does; what is submitted meanwhile shares the next one.
  func startWrite(_ process: ManyGroupsProcess) {
    guard !process.isWriting, !process.hasDiskFailed else { return }
    process.isWriting = true
    let batch = process.submissions
    process.submissions = []
    let time = now < process.node.slowUntil ? .milliseconds(100)...(.milliseconds(1_500)) : plan.fsyncTime
    schedule(at: now + random.next(in: time), on: process) { self.finishWrite(batch, of: process) }
  }

  private func finishWrite(_ batch: [ManyGroupsProcess.Submission], of process: ManyGroupsProcess) {
    let (node, log) = (process.node, process.log)
    let report: StorageReport
    node.uncertain = batch.flatMap(\.groupWrites)
    do throws(StorageError) {
      for submission in batch {
        for write in submission.writes { try log.append(write) }
        for save in submission.snapshots { try log.append(save) }
      }
      let flushed = try log.flush()
      for (group, request) in node.uncertain { node.durable[group.hostedIndex].store(request) }
      node.uncertain = []
      _ = try log.maintain()
      if flushed.snapshot != nil { coverage.count(.sharedLogsCompacted) }
      report = .durable(
        through: flushed.through, snapshots: flushed.snapshot.map { [$0] } ?? [],
        space: now < node.fullUntil ? .nearlyFull(available: 0, needed: 1) : .ample)
    } catch {
      if let operation = log.files.base.powerFailedIn {
        coverage.count(Coverage.Item(crashIn: operation))
        return crash(node, .powerLoss, for: randomDowntime())
      }
      guard case .file = error else { return fail(FuzzFailure.Check.nodeFault, "the log of \(node.id): \(error)") }
      coverage.count(.writesFailed)
      process.hasDiskFailed = true
      report = .failed(error)
    }
    schedule(at: now + .microseconds(20), on: process) {
      process.host.receive(report, at: self.now)
      self.scheduleTurn(process)
    }
    process.isWriting = false
    if !process.submissions.isEmpty || log.isStaging { startWrite(process) }
  }

  // MARK: Crashing and starting

  func randomDowntime() -> TimeSpan { random.next(in: .milliseconds(1)...(.seconds(2))) }

  func crash(_ node: ManyGroupsNode, _ kind: Crash, for downtime: TimeSpan) {
    guard let process = node.process.take() else { return }
    process.deferred = nil
    record(kind == .kill ? "\(node.id) ends" : "\(node.id) loses power")
    coverage.count(.crashes)
    let survival: MemoryFiles.Survival = kind == .kill ? .all : random.pick([.none, .drawn, .drawn])
    node.files = DefectiveFiles(process.log.files.base.afterPowerLoss(survival, &random))
    for link in links(of: node.id) {
      close(link, noticedAfter: kind == .kill && now >= link.blockedUntil ? plan.linkDelay : Self.silenceTimeout)
    }
    schedule(at: now + downtime) { self.start(node) }
  }

  /// Starts a process from the node's files, as a real node does.
  func start(_ node: ManyGroupsNode) {
    do {
      if node.starts == 0 {
        try Log.setUp(in: &node.files, identity: node.identity, bootstrap: plan.bootstrap, settings: plan.storage)
      } else {
        coverage.count(.restarts)
      }
      node.starts += 1
      let (log, recovered) = try Log.open(in: &node.files, identity: node.identity, settings: plan.storage)
      node.files = DefectiveFiles()
      let shared = try SharedLog(recovered, groups: plan.groups.count + 1)
      var states: [RecoveredStorage] = []
      for group in plan.groups { states.append(try shared.state(of: group, bootstrap: plan.bootstrap)) }
      checkRecovered(states.map(\.state), on: node)
      let servers = try states.map { recovered in
        try ReplicaServer<Store>(
          id: node.id, state: recovered.state, snapshot: recovered.snapshot, raft: plan.raft, settings: plan.server,
          random: random.split(), incarnation: UInt64(node.starts), now: now)
      }
      var host = MultiGroupServer(id: node.id, log: shared, servers: servers)
      host.compactionBytes = plan.compactionBytes
      #if Mutants
        host.mutant = mutant
      #endif
      let process = ManyGroupsProcess(node, host, log, plan)
      node.process = process
      record("\(node.id) starts")
      for group in plan.groups { checkStep(of: group, process[group], on: process) }
      for link in links(of: node.id) { dial(link) }
      scheduleTurn(process)
    } catch {
      fail(FuzzFailure.Check.recovery, "\(node.id) cannot start: \(error)")
    }
  }
}
