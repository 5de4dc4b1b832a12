import Raft
import RaftNetworkModel
import RaftTraces

/// Replays the switch's control commands over the captured packets, and collects statistics for each link.
struct LinkReplay {
  private let timeline: SwitchTimeline
  private var tails: JitterTails
  /// The last moment of the capture: packets in flight then do not count as lost.
  private let end: Int64
  private var lines: [SwitchTimeline.SitePair: LinkLine] = [:]
  private var links: [Pair: LinkStatistics] = [:]
  /// Packets that drew their own jitter, which is resampled to get the model's distribution.
  private var jittered: [Jittered] = []

  /// How many times jitter is resampled, with different draws each time.
  private static let plays = 16

  private struct Pair: Hashable, Comparable {
    var source: UInt16
    var target: UInt16
    var from: String
    var to: String

    static func < (left: Pair, right: Pair) -> Bool {
      (left.source, left.target, left.from, left.to) < (right.source, right.target, right.from, right.to)
    }
  }

  private struct Jittered {
    var pair: Pair
    var entry: Int64
    var travel: Int64
    var jitter: Jitter
    var isOrdered: Bool
  }

  /// A packet's expected outcome.
  private enum Fate {
    /// It is delivered, unless the link loses it at random.
    case passes
    /// It is dropped because the hosts are cut off from each other.
    case isCut
    /// Unknown, because the link changes at that moment.
    case isOpen
  }

  /// Creates an empty replay; `end` is the last timestamp of the capture.
  init(timeline: SwitchTimeline, tails: JitterTails, end: Int64) {
    self.timeline = timeline
    self.tails = tails
    self.end = end
  }

  /// Adds the next packet, in ingress order.
  mutating func add(_ transit: Transit) {
    guard let source = timeline.host(Int(transit.source), at: transit.entry),
      let target = timeline.host(Int(transit.target), at: transit.entry)
    else { return }
    let sites = SwitchTimeline.SitePair(from: source.site, to: target.site)
    guard let model = timeline.model(sites, at: transit.entry) else { return }
    let pair = Pair(source: transit.source, target: transit.target, from: source.name, to: target.name)
    let wasCutAtOnce = timeline.isCut(from: source, to: target, at: transit.entry) == true
    let line = LinkLine(origin: timeline.origin, jitterSeed: timeline.jitterSeed(of: sites))
    var passage = lines[sites, default: line].pass(
      transit, model, mayHaveVanished: model.loss > 0 || wasCutAtOnce)
    if model.ordering == .ordered, transit.exit != nil {
      links[pair, default: LinkStatistics()].keepOrder(transit, &passage)
    }
    let fate = fate(of: transit, passage, from: source, to: target)
    let isSettled = !timeline.isSettling(sites, at: transit.entry)
    links[pair, default: LinkStatistics()].recordEntered(transit, passage, model)
    switch (fate, transit.exit) {
    case (.isCut, .some): links[pair]?.leaks += 1
    case (.passes, .none) where isSettled && passage.isOverflow == false: links[pair]?.recordMissing(model)
    case (.passes, .some(let exit)) where isSettled:
      links[pair]?.recordDelivered(transit, exit: exit, passage, model)
      if timeline.hasJitter(sites), !transit.isAmbiguous {
        jittered.append(
          Jittered(
            pair: pair, entry: transit.entry, travel: passage.travel, jitter: passage.jitter,
            isOrdered: model.ordering == .ordered))
      }
    default: break
    }
  }

  private mutating func fate(
    of transit: Transit, _ passage: ModelledPassage, from source: SwitchHost, to target: SwitchHost
  ) -> Fate {
    guard let isCut = timeline.isCut(from: source, to: target, at: transit.entry) else { return .isOpen }
    if isCut { return .isCut }
    if let exit = transit.exit {
      // A packet that was in flight when the cut began is dropped when it is due.
      guard let isCut = timeline.isCut(from: source, to: target, at: exit) else { return .isOpen }
      return isCut ? .isCut : .passes
    }
    let latest = transit.entry + passage.travel + tails.longest(passage.jitter) + SwitchTimeline.settling
    let isOpen = latest > end || timeline.mayBeCut(from: source, to: target, between: transit.entry, and: latest)
    return isOpen ? .isOpen : .passes
  }

  /// The rows of all links.
  mutating func rows(_ judgement: LinkEvaluation) -> [LinkRow] {
    playJitter()
    return links.sorted { $0.key < $1.key }.map { judgement.row(from: $0.key.from, to: $0.key.to, $0.value) }
  }

  /// Over all links whose delays are known exactly: the number of packets whose delay error exceeds `bound`, and the total number.
  func strays(beyond bound: TimeSpan) -> (count: Int, packets: Int) {
    let steady = links.values.filter(\.played.isEmpty)
    return (
      steady.reduce(0) { $0 + $1.residuals.count { abs($0) > bound.nanoseconds } },
      steady.reduce(0) { $0 + $1.residuals.count }
    )
  }

  /// Resamples the jitter of all packets. There is no closed form for the expected value and variance of a delay
  /// quantile, because they depend on when packets arrived and which had to wait for others.
  private mutating func playJitter() {
    guard !jittered.isEmpty else { return }
    for play in 0..<Self.plays {
      var random = RandomSource(seed: UInt64(play), stream: 3)
      var lastDue: [Pair: Int64] = [:]
      var residuals: [Pair: [Int64]] = [:]
      for packet in jittered {
        var due = packet.entry + packet.travel + packet.jitter.sample(&random).nanoseconds
        if packet.isOrdered {
          due = max(due, lastDue[packet.pair] ?? .min)
          lastDue[packet.pair] = due
        }
        residuals[packet.pair, default: []].append(due - packet.entry - packet.travel)
      }
      for (pair, list) in residuals { links[pair]?.played.append(list) }
    }
  }
}

extension LinkStatistics {
  /// Records a packet that entered.
  fileprivate mutating func recordEntered(_ transit: Transit, _ passage: ModelledPassage, _ model: LinkModel) {
    packets += 1
    models[Configured(delay: model.delay, bandwidth: model.bandwidth), default: 0] += 1
    guard let exit = transit.exit else {
      lost += 1
      return
    }
    residences.append(exit - transit.entry)
    measuredBytes[exit / 1_000_000_000, default: 0] += Int(transit.bytes)
    modelledBytes[(transit.entry + passage.travel) / 1_000_000_000, default: 0] += Int(transit.bytes)
  }

  /// Delays a packet behind earlier ones that are due later, as happens after the link's delay changes.
  fileprivate mutating func keepOrder(_ transit: Transit, _ passage: inout ModelledPassage) {
    lastDue = max(lastDue, transit.entry + passage.travel)
    passage.travel = lastDue - transit.entry
  }

  /// Records a packet that was lost, on the link or elsewhere.
  fileprivate mutating func recordMissing(_ model: LinkModel) {
    judged += 1
    missing += 1
    expectedMissing += model.loss
  }

  /// Records a packet that was delivered as expected.
  fileprivate mutating func recordDelivered(
    _ transit: Transit, exit: Int64, _ passage: ModelledPassage, _ model: LinkModel
  ) {
    judged += 1
    expectedMissing += model.loss
    guard !transit.isAmbiguous else { return }
    residuals.append(exit - transit.entry - passage.travel)
    copiable += 1
    copies += Int(transit.copies)
    if model.ordering == .ordered {
      if exit < lastExit { overtakings += 1 }
      lastExit = max(lastExit, exit)
    } else {
      expectedCopies += model.duplication
    }
  }
}
