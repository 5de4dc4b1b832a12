import Raft
import RaftKeyValue
import RaftNetworkModel
import RaftWorkload

/// The keys of `workload`: a list of phases, each of which inherits omitted keys from the previous one.
enum WorkloadKeys {
  static let codec = Codec<[WorkloadPhase]>(
    type: "a list of mappings",
    children: { section.keys(defaults: PhaseDraft()).map { $0.nested(in: "[]") } },
    read: { node, key, reading in
      guard let items = node.items, !items.isEmpty else {
        let found = node.items == nil ? node.found : "an empty list"
        let culprit = node.entries?.last { ["rate", "trace", "clients"].contains($0.key) }
        reading.refuse(
          key, at: culprit?.value.place ?? node.place,
          "found \(found), expected a list of phases such as - {rate: 500/s}")
        return nil
      }
      var draft = PhaseDraft()
      var phases: [WorkloadPhase] = []
      for (position, item) in items.enumerated() {
        let key = "\(key)[\(position)]"
        reading.recordLocation(key, at: item.place)
        draft.prepare(for: item, isFirst: position == 0)
        guard section.read(item, key, into: &draft, reading) else { continue }
        guard var phase = draft.phase(item, key, reading) else { continue }
        phase.diurnal = draft.diurnal
        if draft.clients == nil { phase.unusedThink = draft.think }
        if draft.rate == nil { phase.unusedArrival = draft.arrival }
        phases.append(phase)
      }
      return phases.count == items.count ? phases : nil
    },
    write: { phases in .list(phases.map { section.write(PhaseDraft($0)) }) })

  private static var section: Section<PhaseDraft> {
    Section(fields: [
      Field(
        "from", Codec<TimeSpan>.duration.optional(), \.start, fallback: "`0s` in the first phase, required in others",
        "When the phase begins; it ends when the next one begins."),
      Field("sites", .sites, \.sites, "The sites whose clients are active."),
      Field(
        "mix", MixKeys.codec, \.mix,
        "The operation mix: a name, or a mapping from operation types to weights, such as `{read: 95, update: 5}`."),
      Field(
        "rate", Codec<Double>.rate.perSite().optional(), \.rate,
        fallback: "one of `rate`, `trace`, `clients` is required",
        "Open loop: the arrival rate of operations, independent of their completion; `0/s` pauses the load. Either a total, split "
          + "equally among the sites, or a rate per site, such as `{us-east-1: 100/s, eu-central-1: 50/s}`, in "
          + "which case only the listed sites are active. The total is at most 10,000,000/s, also in a `trace`."),
      Field(
        "arrival", .words(), \.arrival,
        "Open loop: `poisson` (exponential inter-arrival times) or `constant` (evenly spaced) at the `rate`."),
      Field(
        "diurnal", DiurnalLoad.codec.optional(), \.diurnal, fallback: "none",
        "Varies the `rate` along a sinusoid around that mean. A phase with its own load does not inherit it."),
      Field(
        "trace", RateTraceKeys.codec.perSite().optional(), \.trace, fallback: "none",
        "Open loop with Poisson arrivals at a time-varying rate: the path of a CSV file (`time_s,rate_per_s`) "
          + "relative to the spec, or a list of `[time since the phase's start, rate]`. Either a total, split "
          + "equally among the sites, or one trace per site."),
      Field(
        "scale", Codec<Double>.positiveNumber.optional(), \.scale, fallback: "`1`",
        "A multiplier for every rate in the `trace`."),
      Field(
        "clients", Codec<Int>.integer(1...SiteClients.maximumSessions).optional(), \.clients, fallback: "none",
        "Closed loop: the number of clients per site."),
      Field("think", .duration, \.think, "Closed loop: a client's think time between two operations."),
      Field(
        "think_jitter", .duration, \.thinkJitter,
        "Closed loop: the mean of an exponentially distributed time that is added to each `think`. Without it clients "
          + "can fall into lock-step."),
      Field("keys", KeysKeys.codec, \.keys, "The key space and its access distribution."),
      Field(
        "value", valueSize, \.value, "The value size: fixed, or `[min, max]` for a uniform distribution."),
      Field(
        "read", .words(), \.consistency,
        """
        Read consistency: `linearizable`, `bounded` (no staler than `group.bounded_age`), or `local` (whatever \
        the contacted server has applied).
        """),
    ])
  }

  private static let valueSize = Codec<ValueSize>(
    type: "size, or [size, size]", limit: size.limit,
    read: { node, key, reading in
      guard let items = node.items else {
        return size.read(node, key, reading).map { .constant($0) }
      }
      guard items.count == 2 else {
        reading.refuse(key, at: node.place, "found a list of \(items.count), expected a size or [least, most]")
        return nil
      }
      let least = size.read(items[0], "\(key)[0]", reading)
      let most = size.read(items[1], "\(key)[1]", reading)
      guard let least, let most else { return nil }
      guard least <= most else {
        reading.refuse(
          key, at: node.place, "found [\(items[0].found), \(items[1].found)], expected the smaller size first")
        return nil
      }
      return .uniform(least...most)
    },
    write: { value in
      switch value {
      case .constant(let size): .text(SizeText.format(size))
      case .uniform(let range):
        .list([.text(SizeText.format(range.lowerBound)), .text(SizeText.format(range.upperBound))])
      }
    })

  private static let size = Codec<Int>.positiveSize.limited("a size of", "at most 1MiB") { $0 <= 1 << 20 }
}

/// A phase as the spec gives it, before its keys are cross-checked.
struct PhaseDraft: Sendable {
  var start: TimeSpan?
  var sites: [String] = []
  var mix = OperationMix.ycsbB
  var rate: PerSite<Double>?
  var arrival = OpenArrival.poisson
  var trace: PerSite<[RatePoint]>?
  var scale: Double?
  var diurnal: DiurnalLoad?
  var clients: Int?
  var think = TimeSpan.zero
  var thinkJitter = TimeSpan.zero
  var keys = KeyChoice()
  var value = ValueSize.constant(128)
  var consistency = ReadConsistency.linearizable

  /// The distribution of an open loop's inter-arrival times.
  enum OpenArrival: String, CaseIterable, Sendable {
    case poisson, constant
  }

  init() {}

  /// Converts a phase back to a draft.
  init(_ phase: WorkloadPhase) {
    start = phase.load.start
    sites = phase.sites
    mix = phase.load.mix
    keys = KeyChoice(distribution: phase.load.keys, count: phase.load.keyCount)
    value = phase.load.value
    thinkJitter = phase.load.thinkJitter
    consistency = phase.load.consistency
    (think, arrival) = (phase.unusedThink, phase.unusedArrival)
    guard phase.ownArrivals.isEmpty else {
      var (rates, traces): ([PerSite<Double>.Entry], [PerSite<[RatePoint]>.Entry]) = ([], [])
      for (site, own) in zip(phase.sites, phase.ownArrivals) {
        switch own {
        case .closed: continue
        case .poisson(let rate): rates.append(.init(site: site, value: rate))
        case .constant(let rate):
          rates.append(.init(site: site, value: rate))
          arrival = .constant
        case .trace(let points): traces.append(.init(site: site, value: points))
        }
      }
      (rate, trace) = (rates.isEmpty ? nil : .bySite(rates), traces.isEmpty ? nil : .bySite(traces))
      return
    }
    switch phase.load.arrival {
    case .closed(let clients, let think): (self.clients, self.think) = (clients, think)
    case .poisson(let rate): self.rate = .everywhere(rate)
    case .constant(let rate): (self.rate, arrival) = (.everywhere(rate), .constant)
    case .trace(let points): trace = .everywhere(points)
    }
  }

  /// Clears the values that the next phase does not inherit: the start, and the load source if that phase sets its own.
  mutating func prepare(for node: SpecNode, isFirst: Bool) {
    start = isFirst ? .zero : nil
    let sources = ["rate", "trace", "clients"]
    if node.entries?.contains(where: { sources.contains($0.key) }) == true {
      (rate, trace, clients, diurnal) = (nil, nil, nil, nil)
    }
  }

  /// Whether `scale` and `think_jitter` fit the phase's source of load; reports it if not.
  private func checkModifiers(_ node: SpecNode, _ key: String, _ reading: SpecReading) -> Bool {
    func given(_ name: String) -> SpecNode? { node.entries?.first { $0.key == name }?.value }
    if let given = given("scale"), scale != nil, trace == nil {
      reading.refuse("\(key).scale", at: given.place, "found \(given.found) without a trace, expected it with trace")
      return false
    }
    if let given = given("think_jitter"), thinkJitter > .zero, clients == nil {
      reading.refuse(
        "\(key).think_jitter", at: given.place, "found \(given.found) in an open loop, expected it with clients")
      return false
    }
    if let scale, let trace, trace.values.joined().contains(where: { $0.rate * scale > RateTrace.largestNumber }) {
      reading.refuse(
        "\(key).scale", at: (given("scale") ?? node).place,
        "found \(PlainNumberText.format(scale)), expected a factor that keeps the trace's rates at or below 1e9/s")
      return false
    }
    return true
  }

  /// The phase, or nil after reporting conflicting keys.
  mutating func phase(_ node: SpecNode, _ key: String, _ reading: SpecReading) -> WorkloadPhase? {
    guard let start else {
      reading.refuse("\(key).from", at: node.place, "found nothing, expected the time at which the phase begins")
      return nil
    }
    let (gaps, factor) = (arrival, scale ?? 1)
    let rates: PerSite<Arrival>? = rate?.map { _, rate in
      gaps == .poisson ? Arrival.poisson(rate: rate) : Arrival.constant(rate: rate)
    }
    let traces: PerSite<Arrival>? = trace?.map { _, points in
      // Without scaling, the runs of a sweep share the array's storage.
      Arrival.trace(points: factor == 1 ? points : points.map { RatePoint(time: $0.time, rate: $0.rate * factor) })
    }
    let loops: PerSite<Arrival>? = clients.map { .everywhere(.closed(clients: $0, think: think)) }
    let arrivals = [rates, traces, loops].compactMap { $0 }
    guard arrivals.count == 1, let arrival = arrivals.first else {
      let found = arrivals.isEmpty ? "neither rate nor trace nor clients" : "more than one of rate, trace and clients"
      let culprit = node.entries?.last { ["rate", "trace", "clients"].contains($0.key) }
      reading.refuse(
        key, at: culprit?.value.place ?? node.place, "found \(found), expected one of them: rate: 500/s or clients: 10")
      return nil
    }
    guard checkModifiers(node, key, reading) else { return nil }
    var load = LoadPhase(
      start: start, mix: mix, arrival: .constant(rate: 0), keys: keys.distribution(for: mix),
      keyCount: keys.count, value: value, consistency: consistency)
    if clients != nil { load.thinkJitter = thinkJitter }
    switch arrival {
    case .everywhere(let arrival):
      load.arrival = arrival
      return WorkloadPhase(sites: sites, load: load)
    case .bySite(let entries):
      let named = entries.map(\.site)
      if !sites.isEmpty, let given = node.entries?.first(where: { $0.key == "sites" }), Set(sites) != Set(named) {
        reading.refuse(
          "\(key).sites", at: given.value.place,
          "found \(sites.joined(separator: ", ")) and rates of \(named.joined(separator: ", ")), expected a rate for "
            + "each of the sites and no other")
        return nil
      }
      sites = named
      return WorkloadPhase(arrivals: entries.map { ($0.site, $0.value) }, load: load)
    }
  }
}
