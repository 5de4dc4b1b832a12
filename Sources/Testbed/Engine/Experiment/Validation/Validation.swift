import Raft
import RaftBase
import RaftNetworkModel
import RaftWorkload

/// Cross-checks the parts of a spec, and reports each problem at its location.
///
/// A part that could not be read has its default value, and the checks that would report errors in it are skipped.
struct Validation {
  let spec: ExperimentSpec
  let reading: SpecReading

  /// The maximum number of sites in an experiment.
  static let siteLimit = 256
  /// The maximum number of nodes in an experiment.
  static let nodeLimit = 10_000
  /// The maximum number of injections of a repeated fault.
  static let injectionLimit = 100_000
  /// The maximum number of windows in a run.
  static let windowLimit = 1_000_000

  func check() {
    guard !spec.sites.isEmpty else { return }
    guard checkSites() else { return }
    checkTimes()
    checkGroup()
    let links = checkLinks()
    if let links { checkTimeouts(links) }
    checkWorkload()
    checkRates()
    checkFaults()
    checkElastic()
    checkFleetOverrides()
    checkRealWorld()
    checkAdapter()
    checkHosts()
    guard !reading.hasErrors else { return }
    for warning in spec.jitterWarnings + spec.ignoredSettings {
      reading.warn(warning.key, warning.message)
    }
    guard let links else { return }
    let key = spec.resolution == nil ? "sampling" : "resolution"
    for obstacle in WeightChoice(spec, links: links).obstacles { reading.warn(key, obstacle) }
  }

  // MARK: The run

  private func checkSites() -> Bool {
    guard spec.sites.count <= Self.siteLimit else {
      reading.refuse("sites", "found \(spec.sites.count) sites, expected at most \(Self.siteLimit)")
      return false
    }
    var isSound = true
    for (position, site) in spec.sites.enumerated() where spec.sites[..<position].contains(site) {
      reading.refuse("sites[\(position)]", "found \(site) a second time, expected each site once")
      isSound = false
    }
    return isSound
  }

  /// Whether `duration` is valid; if not, other times are not compared with it.
  var knowsDuration: Bool { !reading.blames("duration") }

  private func checkTimes() {
    checkTimeout()
    guard knowsDuration else { return }
    let duration = DurationText.format(spec.duration)
    if spec.warmup >= spec.duration {
      reading.refuse(
        "warmup", "found \(DurationText.format(spec.warmup)), expected less than the duration of \(duration)")
    }
    let windows = spec.record.windows
    if windows > spec.duration {
      reading.refuse(
        "record.windows", "found \(DurationText.format(windows)), expected at most the duration of \(duration)")
    } else if spec.duration.nanoseconds / windows.nanoseconds > Self.windowLimit {
      reading.refuse(
        "record.windows",
        "found \(DurationText.format(windows)), expected at most \(Self.windowLimit) windows in \(duration)")
    }
  }

  private func checkTimeout() {
    let clients = spec.clients
    guard !reading.blames("clients") else { return }
    if clients.firstBackoff > clients.longestBackoff {
      reading.refuse(
        "clients.backoff",
        "found \(DurationText.format(clients.firstBackoff)), expected at most max_backoff, which is "
          + DurationText.format(clients.longestBackoff))
    }
    if clients.attemptTimeout > clients.operationDeadline {
      reading.warn(
        "clients.timeout",
        "found \(DurationText.format(clients.attemptTimeout)), longer than deadline "
          + "(\(DurationText.format(clients.operationDeadline))): no operation is ever tried twice")
    }
  }

  // MARK: The group

  private func checkGroup() {
    let group = spec.group
    for (name, counts) in [("voters", group.voters), ("witnesses", group.witnesses), ("learners", group.learners)] {
      for entry in counts { requireSite(entry.site, "group.\(name).\(entry.site)") }
    }
    if reading.gives("group.voters"), !reading.blames("group.voters"), group.voters.allSatisfy({ $0.count == 0 }) {
      reading.refuse("group.voters", "found no voter, expected at least one")
    }
    let total = (group.votingMembers + group.learners).reduce(0) { $0 + $1.count }
    if total > Self.nodeLimit {
      reading.refuse("group.voters", "found \(total) nodes, expected at most \(Self.nodeLimit)")
    }
    guard !reading.blames("group.heartbeat"), !reading.blames("group.election_timeout") else { return }
    let (heartbeat, timeout) = (group.raft.heartbeatInterval, group.raft.electionTimeout)
    if heartbeat >= timeout.lowerBound {
      reading.refuse(
        reading.gives("group.heartbeat") ? "group.heartbeat" : "group.election_timeout",
        "found a heartbeat of \(DurationText.format(heartbeat)) and election timeouts from "
          + "\(DurationText.format(timeout.lowerBound)), expected the heartbeat to be shorter")
    }
    if let problem = group.raft.readLeaseProblem, !reading.blames("group.read_leases") {
      reading.refuse("group.read_leases", problem)
    }
    for site in group.readLeaseSites ?? [] { requireSite(site, "group.read_leases.sites") }
    if case .lease = group.raft.readConfirmation, !group.raft.checksQuorum {
      reading.refuse(
        "group.read_confirmation",
        "found lease with check_quorum: false, expected round: a lease needs voters that stick to their leader")
    }
  }

  private func checkReadLeases(_ links: LinkTable) {
    guard let leases = spec.group.raft.readLeases else { return }
    let routing = spec.clients.linearizableReads
    if routing == .leaderOnly || routing == .leader && !RunFeatures(spec).hasObservers {
      return reading.warn(
        "group.read_leases",
        "only the leader gets linearizable reads, so this is just a leader lease: see clients.read_from")
    }
    let members = routing.includesMembers ? spec.nodes.count - 1 : 0
    let holders = members + spec.fleet.observers.reduce(0) { $0 + $1.count }
    if holders > ExperimentSpec.mostLeaseHolders, spec.group.readLeaseSites == nil {
      reading.warn(
        "group.read_leases",
        "found \(holders) replicas, but a leader grants at most \(ExperimentSpec.mostLeaseHolders) leases: the others "
          + "request read indexes")
    }
    let sites = spec.sites.compactMap(spec.siteID)
    let roundTrip = sites.flatMap { from in sites.map { links[from, $0].delay + links[$0, from].delay } }.max() ?? .zero
    let needed = (spec.group.raft.heartbeatInterval + roundTrip) * 2
    guard leases.duration < needed else { return }
    reading.warn(
      "group.read_leases",
      "found a duration of \(DurationText.format(leases.duration)), less than two heartbeats and two round trips "
        + "(\(Int(needed.milliseconds.rounded(.up)))ms): leases may lapse between renewals")
  }

  /// Warns if the minimum election timeout is less than twice the longest round trip between voters.
  private func checkTimeouts(_ links: LinkTable) {
    checkReadLeases(links)
    let voters = spec.group.votingMembers.filter { $0.count > 0 }.compactMap { spec.siteID(of: $0.site) }
    var longest = TimeSpan.zero
    for from in voters {
      for to in voters { longest = max(longest, links[from, to].delay + links[to, from].delay) }
    }
    let least = spec.group.raft.electionTimeout.lowerBound
    if least < longest * 2 {
      reading.warn(
        "group.election_timeout",
        "found timeouts from \(DurationText.format(least)), expected at least twice the longest round trip between "
          + "voters, which is \(DurationText.format(longest)): elections may fail again and again")
    }
  }

  // MARK: Links

  /// The links, or nil after reporting why there are none.
  private func checkLinks() -> LinkTable? {
    guard !reading.blames("links.matrix") else { return nil }
    var isSound = true
    for (position, patch) in spec.links.overrides.enumerated() {
      if !checkPatch(patch, "links.overrides[\(position)]") { isSound = false }
    }
    let table: LinkTable
    do throws(LatencyError) {
      table = try (spec.hasUnlistedSites ? spec.laidLinks : spec.links).table(sites: spec.sites)
    } catch {
      refuse(error)
      return nil
    }
    for from in spec.sites.indices {
      for to in spec.sites.indices {
        guard let fault = table[SiteID(UInt16(from)), SiteID(UInt16(to))].fault else { continue }
        reading.refuse("links", "found \(fault), between \(spec.sites[from]) and \(spec.sites[to])")
        return nil
      }
    }
    return isSound ? table : nil
  }

  /// Reports each site that is missing from the matrix. Other errors are reported unchanged.
  private func refuse(_ error: LatencyError) {
    guard case .unknownSite = error else {
      reading.refuse("links.matrix", "found that \(error)")
      return
    }
    let (name, valid) = matrixSites
    for (position, site) in spec.sites.enumerated() where !valid.contains(site) {
      let near = ProblemPhrases.suggestion(for: site, among: valid)
      let list = near.isEmpty ? "; it has \(valid.joined(separator: ", "))" : near
      reading.refuse("sites[\(position)]", "found \(site), expected a site of the latency matrix\(name)\(list)")
    }
  }

  private var matrixSites: (name: String, sites: [String]) {
    switch spec.links.matrix {
    case .builtIn(let name):
      (" \(name)", LatencyTable.builtIn.first { $0.name == name }?.sites ?? [])
    case .figures(let pairs): ("", Set(pairs.flatMap { [$0.from, $0.to] }).sorted())
    }
  }

  func checkPatch(_ patch: LinkPatch, _ key: String) -> Bool {
    var isSound = true
    for (name, sites) in [("from", patch.from), ("to", patch.to)] {
      for (position, site) in sites.enumerated() where !requireSite(site, "\(key).\(name)[\(position)]") {
        isSound = false
      }
    }
    var link = LinkModel(delay: .zero)
    patch.apply(to: &link)
    if let fault = link.fault {
      reading.refuse(key, "found values that no link can have: \(fault)")
      isSound = false
    }
    return isSound
  }

  // MARK: Load

  private func checkWorkload() {
    var last: TimeSpan?
    for (position, phase) in spec.workload.enumerated() {
      let key = "workload[\(position)]"
      for (number, site) in phase.sites.enumerated() {
        let place =
          switch phase.ownArrivals.first {
          case nil: "\(key).sites[\(number)]"
          case .trace: "\(key).trace.\(site)"
          default: "\(key).rate.\(site)"
          }
        // A duplicate in inherited sites was already reported in the phase that lists them.
        if requireSite(site, place), phase.sites[..<number].contains(site), reading.gives("\(key).sites") {
          reading.refuse(place, "found \(site) a second time, expected each site once")
        }
      }
      let start = phase.load.start
      if start >= spec.duration, knowsDuration {
        reading.refuse(
          "\(key).from",
          "found \(DurationText.format(start)), expected a time before the end at \(DurationText.format(spec.duration))"
        )
      }
      if let last, start <= last {
        reading.refuse(
          "\(key).from",
          "found \(DurationText.format(start)), expected a time after the phase before, which begins at "
            + DurationText.format(last))
      }
      last = start
    }
  }

  /// Whether the experiment has the site; reports an error if not.
  @discardableResult
  func requireSite(_ site: String, _ key: String) -> Bool {
    if spec.sites.contains(site) { return true }
    let near = ProblemPhrases.suggestion(for: site, among: spec.sites)
    reading.refuse(
      key, "found the site \(SpecNode.quote(site)), expected one of \(spec.sites.joined(separator: ", "))\(near)")
    return false
  }
}
