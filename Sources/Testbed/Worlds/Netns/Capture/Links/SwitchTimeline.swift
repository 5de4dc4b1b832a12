import Raft
import RaftBase
import RaftNetworkModel
import RaftTraces

/// The switch's configuration as a function of time: hosts, link models and cuts.
///
/// Times are nanoseconds since 1970, as in captures. A control command takes effect between ``earliness`` before its
/// recorded time and ``settling`` after it, by when the switch has certainly read it.
struct SwitchTimeline {
  /// How long a control command may take to come into effect on a busy machine.
  static let settling: Int64 = 100_000_000
  /// How long before its recorded time a control command may take effect: the sender may read the clock after sending.
  static let earliness: Int64 = 50_000_000

  /// The run's start time.
  let origin: Int64
  /// The seed of the links; by default that of `eraft wan`.
  private var seed: UInt64 = 1
  /// The hosts by number; a number may be reused.
  private var hosts: [Int: StepFunction<SwitchHost>] = [:]
  private var links: [SitePair: StepFunction<LinkModel>] = [:]
  private var cuts: [EndpointPair: StepFunction<Bool>] = [:]
  private var jittered: Set<SitePair> = []

  /// Two sites, in the direction of a link.
  struct SitePair: Hashable {
    var from: SiteID
    var to: SiteID
  }

  private struct EndpointPair: Hashable {
    var from: EndpointID
    var to: EndpointID
  }

  /// Reads a run's control commands.
  init(run: String) throws(CaptureError) {
    let rows: [SwitchRow]
    do throws(TraceError) {
      rows = try CSVReader<SwitchRow>.readAll(path: "\(run)/\(TraceFile.switch.name)").rows
    } catch { throw .traces(error) }
    try self.init(rows)
  }

  /// Builds the timeline from recorded control commands.
  init(_ rows: [SwitchRow]) throws(CaptureError) {
    var orders: [(at: Int64, order: SwitchCommand)] = []
    var origin: Int64?
    for (number, row) in rows.enumerated() {
      // The header is the first line.
      guard let order = SwitchCommand(line: row.order) else {
        throw .unknownSwitchCommand(line: number + 2, order: row.order)
      }
      if case .origin(let moment) = order { origin = moment }
      orders.append((row.at.nanoseconds, order))
    }
    guard let origin else { throw .noOrigin }
    self.origin = origin
    var latest = Int64.min
    for (at, order) in orders {
      // Commands apply in the recorded order, even if their timestamps disagree.
      latest = max(latest, origin &+ at)
      follow(order, at: latest)
    }
  }

  private mutating func follow(_ order: SwitchCommand, at time: Int64) {
    switch order {
    case .host(let host): hosts[host.number, default: StepFunction()].append(host, at: time)
    case .link(let from, let to, let model):
      let pair = SitePair(from: from, to: to)
      links[pair, default: StepFunction()].append(model, at: time)
      let routes = model.routes?.classes ?? []
      let jitters = [model.jitter] + routes.compactMap(\.jitter)
      if model.jitterHold == .zero, jitters.contains(where: { $0 != Jitter.none }) { jittered.insert(pair) }
    case .cut(let from, let to): cuts[EndpointPair(from: from, to: to), default: StepFunction()].append(true, at: time)
    case .join(let from, let to):
      cuts[EndpointPair(from: from, to: to), default: StepFunction()].append(false, at: time)
    case .seed(let seed): self.seed = seed
    case .origin, .go, .count: break
    }
  }

  /// Converts a capture timestamp to the run's time.
  func instant(of time: Int64) -> Instant { Instant(nanoseconds: time - origin) }

  /// The host with a number at a moment.
  func host(_ number: Int, at time: Int64) -> SwitchHost? { hosts[number]?.value(at: time) }

  /// The name of the host that has an address at a moment.
  func name(of address: UInt32, at time: Int64) -> String {
    guard let number = HostAddress.number(of: address) else { return "unknown" }
    return host(number, at: time)?.name ?? "host \(number)"
  }

  /// The link between two hosts' sites at a moment; nil when there was none.
  ///
  /// A link within a site has no delay unless one was set.
  func model(_ pair: SitePair, at time: Int64) -> LinkModel? {
    links[pair]?.value(at: time) ?? (pair.from == pair.to ? LinkModel(delay: .zero) : nil)
  }

  /// Whether the link changed so shortly before `time` that its previous model may still have applied. A delay that follows the
  /// run's clock is unknown until the switch has read the origin.
  func isSettling(_ pair: SitePair, at time: Int64) -> Bool {
    if time < origin + Self.settling, let model = model(pair, at: time),
      model.trace != nil || model.jitterHold != .zero && (model.jitter != .none || model.routes != nil)
    {
      return true
    }
    return links[pair]?.changes(after: time - Self.settling, to: time + Self.earliness) ?? false
  }

  func jitterSeed(of pair: SitePair) -> UInt64 { JitterProcess.seed(seed, from: pair.from, to: pair.to) }

  /// Whether two hosts were cut off from each other at a moment; nil while that changes.
  func isCut(from source: SwitchHost, to target: SwitchHost, at time: Int64) -> Bool? {
    guard let steps = cuts[EndpointPair(from: source.endpoint, to: target.endpoint)] else { return false }
    if steps.changes(after: time - Self.settling, to: time + Self.earliness) { return nil }
    return steps.value(at: time) ?? false
  }

  /// Whether two hosts may have been cut off from each other at any time from `start` to `end`.
  func mayBeCut(from source: SwitchHost, to target: SwitchHost, between start: Int64, and end: Int64) -> Bool {
    guard let steps = cuts[EndpointPair(from: source.endpoint, to: target.endpoint)] else { return false }
    return steps.values(from: start - Self.settling, to: end + Self.earliness).contains(true)
  }

  /// Whether packets between two sites draw their own jitter at any time, which a capture cannot reproduce.
  func hasJitter(_ pair: SitePair) -> Bool { jittered.contains(pair) }

  /// All models that links had.
  var models: [LinkModel] { links.values.flatMap(\.all) }
}
