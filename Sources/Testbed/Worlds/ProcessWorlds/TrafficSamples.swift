import Raft
import RaftBase
import RaftExperimentEngine
import RaftNetworkModel
import RaftNodeHarness
import RaftRecords
import RaftRuntime
import RaftTraces
import RaftVerification

/// Turns the counters that nodes report at the end of each window into traffic rows.
struct TrafficSamples {
  /// A sampled node.
  struct Subject {
    var node: NodeID
    var group: GroupID
    var site: SiteID
    var role: NodeRole
    /// The NIC that the spec gives its machine; nil for one without a limit.
    var nic: Bandwidth?
  }

  /// A sample from one process of a node. The counters restart from zero in the node's next process.
  private struct Look {
    var sample: NodeSample
    var life: UInt64
  }

  /// What a node did between two samples.
  struct Reading {
    var subject: Subject
    var sample: NodeSample
    var counters: MachineCounters
  }

  private var start = Instant.zero
  private var end = Instant.zero
  private var subjects: [Subject] = []
  private var found: [NodeID: Look] = [:]
  private var before: [NodeID: Look] = [:]
  /// Also of nodes that were never sampled: others send to them.
  var sites: [NodeID: SiteID] = [:]
  private var crossed: [[UInt64]] = []
  /// The index of each node's zone and the number of zones at its site, where the site has zones.
  var zones: [NodeID: (index: Int, count: Int)] = [:]
  var transfers = TransferBytes()
  private var crossZone: [SiteID: CrossZoneBytes] = [:]
  /// The traffic between each site's clients and each node, as counted by the clients.
  private var clients: [SiteID: [NodeID: NodeSample.Link]] = [:]
  private var clientsBefore: [SiteID: [NodeID: NodeSample.Link]] = [:]
  /// Clients send their final totals unasked, and do not reply afterwards.
  private var latestClients: [SiteID: [NodeID: NodeSample.Link]] = [:]
  /// The sites whose clients have replied to the current request.
  private(set) var repliedSites: Set<SiteID> = []
  private var isOpen = false

  /// The replicas' state digests in the last sample.
  private(set) var replicas: [ReplicaDigest] = []

  /// Whether all sampled nodes have replied.
  var isComplete: Bool { subjects.allSatisfy { found[$0.node] != nil } }

  mutating func begin(_ subjects: [Subject], at now: Instant) {
    self.subjects = subjects
    for subject in subjects { sites[subject.node] = subject.site }
    (found, repliedSites, clients) = ([:], [], latestClients)
    // If no node replied in time, the window stays open.
    (start, end) = (isOpen ? start : end, now)
    isOpen = true
  }

  /// Only the first reply counts: windows and epochs are sampled separately, and see each other's replies.
  mutating func ingest(_ sample: NodeSample, of node: NodeID, life: UInt64) {
    if found[node] == nil { found[node] = Look(sample: sample, life: life) }
  }

  /// A sample from just before time zero: what the node has done up to it counts in no window.
  mutating func setBaseline(_ sample: NodeSample, of node: NodeID, life: UInt64) {
    before[node] = Look(sample: sample, life: life)
    transfers.forgetIfEnded(to: node)
  }

  /// Records the cumulative traffic between a site's clients and the nodes.
  mutating func ingest(_ links: [NodeSample.Link], ofClientsAt site: SiteID) {
    for link in links { latestClients[site, default: [:]][link.node] = link }
    if repliedSites.insert(site).inserted { clients[site] = latestClients[site] }
  }

  /// Ends the interval, unless no node has replied.
  mutating func close() -> [Reading] {
    guard isOpen, end > start, subjects.contains(where: { found[$0.node] != nil }) else { return [] }
    isOpen = false
    replicas = []
    return subjects.sorted { $0.node < $1.node }.compactMap { subject in
      guard let look = found[subject.node] else { return nil }
      if let digest = look.sample.digest {
        replicas.append(ReplicaDigest(node: subject.node, applied: look.sample.applied, digest: digest))
      }
      let last = before.updateValue(look, forKey: subject.node)
      let change = look.sample.since(last?.life == look.life ? last?.sample : nil)
      return Reading(subject: subject, sample: look.sample, counters: counters(change, of: subject))
    }
  }

  /// Ends the window and writes its rows.
  mutating func write(into traces: RunTraces) {
    let readings = close()
    var committed = CommittedByGroup()
    for reading in readings where reading.subject.role.isMember {
      committed.recordCommit(reading.sample.commit, in: reading.subject.group)
    }
    var topology = Topology()
    for (node, sample) in readings.map({ ($0.subject.node, $0.sample) }) {
      topology.feedSources[node] = sample.feedSource
      topology.add(leader: node, relays: sample.relayRoutes, leaseHolders: sample.leaseHolders)
    }
    for reading in readings {
      let (subject, sample, counters) = (reading.subject, reading.sample, reading.counters)
      traces.recorder.traffic(
        from: start, to: end, node: subject.node,
        role: sample.role.map { subject.role == .learner ? .learner : .init($0) } ?? subject.role,
        counters: TrafficCounters(counters), cpuBusy: counters.cpuBusy,
        nicBusy: subject.nic.map { _ in counters.egressBusy },
        log: LogGauges(last: sample.last, commit: sample.commit, applied: sample.applied),
        behind: subject.role.isMember ? committed.entriesMissing(after: sample.applied, in: subject.group) : nil,
        topology: topology)
    }
  }

  /// A node's counters for the window. Busy times are capped at the window's length, since the process may have used
  /// several cores, and the real NIC may be faster than the spec's.
  private mutating func counters(_ sample: NodeSample, of subject: Subject) -> MachineCounters {
    var counters = MachineCounters()
    counters.until = end
    counters.cpuBusy = min(sample.cpuTime, end - start)
    (counters.syncs, counters.syncTime) = (sample.syncs, sample.syncTime)
    for link in sample.links {
      count(link, with: sites[link.node], from: subject.site, in: &counters)
      counters.transferBytesOut += transfers.count(link.bytesOut, to: link.node)
    }
    var zoneBytes = crossZone[subject.site] ?? CrossZoneBytes()
    defer { crossZone[subject.site] = zoneBytes }
    let zone = zones[subject.node]
    if let zone { zoneBytes.zoneCount = zone.count }
    for link in sample.links where sites[link.node] == subject.site && zones[link.node]?.index != zone?.index {
      zoneBytes.betweenNodes += max(0, link.bytesOut)
    }
    for (site, links) in clients {
      guard let link = links[subject.node] else { continue }
      // The clients' inbound traffic is the node's outbound traffic.
      let theirs = link.since(clientsBefore[site]?[subject.node])
      var own = theirs
      (own.framesOut, own.bytesOut) = (theirs.framesIn, theirs.bytesIn)
      (own.framesIn, own.bytesIn) = (theirs.framesOut, theirs.bytesOut)
      count(own, with: site, from: subject.site, in: &counters)
      bill(own.bytesIn, from: site, to: subject.site)
      if site == subject.site {
        counters.localRequestBytes += own.bytesIn
        zoneBytes.withClients += own.bytesIn + own.bytesOut
      } else {
        counters.wanRequestBytes += own.bytesIn
        counters.wanReplyBytes.add(own.bytesOut, for: site)
      }
      clientsBefore[site, default: [:]][subject.node] = link
    }
    counters.egressBusy = min(subject.nic?.time(forBytes: counters.bytesOut) ?? .zero, end - start)
    counters.estimateSlack(turns: sample.turns, operations: sample.operations)
    return counters
  }

  private mutating func count(
    _ link: NodeSample.Link, with other: SiteID?, from site: SiteID, in counters: inout MachineCounters
  ) {
    counters.messagesOut += link.framesOut
    counters.bytesOut += link.bytesOut
    counters.messagesIn += link.framesIn
    counters.bytesIn += link.bytesIn
    guard let other else { return }
    if other == site { counters.localBytesOut += link.bytesOut } else { counters.wanBytesOut += link.bytesOut }
    bill(link.bytesOut, from: site, to: other)
  }

  private mutating func bill(_ bytes: Int, from site: SiteID, to other: SiteID) {
    let size = max(site.slot, other.slot) + 1
    while crossed.count < size { crossed.append([]) }
    while crossed[site.slot].count < size { crossed[site.slot].append(0) }
    crossed[site.slot][other.slot] += UInt64(clamping: bytes)
  }

  func crossZoneBytes(at site: SiteID) -> UInt64 { UInt64(clamping: crossZone[site]?.total ?? 0) }

  func bytes(from: SiteID, to: SiteID) -> UInt64 {
    guard from.slot < crossed.count, to.slot < crossed[from.slot].count else { return 0 }
    return crossed[from.slot][to.slot]
  }
}

extension NodeSample {
  /// The difference from an earlier sample of the same process.
  func since(_ before: NodeSample?) -> NodeSample {
    guard let before else { return self }
    var change = self
    change.cpuTime = cpuTime - before.cpuTime
    (change.turns, change.operations) = (turns - before.turns, operations - before.operations)
    (change.syncs, change.syncTime) = (syncs - before.syncs, syncTime - before.syncTime)
    for place in change.links.indices {
      change.links[place] = change.links[place].since(before.links.first { $0.node == change.links[place].node })
    }
    return change
  }
}

extension NodeSample.Link {
  /// The difference from an earlier sample of the same link.
  func since(_ before: NodeSample.Link?) -> NodeSample.Link {
    guard let before else { return self }
    var change = self
    change.framesOut -= before.framesOut
    change.bytesOut -= before.bytesOut
    change.framesIn -= before.framesIn
    change.bytesIn -= before.bytesIn
    return change
  }
}

extension NodeRole {
  /// Whether the node is a voter or learner.
  fileprivate var isMember: Bool { self != .secretary && self != .observer }
}
