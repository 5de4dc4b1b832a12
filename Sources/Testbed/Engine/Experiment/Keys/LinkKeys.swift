import Raft
import RaftNetworkModel

/// The keys of `links`.
enum LinkKeys {
  static var section: Section<LinkPlan> {
    Section(fields: [
      Field(
        "matrix", MatrixKeys.codec, \.matrix,
        "The round-trip times: a built-in matrix, the path of a CSV file (`from,to,rtt_ms`) relative to the "
          + "spec, or a mapping `{from: {to: duration}}`. A pair given in one direction applies to both."),
      Field(
        "jitter", JitterKeys.plan, \.jitter,
        "The distribution of a random delay that is added to the one-way delay between two sites. `measured` is "
          + "[that of each pair in a built-in matrix](../results/model.md#jitter), around its mean; with another matrix it is none."
      ),
      Field(
        "jitter_hold", hold.optional("auto"), \.jitterHold,
        "How long one draw of a link's jitter applies to all its messages. `auto` is 20 times the jitter's p99, and at "
          + "least 100ms. With `0s`, each message draws its own."),
      Field(
        "bandwidth", Codec<Bandwidth>.bandwidth.optional("unlimited"), \.bandwidth,
        "The capacity from one site to another, in each direction, shared by all senders."),
      Field(
        "loss", .probability, \.loss,
        "The probability that a message is lost or, on ordered links, that a segment is retransmitted."),
      Field(
        "duplication", .probability, \.duplication, "The probability that a message arrives twice (unordered links)."),
      Field(
        "ordering", .words(), \.ordering,
        "`ordered` models one TCP connection per pair of nodes; `unordered` models datagrams."),
      Field(
        "congestion", .words(), \.congestion,
        "The TCP congestion control of each connection on ordered links; `none` has no congestion window."),
      Field(
        "queue_limit", Codec<Int>.positiveSize.optional("auto"), \.queueLimit,
        "The maximum number of bytes queued for a link. `auto` is 250 ms of its bandwidth, from 16 KiB to 16 MiB, and 16 MiB on "
          + "unordered links."),
      Field(
        "routes", RouteKeys.codec, \.routes,
        "The routes that each link switches between over time, starting with the first: `none`, `cloud` (four "
          + "assumed routes, from 5 % faster to 20 % slower than the matrix), or a list."),
      Field(
        "overrides", patch.list("a list of mappings", of: "mappings with from and to", allowsEmpty: true),
        \.overrides, "Settings for individual pairs of sites, per direction. Later items override earlier ones."),
    ])
  }

  static let codec = Codec<LinkPlan>.section({ section }, initial: { LinkPlan() })

  /// The links of a node file. A node's link shaper has no congestion window.
  static let nodeFileCodec = Codec<LinkPlan>.section(
    { Section(fields: section.fields.filter { $0.name != "congestion" }) },
    initial: { LinkPlan() })

  private static let hold = Codec<TimeSpan>.duration.limited("a duration of", "at most 1d") { $0 <= .seconds(86_400) }

  /// A change of links: in `overrides`, or as a fault.
  static let patch = Codec<LinkPatch>.draft(
    { patchSection }, initial: { LinkPatch() },
    finish: { patch, node, key, reading in
      var unchanged = LinkPatch()
      (unchanged.from, unchanged.to, unchanged.bothWays) = (patch.from, patch.to, patch.bothWays)
      if patch.delay != nil, patch.delayFactor != nil {
        reading.refuse("\(key).delay_factor", "found it together with delay, expected one of the two")
        return nil
      }
      if patch.trace != nil, patch.delay != nil || patch.from.isEmpty || patch.to.isEmpty {
        let found = patch.delay != nil ? "together with delay" : "without from or to"
        reading.refuse(
          "\(key).round_trips", "found it \(found), expected it in links.overrides, with from and to, in place of delay"
        )
        return nil
      }
      var others = patch
      (others.trace, others.delayFactor) = (nil, nil)
      if patch.trace != nil, !patch.bothWays, others != unchanged {
        reading.refuse(
          "\(key).round_trips",
          "found it with other properties, expected both_ways: true or an item of its own: it applies in both directions"
        )
        return nil
      }
      guard patch != unchanged else {
        reading.refuse(key, at: node.place, "found no property of the links, expected one such as delay: 80ms")
        return nil
      }
      return patch
    },
    start: { $0 })

  private static var patchSection: Section<LinkPatch> {
    Section(fields: [
      Field("from", .sites, \.from, "The source sites."),
      Field("to", .sites, \.to, "The destination sites."),
      Field("both_ways", .flag, \.bothWays, "Whether the change also applies in the reverse direction."),
      Field(
        "delay", Codec<TimeSpan>.duration.optional(), \.delay, fallback: "unchanged", "The one-way delay."),
      Field(
        "delay_factor", factor.optional(), \.delayFactor, fallback: "unchanged",
        "A multiplier for the configured delay. Cannot be combined with `delay`."),
      Field(
        "round_trips", RoundTripKeys.codec.optional(), \.trace, fallback: "none",
        "[Recorded round trips](../guides/recorded-traces.md#round-trips) to replay in both directions, in place of the "
          + "matrix, the jitter and the routes. Not in a fault."),
      Field("jitter", JitterKeys.codec.optional(), \.jitter, fallback: "unchanged", "The jitter."),
      Field(
        "loss", Codec<Double>.probability.optional(), \.loss, fallback: "unchanged", "The probability of loss."),
      Field(
        "duplication", Codec<Double>.probability.optional(), \.duplication, fallback: "unchanged",
        "The probability of duplication."),
      Field(
        "bandwidth", capacity.optional(), \.bandwidth, fallback: "unchanged", "The capacity."),
      Field(
        "queue_limit", Codec<Int>.positiveSize.optional(), \.queueLimit, fallback: "unchanged",
        "The maximum number of queued bytes."),
      Field(
        "ordering", Codec<Ordering>.words().optional(), \.ordering, fallback: "unchanged",
        "Whether delivery is in order."),
    ])
  }

  private static let factor = Codec<Double>.scalar(
    "number", expected: PlainNumberText.expected, parse: PlainNumberText.parse, format: PlainNumberText.format
  ).limited("a factor", "from 0 to 1000") { (0...1_000).contains($0) }

  private static let capacity = Codec<Bandwidth>.bandwidth.optional("unlimited").map(
    { $0.map(LinkPatch.Capacity.limited) ?? .unlimited },
    back: { capacity -> Bandwidth?? in
      switch capacity {
      case .unlimited: .some(nil)
      case .limited(let bandwidth): bandwidth
      }
    })
}
