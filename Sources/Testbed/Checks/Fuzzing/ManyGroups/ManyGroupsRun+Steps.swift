import Raft
import RaftKeyValue
import RaftSimulation
import RaftStorage
import RaftStorageModel

/// The steps of a plan: load, faults and control commands.
extension ManyGroupsRun {
  func perform(_ step: ManyGroupsPlan.Step) {
    record("#\(step.number) \(step.action): \(step.node), peer \(step.peer), \(step.group), for \(step.duration)")
    let node = nodes[step.node.slot]
    let end = now + step.duration
    switch step.action {
    case .requests: startRequests(step)
    case .localReads: for node in plan.nodes { call(.localRead, in: step.group, at: node) }
    case .kill: crash(node, .kill, for: step.duration)
    case .powerLoss: crash(node, .powerLoss, for: step.duration)
    case .powerLossInWrite, .failWrite: armDiskFault(step, on: node)
    case .stop:
      guard let process = node.process else { return }
      schedule(at: now, on: process) { [self] in
        process.host.prepareToStop(at: now)
        scheduleTurn(process)
        schedule(at: now + .milliseconds(20), on: process) { self.crash(node, .kill, for: step.duration) }
      }
    case .pause: pause(node, for: step.duration)
    case .slowDisk:
      node.slowUntil = max(node.slowUntil, end)
      coverage.count(.disksSlowed)
    case .fillDisk:
      node.fullUntil = max(node.fullUntil, end)
      coverage.count(.disksFilled)
      // The writer thread polls the free space.
      for time in [now, end] {
        schedule(at: time) { if let process = node.process { self.startWrite(process) } }
      }
    case .isolate:
      for link in links(of: step.node) { block(link, for: step.duration) }
      coverage.count(.isolations)
    case .cut: block(link(step.node, step.peer), for: step.duration)
    case .resetConnection: close(link(step.node, step.peer), noticedAfter: plan.linkDelay)
    case .replaceConnection: open(link(step.node, step.peer))
    case .dropFrames:
      let link = link(step.node, step.peer)
      link.dropsUntil = max(link.dropsUntil, end)
    case .transfer: administerLeader(of: step.group) { try? $0.transferLeadership(to: step.node, at: now) }
    case .demote: propose(.addLearner(step.node), in: step.group)
    case .promote: propose(.addVoter(step.node), in: step.group)
    case .remove: propose(.remove(step.node), in: step.group)
    case .snapshot:
      guard let process = node.process, process.deferred == nil else { return }
      _ = process.host.administer(step.group, at: now) { $0.takeSnapshot() }
      scheduleTurn(process)
    }
  }

  /// A burst, for one group or for all; close enough together that groups share writes.
  private func startRequests(_ step: ManyGroupsPlan.Step) {
    let groups = random.nextBool(probability: 0.5) ? [step.group] : plan.groups
    for _ in 0..<random.pick([1, 4, 12]) {
      schedule(at: now + random.next(in: .zero...(step.duration / 20))) { [self] in
        call(random.pick([.write, .write, .read]), in: random.pick(groups), at: random.pick(plan.nodes))
      }
    }
  }

  private func armDiskFault(_ step: ManyGroupsPlan.Step, on node: ManyGroupsNode) {
    guard let log = node.process?.log else { return }
    let operation = log.files.base.operations + Int(random.next(below: 12))
    if step.action == .failWrite {
      log.files.base.faults = [(at: operation, fault: .failure)]
    } else {
      log.files.base.powerFailsAt = operation
    }
    schedule(at: now + step.duration) {
      log.files.base.faults = []
      log.files.base.powerFailsAt = nil
    }
  }

  private func pause(_ node: ManyGroupsNode, for duration: TimeSpan) {
    guard let process = node.process, process.deferred == nil else { return }
    process.deferred = []
    coverage.count(.pauses)
    if duration >= Self.silenceTimeout.lowerBound {
      for link in links(of: node.id) { close(link, noticedAfter: Self.silenceTimeout) }
    }
    schedule(at: now + duration) {
      for action in process.deferred.take() ?? [] where process.isAlive { action() }
    }
  }

  // MARK: Control commands

  /// The running process that leads a group in the highest term.
  func leader(of group: GroupID) -> ManyGroupsProcess? {
    nodes.compactMap(\.process).filter { $0.deferred == nil && $0[group].pointee.leader == $0.id }
      .max { $0[group].pointee.term < $1[group].pointee.term }
  }

  /// Proposes a membership change; one that is rejected is dropped.
  func propose(_ step: ConfigurationChange.Step, in group: GroupID) {
    administerLeader(of: group) { server in
      if (try? server.propose(ConfigurationChange([step]), requiresSuccessor: false)) != nil {
        coverage.count(.changesProposed)
      }
    }
  }

  private func administerLeader(of group: GroupID, _ command: (inout ReplicaServer<Store>) -> Void) {
    guard let process = leader(of: group) else { return }
    process.host.administer(group, at: now, command)
    scheduleTurn(process)
  }
}
