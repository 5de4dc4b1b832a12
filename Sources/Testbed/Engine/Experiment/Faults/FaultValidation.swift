import Raft
import RaftNetworkModel
import RaftPolicies

extension Validation {
  func checkFaults() {
    for (position, timed) in spec.faults.enumerated() {
      let key = "faults[\(position)]"
      if knowsDuration { checkTiming(timed, key) }
      timed.fault.kind.validate(timed.fault, key, self)
    }
  }

  private func checkTiming(_ timed: TimedFault, _ key: String) {
    let end = DurationText.format(spec.duration)
    switch timed.timing {
    case .once(let moment):
      if moment >= spec.duration {
        reading.refuse("\(key).at", "found \(DurationText.format(moment)), expected a time before the end at \(end)")
      }
    case .every(let period, let from, let until):
      if from >= spec.duration {
        reading.refuse(
          reading.gives("\(key).from") ? "\(key).from" : "\(key).every",
          "found a first injection at \(DurationText.format(from)), expected a time before the end at \(end)")
      }
      if let until, until > spec.duration {
        reading.refuse("\(key).until", "found \(DurationText.format(until)), expected at most the end at \(end)")
      }
      if spec.duration.nanoseconds / period.nanoseconds > Int64(Self.injectionLimit) {
        reading.refuse(
          "\(key).every",
          "found \(DurationText.format(period)), expected at most \(Self.injectionLimit) injections in \(end)"
        )
      }
      if let span = timed.fault.span, span >= period {
        reading.warn(
          key,
          "found a fault that lasts \(DurationText.format(span)) and repeats every "
            + "\(DurationText.format(period)): it is injected again before it has ended")
      }
    }
  }

  /// Checks a target that must not be a secretary or an observer.
  func checkMemberTarget(_ target: Target, _ key: String) {
    checkTarget(target, key) { item in
      switch item {
      case .secretary, .observer: "found \(item), expected a member of the group; revoke ends machines of the fleet"
      default: nil
      }
    }
  }

  /// Rejects a fault that only the simulator can inject.
  func rejectInRealWorld(_ fault: String, _ key: String, because reason: String) {
    reading.refuse(key, "found \(fault) with world: \(spec.world.rawValue), expected world: simulated: \(reason)")
  }

  /// Requires the name of a site, or of exactly one zone.
  func requirePlace(_ name: String, _ key: String) {
    guard spec.place(named: name) == nil else { return }
    guard spec.zones(named: name).isEmpty else {
      return reading.refuse(key, "found the zone \(name) at several sites, expected a unique name")
    }
    let places = spec.sites + spec.sites.flatMap(spec.zones(at:)).compactMap { $0 }
    let near = ProblemPhrases.suggestion(for: name, among: places)
    reading.refuse(
      key, "found the site \(SpecNode.quote(name)), expected one of \(places.joined(separator: ", "))\(near)")
  }

  /// `objection` says why a fault cannot have a target that exists, or one item of a list.
  func checkTarget(_ target: Target, _ key: String, objection: (Target) -> String? = { _ in nil }) {
    for (position, item) in target.items.enumerated() {
      let key = item == target ? key : "\(key)[\(position)]"
      checkExistence(of: item, key)
      if let objection = objection(item) { reading.refuse(key, objection) }
      if !item.isRandom, target.items[..<position].contains(item) {
        reading.refuse(key, "found \(item) a second time, expected each target once")
      }
    }
  }

  private func checkExistence(of target: Target, _ key: String) {
    switch target.meaning(in: spec) {
    case .node(let site, let number):
      guard !reading.blames("group.voters"), !reading.blames("group.learners") else { return }
      let nodes = MachineLayout(spec)?.names ?? spec.nodes.map(\.name)
      // The names of successors are known only in the run.
      let hasSuccessors = spec.sites.contains(site) && spec.faults.contains(where: \.fault.launchesSuccessors)
      guard !nodes.contains("\(site).\(number)"), !hasSuccessors else { return }
      let near = ProblemPhrases.suggestion(for: target.description, among: nodes)
      let shown = nodes.prefix(10).joined(separator: ", ") + (nodes.count > 10 ? ", …" : "")
      reading.refuse(key, "found the node \(target), expected one of \(shown)\(near)")
    case .site(let name):
      let matches = spec.zones(named: name)
      guard !spec.sites.contains(name), matches.count != 1 else { return }
      guard matches.isEmpty else {
        return reading.refuse(key, "found the zone \(name) at several sites, expected a unique name")
      }
      let places = spec.sites + spec.sites.flatMap(spec.zones(at:)).compactMap { $0 }
      let near = ProblemPhrases.suggestion(for: name, among: places + Target.roles.dropLast())
      reading.refuse(
        key,
        "found the site \(name), expected one of \(places.joined(separator: ", ")), or leader, follower, learner, "
          + "any\(near)")
    case .follower(let site), .any(let site): if let site { requireSite(site, key) }
    case .learner(let site):
      if let site, !requireSite(site, key) { return }
      let hasLearner =
        spec.group.learners.contains { $0.count > 0 }
        || spec.faults.contains { $0.fault.addedMember?.membership == .learner }
      if !hasLearner, spec.policy.choice == .none {
        reading.refuse(key, "found \(target), expected another target: the group has no learner")
      }
    case .secretary(let site), .observer(let site):
      if let site, !requireSite(site, key) { return }
      if !spec.system.hasFleet {
        reading.refuse(key, "found \(target), expected another target: \(spec.system.rawValue) has no fleet")
      }
    case .relay(let site):
      if let site, !requireSite(site, key) { return }
      if !spec.group.relay.followers {
        reading.refuse(key, "found \(target) without group.relay.followers, expected another target, such as secretary")
      }
    case .leader, .all, .list: break
    }
  }
}
