import Raft
import RaftBase
import RaftNetworkModel

/// The network links between the sites of an experiment.
package struct LinkPlan: Hashable, Sendable {
  /// Where the round-trip times come from.
  package var matrix = MatrixSource.builtIn("aws-2020-06")
  /// The random delay of every link between sites.
  package var jitter = JitterPlan.measured
  /// How long a draw of any link's jitter holds; nil for automatic.
  package var jitterHold: TimeSpan?
  /// The capacity of every link in each direction; nil means unlimited.
  package var bandwidth: Bandwidth?
  /// The probability that a message or segment is lost.
  package var loss = 0.0
  /// The probability that a message arrives twice.
  package var duplication = 0.0
  /// Whether links preserve order.
  package var ordering = Ordering.ordered
  /// The congestion control of connections on ordered links.
  package var congestion = CongestionControl.cubic
  /// The maximum number of bytes queued on a link.
  package var queueLimit: Int?
  /// Whether that differs from what a link without a bandwidth has anyway.
  package var hasOwnQueueLimit: Bool { queueLimit != nil && queueLimit != LinkModel.deepestQueue }
  /// The routes that every link switches between over time; nil means constant delays.
  package var routes: RouteClasses?
  /// Overrides for particular pairs of sites; later ones take precedence.
  package var overrides: [LinkPatch] = []

  /// The documented defaults.
  package init() {}
}

/// Where the jitter between sites comes from.
package enum JitterPlan: Hashable, Sendable {
  /// That of each pair in a built-in matrix; none with another matrix.
  case measured
  case given(Jitter)
}

/// Where round-trip times come from.
package enum MatrixSource: Hashable, Sendable {
  /// A built-in matrix.
  case builtIn(String)
  /// Custom round-trip times, from a CSV file or inline in the spec.
  case figures([PairDelay])
}

/// The round-trip time from one site to another; the one-way delay is half of it. It also applies to the reverse
/// direction, unless that is given separately.
package struct PairDelay: Hashable, Sendable {
  /// The source site.
  package var from: String
  /// The destination site; equal to `from` for the time between two nodes of one site.
  package var to: String
  package var roundTrip: TimeSpan

  package init(from: String, to: String, roundTrip: TimeSpan) {
    self.from = from
    self.to = to
    self.roundTrip = roundTrip
  }
}

/// A change to some properties of the links from some sites to others; nil properties are left unchanged.
package struct LinkPatch: Hashable, Sendable {
  /// The sites that send; empty means all.
  package var from: [String] = []
  /// The sites that receive; empty means all.
  package var to: [String] = []
  /// Whether the reverse links change too.
  package var bothWays = false
  /// The new one-way delay.
  package var delay: TimeSpan?
  /// A multiplier for the configured delay.
  package var delayFactor: Double?
  /// Round trips to replay, in place of the delay, the jitter and the routes.
  package var trace: RoundTripTrace?
  /// The new jitter.
  package var jitter: Jitter?
  /// The new probability of loss.
  package var loss: Double?
  /// The new probability of duplication.
  package var duplication: Double?
  /// The new capacity.
  package var bandwidth: Capacity?
  /// The new queue limit in bytes.
  package var queueLimit: Int?
  /// The new ordering.
  package var ordering: Ordering?

  /// Changes nothing.
  package init() {}

  /// A bandwidth that may be unlimited.
  package enum Capacity: Hashable, Sendable {
    case unlimited
    case limited(Bandwidth)
  }

  /// Whether the patch applies to the link from one site to another.
  ///
  /// `all` means all other sites: the links within a site change only when both lists name it.
  package func concerns(from source: String, to destination: String) -> Bool {
    func matches(_ sender: String, _ receiver: String) -> Bool {
      if sender == receiver { return from.contains(sender) && to.contains(receiver) }
      return (from.isEmpty || from.contains(sender)) && (to.isEmpty || to.contains(receiver))
    }
    return matches(source, destination) || ((bothWays || trace != nil) && matches(destination, source))
  }

  /// Changes a link.
  package func apply(to link: inout LinkModel) {
    if let trace { (link.trace, link.delay, link.jitter, link.routes) = (trace, trace.meanDelay, .none, nil) }
    if let delay { (link.delay, link.jitter, link.trace) = (delay, link.jitter.withDelay(times: 0), nil) }
    if let delayFactor {
      link.jitter = link.jitter.withDelay(times: delayFactor)
      link.delay = TimeSpan(nanoseconds: Int64((Double(link.delay.nanoseconds) * delayFactor).rounded()))
    }
    if let jitter { link.jitter = jitter }
    if let loss { link.loss = loss }
    if let duplication { link.duplication = duplication }
    if let queueLimit { link.queueLimit = queueLimit }
    if let ordering { link.ordering = ordering }
    switch bandwidth {
    case nil: break
    case .unlimited: link.bandwidth = nil
    case .limited(let bandwidth): link.bandwidth = bandwidth
    }
  }

  /// What it does to each link.
  package var effects: [LinkEffect] {
    var effects: [LinkEffect] = []
    if let delay { effects.append(.setDelay(delay)) }
    if let delayFactor { effects.append(.scaleDelay(delayFactor)) }
    if let jitter { effects.append(.setJitter(jitter)) }
    if let loss { effects.append(.setLoss(loss)) }
    if let duplication { effects.append(.setDuplication(duplication)) }
    if let queueLimit { effects.append(.setQueueLimit(queueLimit)) }
    if let ordering { effects.append(.setOrdering(ordering)) }
    switch bandwidth {
    case nil: break
    case .unlimited: effects.append(.setBandwidth(nil))
    case .limited(let bandwidth): effects.append(.setBandwidth(bandwidth))
    }
    return effects
  }

  /// The patch as changes to a network whose sites have the given names, in site ID order.
  package func changes(sites: [String]) -> [LinkChange] {
    selections(sites: sites).flatMap { selection in effects.map { LinkChange(selection, $0) } }
  }

  /// The links that the patch applies to, in as few selections as the sites require.
  package func selections(sites: [String]) -> [LinkSelection] {
    if from.isEmpty, to.isEmpty { return [.betweenSites] }
    return sites.enumerated().compactMap { number, source in
      let receivers = sites.indices.filter { concerns(from: source, to: sites[$0]) }.map { SiteID(UInt16($0)) }
      return receivers.isEmpty ? nil : .from([SiteID(UInt16(number))], to: receivers)
    }
  }
}

extension LinkPlan {
  /// The links between sites of the given names, numbered in their order.
  ///
  /// Throws ``LatencyError`` when the matrix has no entry for a pair.
  package func table(sites: [String]) throws(LatencyError) -> LinkTable {
    var between = LinkModel(delay: .zero)
    (between.jitterHold, between.bandwidth, between.loss) = (jitterHold, bandwidth, loss)
    (between.duplication, between.ordering, between.queueLimit) = (duplication, ordering, queueLimit)
    between.routes = routes
    var within = LinkModel(delay: .zero)
    (within.jitterHold, within.ordering, within.queueLimit) = (jitterHold, ordering, queueLimit)
    var table = LinkTable(try matrix.delays(sites: sites), between: between, within: within)
    for (row, source) in sites.enumerated() {
      for (column, destination) in sites.enumerated() {
        let (from, to) = (SiteID(UInt16(row)), SiteID(UInt16(column)))
        if row != column { table[from, to].jitter = jitter(between: source, and: destination) }
        for patch in overrides where patch.concerns(from: source, to: destination) {
          patch.apply(to: &table[from, to])
        }
      }
    }
    return table
  }

  /// The same links, with their recorded round trips cut to a part of the run.
  package func part(from start: TimeSpan, length: TimeSpan) -> LinkPlan {
    var plan = self
    for index in overrides.indices {
      plan.overrides[index].trace = overrides[index].trace?.part(from: start, length: length)
    }
    return plan
  }

  private func jitter(between one: String, and other: String) -> Jitter {
    switch (jitter, matrix) {
    case (.given(let jitter), _): jitter
    case (.measured, .builtIn(let name)): MeasuredJitter.between(one, and: other, in: name)
    case (.measured, .figures): .none
    }
  }
}

extension MatrixSource {
  /// The one-way delays between sites of the given names, numbered in their order.
  ///
  /// Throws ``LatencyError`` when a site or a pair is missing.
  package func delays(sites: [String]) throws(LatencyError) -> LatencyMatrix {
    switch self {
    case .builtIn(let name): return try LatencyTable.named(name).matrix(of: sites)
    case .figures(let pairs):
      let known = Set(pairs.flatMap { [$0.from, $0.to] })
      if let site = sites.first(where: { !known.contains($0) }), sites.count > 1 {
        let valid = known.sorted()
        throw .unknownSite(
          site, table: "of the spec", nearest: NearestName.of(site, among: valid), valid: valid, elsewhere: [])
      }
      let roundTrips = Dictionary(pairs.map { ([$0.from, $0.to], $0.roundTrip) }) { first, _ in first }
      var delays: [TimeSpan] = []
      for from in sites {
        for to in sites {
          if let roundTrip = roundTrips[[from, to]] ?? roundTrips[[to, from]] {
            delays.append(roundTrip / 2)
          } else if from == to {
            delays.append(LatencyTable.defaultWithinSite / 2)
          } else {
            throw .missingPair(from: from, to: to, table: "of the spec")
          }
        }
      }
      return try LatencyMatrix(sites: sites, delays: delays)
    }
  }
}
