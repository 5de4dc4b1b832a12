import Raft
import RaftNetworkModel

extension ExperimentSpec {
  /// The settings that differ from their defaults and that the spec's world ignores, wholly or in part.
  package var worldLimitations: [SpecWarning] {
    WorldLimitation.all.filter { $0.networks.contains(WorldLimitation.Network(self)) }.compactMap { limitation in
      limitation.key(self).map { SpecWarning(key: $0, message: "world: \(world.rawValue) \(limitation.effect)") }
    } + settingsIgnoredByAdapter
  }
}

/// A row in the table of settings that worlds ignore. For rejected settings, see `RealWorldValidation.swift`.
private struct WorldLimitation: Sendable {
  /// The worlds, with `remote` split by `hosts.emulate_links`.
  enum Network {
    case simulated, local, netns, remoteEmulated, remoteBare

    init(_ spec: ExperimentSpec) {
      self =
        switch spec.world {
        case .simulated: .simulated
        case .local: .local
        case .netns: .netns
        case .remote: spec.hosts.emulatesLinks ? .remoteEmulated : .remoteBare
        }
    }
  }

  var networks: Set<Network>
  /// A phrase to follow the world's name.
  var effect: String
  /// The key at which a spec uses the setting; nil if it does not.
  var key: @Sendable (ExperimentSpec) -> String?

  private static let real: Set<Network> = [.local, .netns, .remoteEmulated, .remoteBare]
  /// The worlds in which the senders emulate the links.
  private static let shaped: Set<Network> = [.local, .remoteEmulated]
  private static let lossWithoutWindow =
    "delays lost segments but has no congestion window, so throughput under loss is too high; world: netns has one"

  static let all: [WorldLimitation] = [
    .init(networks: [.simulated], effect: "ignores it: a simulated node never sleeps") {
      $0.group.busyPoll != GroupPlan().busyPoll ? "group.busy_poll" : nil
    },
    .init(networks: [.simulated, .netns], effect: "ignores it: it uses no port of this machine") {
      $0.ports != nil ? "ports" : nil
    },
    .init(networks: real, effect: "ignores it: real nodes execute every operation") {
      $0.resolution ?? .exact != .exact ? "resolution" : nil
    },
    .init(networks: real, effect: "ignores the CPU costs: nodes run at the speed of the real CPU") { spec in
      spec.setsResources { [$0.cpuPerTurn, $0.cpuPerMessage, $0.cpuPerKibibyte, $0.cpuPerOperation] }
        || spec.setsResources { [$0.loadPerKey, $0.loadPerKibibyte] }
        ? "resources" : nil
    },
    .init(networks: real, effect: "ignores disk_sync, disk_iops and disk_throughput: nodes write to the real disk") {
      spec in
      spec.setsResources { $0.fsync } || spec.setsResources { $0.diskIOPS } || spec.setsResources { $0.diskThroughput }
        ? "resources" : nil
    },
    .init(networks: shaped, effect: "ignores it: its links have no congestion window; world: netns has one") {
      $0.links.congestion == .reno ? "links.congestion" : nil
    },
    .init(networks: shaped, effect: lossWithoutWindow) { spec in
      guard spec.links.congestion != .none, spec.links.ordering == .ordered else { return nil }
      return spec.linkKey("loss", inPlan: spec.links.loss > 0) { ($0.loss ?? 0) > 0 }
    },
    .init(networks: [.remoteBare], effect: lossWithoutWindow) { $0.linkFaultKey("loss") { ($0.loss ?? 0) > 0 } },
    .init(networks: shaped, effect: "applies it to each connection instead of each link, and only on unordered links") {
      $0.linkKey("queue_limit", inPlan: $0.links.hasOwnQueueLimit) { $0.queueLimit != nil }
    },
    .init(networks: shaped, effect: "changes routes for each connection separately, not for a whole link") {
      $0.links.routes != nil ? "links.routes" : nil
    },
    .init(networks: [.netns], effect: "ignores none: kernel TCP always has a congestion window, and uses reno") {
      $0.links.congestion == .none ? "links.congestion" : nil
    },
    .init(networks: [.netns], effect: "reorders and duplicates packets, but TCP delivers messages once and in order") {
      $0.linkKey("ordering", inPlan: $0.links.ordering == .unordered) { $0.ordering == .unordered }
    },
    .init(networks: [.remoteEmulated], effect: "limits each process separately: senders do not share the bandwidth") {
      $0.linkKey("bandwidth", inPlan: $0.links.bandwidth != nil) { $0.bandwidth ?? .unlimited != .unlimited }
    },
    .init(networks: [.remoteBare], effect: "limits each process separately: senders do not share the bandwidth") {
      $0.linkFaultKey("bandwidth") { $0.bandwidth ?? .unlimited != .unlimited }
    },
    .init(
      networks: [.remoteBare], effect: "ignores these keys and uses the real links, unless hosts.emulate_links is true"
    ) {
      spec in
      var unchanged = LinkPlan()
      unchanged.matrix = spec.links.matrix
      if spec.links.jitter == .given(.none) { unchanged.jitter = spec.links.jitter }
      return spec.links != unchanged ? "links" : nil
    },
  ]
}

extension ExperimentSpec {
  /// Whether the spec explicitly sets a part of `resources`. The default does not count, nor do values omitted from a
  /// mapping without a preset, nor `measured`, which stands for the real machine.
  fileprivate func setsResources(_ part: (MachineModel) -> some Equatable) -> Bool {
    let neutral = [ExperimentSpec().resources, MachinePresets.measured.model]
    guard MachinePresets.named(resources.name) == nil else { return !neutral.contains(resources) }
    return !(neutral + [.ideal]).contains { part($0) == part(resources) }
  }

  /// The first key that sets a property of links: in `links`, in an override, or in a fault.
  fileprivate func linkKey(_ name: String, inPlan: Bool, inPatch: (LinkPatch) -> Bool) -> String? {
    if inPlan { return "links.\(name)" }
    if let position = links.overrides.firstIndex(where: inPatch) { return "links.overrides[\(position)].\(name)" }
    return linkFaultKey(name, inPatch: inPatch)
  }

  fileprivate func linkFaultKey(_ name: String, inPatch: (LinkPatch) -> Bool) -> String? {
    faults.firstIndex { $0.fault.linkPatch.map(inPatch) ?? false }
      .map { "faults[\($0)].link.\(name)" }
  }
}
