import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import RaftPolicies
import RaftWorkload

extension ExperimentSpec {
  /// The spec as YAML with every default filled in; it is read back as an equal spec and needs no other file.
  /// Traces are inlined, so use ``StoredSpec`` to store it.
  package var canonicalYAML: String { YAMLText.document(SpecKeys.section.write(self)) }

  /// The plan of the run in words, followed by the spec as it will run.
  package var effectiveDescription: String { effectiveDescription(yaml: canonicalYAML) }

  /// The plan of the run in words, followed by `yaml`.
  package func effectiveDescription(yaml: String) -> String {
    var lines = [
      "\(name): \(system.rawValue), \(world.rawValue) world, seed \(seed), \(DurationText.format(duration)) "
        + "(warm-up \(DurationText.format(warmup)))"
    ]
    lines += ["", "nodes"] + nodes.map { "  \($0.id)  \($0.name)  \(describe($0.origin))" }
    if let links = try? links.table(sites: sites) { lines += roundTrips(links) }
    lines += ["", "timeline"] + timeline.map { "  \($0)" }
    lines += ["", "spec", yaml]
    return lines.joined(separator: "\n")
  }

  private func describe(_ origin: NodePlan.Origin) -> String {
    switch origin {
    case .voter: "voter"
    case .learner: "learner"
    case .added(let fault): "added by faults[\(fault)]"
    }
  }

  /// The round-trip times between sites, and the minimum write latency with the leader at each site.
  private func roundTrips(_ links: LinkTable) -> [String] {
    var lines = ["", "round trips in ms, and the least time to commit with the leader at the row's site"]
    let voters = group.votingMembers.flatMap { entry in Array(repeating: siteID(of: entry.site), count: entry.count) }
      .compactMap { $0 }
    for (row, site) in sites.enumerated() {
      let from = SiteID(UInt16(row))
      func roundTrip(_ to: SiteID) -> TimeSpan { links[from, to].delay + links[to, from].delay }
      var line = "  \(site):"
      for column in sites.indices {
        line += " \(PlainNumberText.format(roundTrip(SiteID(UInt16(column))).milliseconds))"
      }
      if let own = voters.firstIndex(of: from), group.voters.contains(where: { $0.site == site && $0.count > 0 }) {
        var others = voters
        others.remove(at: own)
        let needed = group.commitQuorum.size(.commit, of: voters.count) - 1
        let least = needed == 0 ? .zero : others.map(roundTrip).sorted()[needed - 1]
        line += "; commit \(PlainNumberText.format(least.milliseconds))"
      }
      lines.append(line)
    }
    return lines
  }

  /// One line per event; a repeated fault is listed at its first injection.
  private var timeline: [String] {
    var events: [(at: TimeSpan, text: String)] = workload.enumerated().map { position, phase in
      (phase.load.start, "load: phase \(position + 1), \(phase.load.mix.name), \(describe(phase))")
    }
    for (role, counts) in [("secretaries", fleet.secretaries), ("observers", fleet.observers)] {
      let places = counts.filter { $0.count > 0 }.map { "\($0.count) at \($0.site)" }.joined(separator: ", ")
      if !places.isEmpty { events.append((spot.startUp.pending + spot.startUp.boot, "\(role) start: \(places)")) }
    }
    for timed in faults {
      let item = FaultKeys.text(timed)
      switch timed.timing {
      case .once(let moment): events.append((moment, "fault: \(item)"))
      case .every(_, let from, _): events.append((from, "faults: \(item)"))
      }
    }
    return events.enumerated().sorted { ($0.element.at, $0.offset) < ($1.element.at, $1.offset) }
      .map { "\(DurationText.format($0.element.at))  \($0.element.text)" }
  }

  private func describe(_ phase: WorkloadPhase) -> String {
    guard phase.ownArrivals.isEmpty else {
      return zip(phase.sites, phase.ownArrivals).map { describe($1, from: $0) }.joined(separator: "; ")
    }
    return describe(phase.load.arrival, from: phase.sites == sites ? "all sites" : phase.sites.joined(separator: ", "))
  }

  private func describe(_ arrival: Arrival, from places: String) -> String {
    switch arrival {
    case .closed(let clients, let think):
      "\(clients) clients at each of \(places), thinking \(DurationText.format(think))"
    case .poisson(let rate): "\(RateText.format(rate)) with exponential gaps from \(places)"
    case .constant(let rate): "\(RateText.format(rate)) with equal gaps from \(places)"
    case .trace(let points): "a rate that changes at \(points.count) times, from \(places)"
    }
  }
}

extension MachineModel {
  /// The machine as written under `resources` in a spec.
  package var specText: String {
    YAMLText.document(.mapping(ResourceKeys.codec().write(.init(model: self)).map { [("resources", $0)] } ?? []))
  }
}
