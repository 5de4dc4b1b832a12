import Raft
import RaftBase
import RaftPolicies

/// The keys of `policy` and `sampling`.
enum PolicyKeys {
  static let codec = Codec<PolicyPlan>.draft(
    { section }, initial: { Draft() }, finish: { draft, node, key, reading in draft.plan(node, key, reading) },
    start: Draft.init)

  private static let names = builtInPolicyNames + ["external"]
  /// The keys that describe the experiment, and so hold for any policy.
  private static let common = [
    "name", "epoch", "instances_per_site", "instances", "groups", "record", "from", "wait_for_stopped",
  ]

  /// Removes the keys that a spec has for another policy than `name`.
  static func removeSettings(from root: inout SpecNode, unlessFor name: String) {
    guard var sections = root.entries, let index = sections.firstIndex(where: { $0.key == "policy" }),
      let keys = sections[index].value.entries,
      keys.contains(where: { $0.key == "command" || $0.key == "name" && $0.value.text != name })
    else { return }
    sections[index].value.content = .mapping(keys.filter { common.contains($0.key) })
    root.content = .mapping(sections)
  }

  private static var section: Section<Draft> {
    Section(fields: [
      Field(
        "name", name, \.name,
        "The policy; `eraft list policies` describes each one. With `none`, lost nodes are not replaced."),
      Field(
        "epoch", .positiveDuration, \.epoch, fallback: "`1min`",
        "The length of an epoch. The policy decides at the end of each one."),
      Field(
        "from", Codec<TimeSpan>.positiveDuration.optional(), \.from, fallback: "the start of the run",
        "The policy is first asked at the end of an epoch from this time on, and is then told of the earlier events."),
      Field(
        "instances_per_site", Codec<Int>.integer(1...10_000).optional(), \.instancesPerSite,
        fallback: "`32`, or twice the spec's nodes at its largest site", "The maximum number of instances per site."),
      Field(
        "instances", Codec<Int>.integer(1...100_000).optional(), \.instances,
        fallback: "`64`, or twice the spec's nodes", "The maximum total number of instances."),
      Field("groups", .integer(1...64), \.groups, "The maximum number of groups, for `system: multi-raft`."),
      Field(
        "high", Codec<Double>.probability.optional(), \.high, fallback: "`0.7`; for `reactive`, `multi-raft`",
        "The utilisation (share of capacity) above which the policy scales out."),
      Field(
        "low", Codec<Double>.probability.optional(), \.low, fallback: "`0.3`; for `reactive`, `multi-raft`",
        "The utilisation (share of capacity) below which the policy scales in."),
      Field(
        "patience", Codec<Int>.integer(1...1_000).optional(), \.patience, fallback: "`3`",
        "The number of consecutive epochs to wait before scaling in or transferring leadership."),
      Field(
        "followers_per_secretary", Codec<Int>.integer(1...1_000).optional(), \.followersPerSecretary,
        fallback: "`8`; for `reactive`", "The number of followers per secretary."),
      Field(
        "target", Codec<Double>.probability.optional(), \.target, fallback: "`0.7`; for planning policies",
        "The utilisation (share of capacity) that servers and the leader should not exceed."),
      Field(
        "reads_per_server", Codec<Double>.positiveRate.optional(), \.readsPerServer,
        fallback: "`10000/s`; for planning policies",
        "The assumed read throughput of a saturated server, until it has been measured."),
      Field(
        "horizon", horizon.optional(), \.horizon, fallback: "`1`; for `peek`",
        "How many epochs of prices and load are known in advance."),
      Field(
        "season", Codec<Int>.integer(2...10_000).optional(), \.season, fallback: "`24`; for `predictive`",
        "The length of the load's seasonal cycle, in epochs."),
      Field(
        "margin", Codec<Double>.positiveNumber.optional(), \.margin, fallback: "`1.5`; for `follow-load`",
        "Leadership moves to a site only if it has this many times the writes of the leader's site."),
      Field(
        "command", Codec<String>.word.list("a list of words", of: "words").optional(), \.command,
        fallback: "required by `external`",
        "The command and its arguments. A file is looked up in the working directory, then in the spec's directory."),
      Field(
        "timeout", Codec<TimeSpan>.positiveDuration.optional(), \.timeout, fallback: "`5s`; for `external`",
        "The wall-clock time limit for the command's decision on one epoch."),
      Field(
        "on_failure", Codec<PolicyPlan.FailureHandling>.words().optional(), \.onFailure,
        fallback: "`continue`; for `external`",
        "A run fails if the command exits, or a reply is late or invalid. With `stop`, it also ends there."),
      Field(
        "wake", PolicyCodecs.wakeUps, \.wakeUps, fallback: "those that the command asks for; for `external`",
        "The events for which the command may also be asked between epochs."),
      Field(
        "params", PolicyCodecs.parameters, \.parameters,
        "Named parameters: any for `external`, and [their own](policies.md#baselines) for the baselines."),
      Field(
        "fallback", Codec<Bool>.flag.optional(), \.fallsBack, fallback: "`true`; for `static` and `external`, `false`",
        "Whether on-demand instances stand in while a spot pool is empty. For voters under `policy.voters`, they always do."
      ),
      Field(
        "voters", Codec<VoterMarket>.words().optional(), \.voters,
        fallback: "none; for `reactive`, planning policies, `external`",
        "Also replace lost voters, and keep them in this market."),
      Field(
        "learners", Codec<Purchase>.words().optional(), \.learners,
        fallback: "`group.market`; for `reactive`, `budget`, `peek`, `predictive`",
        "The market in which the policy buys learners, with `system: raft`."),
      Field(
        "wait_for_stopped", Codec<TimeSpan>.duration.optional(), \.waitForStopped,
        fallback: "`5min`; a command decides itself",
        "[Stopped members](spot-markets.md#instances-that-stop) are started again, and are replaced only after this long. With `0s`, "
          + "they are replaced from their notice on."),
      Field(
        "record", Codec<Bool>.flag.optional(), \.isRecorded, fallback: "`true` for `external`",
        "Whether observations and replies are written to the run directory."),
    ])
  }

  /// A built-in policy, or one registered by the program that reads the spec.
  private static let name = Codec<String>(
    type: names.map { "`\($0)`" }.joined(separator: ", "),
    read: { node, key, reading in
      let names = names + reading.policies
      if let name = node.text, names.contains(name) { return name }
      reading.refuse(key, at: node.place, ProblemPhrases.notOneOf(names, found: node))
      return nil
    }, write: { .text($0) })

  private static let horizonEpochs = Codec<Int>.integer(0...1_000_000)
  private static let horizon = Codec<Lookahead>(
    type: "whole number, or `all`", limit: horizonEpochs.limit,
    read: { node, key, reading in
      if node.text == "all" { return .all }
      return horizonEpochs.read(node, key, reading).map { .epochs($0) }
    },
    write: { lookahead in
      switch lookahead {
      case .all: .text("all")
      case .epochs(let count): .text("\(count)")
      }
    })

  private struct Draft: Sendable {
    var name = "none"
    var epoch = PolicyPlan().epoch
    var instancesPerSite = PolicyPlan().instancesPerSite
    var instances = PolicyPlan().instances
    var groups = PolicyPlan().groups
    var high: Double?
    var low: Double?
    var patience: Int?
    var followersPerSecretary: Int?
    var target: Double?
    var readsPerServer: Double?
    var horizon: Lookahead?
    var season: Int?
    var margin: Double?
    var command: [String]?
    var timeout: TimeSpan?
    var onFailure: PolicyPlan.FailureHandling?
    var wakeUps: Set<PolicyEvent.Kind>?
    var parameters: [JSONValue.Member] = []
    var fallsBack: Bool?
    var voters: VoterMarket?
    var learners: Purchase?
    var isRecorded: Bool?
    var from: TimeSpan?
    var waitForStopped: TimeSpan?

    init() {}

    init(_ plan: PolicyPlan) {
      name = plan.choice.name
      (epoch, waitForStopped, onFailure) = (plan.epoch, plan.waitForStopped, plan.onFailure)
      instancesPerSite = plan.instancesPerSite
      instances = plan.instances
      groups = plan.groups
      (wakeUps, parameters, isRecorded, from) = (plan.wakeUps, plan.parameters, plan.isRecorded, plan.from)
      (fallsBack, voters, learners) = (plan.fallsBack, plan.voters, plan.learners)
      switch plan.choice {
      case .none, .shipped(.fixed), .shipped(.tunable), .registered: break
      case .shipped(.reactive(let it)):
        (high, low, patience, followersPerSecretary) = (it.high, it.low, it.patience, it.followersPerSecretary)
      case .shipped(.budget(let it)): setSizing(it.sizing)
      case .shipped(.peek(let it)):
        setSizing(it.sizing)
        horizon = it.lookahead
      case .shipped(.predictive(let it)):
        setSizing(it.sizing)
        season = it.forecast.season
      case .shipped(.spotDiversified(let it)):
        (target, readsPerServer, patience) = (it.target, it.readsPerServer, it.patience)
      case .shipped(.followLoad(let it)): (margin, patience) = (it.margin, it.patience)
      case .shipped(.multiRaft(let it)): (high, low, patience) = (it.high, it.low, it.patience)
      case .external(let command, let timeout, let lookahead):
        (self.command, self.timeout, horizon) = (bundled == nil ? command : nil, timeout, lookahead)
      }
    }

    private var bundled: BundledCommand? { BundledCommand(rawValue: name) }

    private mutating func setSizing(_ sizing: FleetSizing) {
      (target, readsPerServer, patience) = (sizing.target, sizing.readsPerServer, sizing.patience)
    }

    /// The keys that a policy accepts in addition to the common ones.
    private var taken: [String] {
      switch name {
      case "reactive": ["high", "low", "patience", "followers_per_secretary", "fallback", "voters", "learners"]
      case "static": ["fallback"]
      case "multi-raft": ["high", "low", "patience"]
      case "spot-diversified": ["target", "reads_per_server", "patience", "fallback", "voters"]
      case "budget": ["target", "reads_per_server", "patience", "fallback", "voters", "learners"]
      case "peek": ["target", "reads_per_server", "patience", "horizon", "fallback", "voters", "learners"]
      case "predictive": ["target", "reads_per_server", "patience", "season", "fallback", "voters", "learners"]
      case "follow-load": ["margin", "patience"]
      case "external": ["command", "timeout", "on_failure", "horizon", "wake", "params", "fallback", "voters"]
      case _ where bundled != nil: ["timeout", "on_failure", "horizon", "wake", "params", "fallback", "voters"]
      default: TunablePolicy(rawValue: name) == nil ? [] : ["params"]
      }
    }

    func plan(_ node: SpecNode, _ key: String, _ reading: SpecReading) -> PolicyPlan? {
      for given in (node.entries ?? []).map(\.key) where !common.contains(given) && !taken.contains(given) {
        let expected = (name == "static" || taken.isEmpty ? common + taken : taken).joined(separator: ", ")
        reading.refuse("\(key).\(given)", "found a key that \(name) does not take, expected one of \(expected)")
        return nil
      }
      if name == "external", command == nil {
        reading.refuse("\(key).command", at: node.place, "found nothing, expected a command such as [python3, p.py]")
        return nil
      }
      if let policy = TunablePolicy(rawValue: name),
        !PolicyCodecs.validate(parameters, for: policy, "\(key).params", reading)
      {
        return nil
      }
      var plan = PolicyPlan()
      (plan.wakeUps, plan.parameters, plan.isRecorded, plan.from) = (wakeUps, parameters, isRecorded, from)
      (plan.fallsBack, plan.voters, plan.learners) = (fallsBack, voters, learners)
      if bundled != nil { plan.wakeUps = wakeUps ?? Set(PolicyEvent.Kind.allCases) }
      (plan.epoch, plan.waitForStopped, plan.onFailure) = (epoch, waitForStopped, onFailure)
      plan.instancesPerSite = instancesPerSite
      plan.instances = instances
      plan.groups = groups
      plan.choice = choice(inSpec: reading.source)
      return plan
    }

    private var sizing: FleetSizing {
      let usual = FleetSizing()
      return FleetSizing(
        target: target ?? usual.target, readsPerServer: readsPerServer ?? usual.readsPerServer,
        patience: patience ?? usual.patience)
    }

    private func choice(inSpec path: String) -> PolicyChoice {
      if let bundled {
        return .external(command: bundled.command, timeout: timeout ?? .seconds(60), lookahead: horizon ?? .epochs(0))
      }
      switch name {
      case "static": return .shipped(.fixed(.init()))
      case "reactive":
        return .shipped(
          .reactive(
            .init(
              high: high ?? 0.7, low: low ?? 0.3, patience: patience ?? 3,
              followersPerSecretary: followersPerSecretary ?? 8)))
      case "budget": return .shipped(.budget(.init(sizing: sizing)))
      case "peek": return .shipped(.peek(.init(lookahead: horizon ?? .epochs(1), sizing: sizing)))
      case "predictive":
        return .shipped(.predictive(.init(forecast: .init(season: season ?? 24), sizing: sizing)))
      case "spot-diversified":
        return .shipped(
          .spotDiversified(
            .init(target: target ?? 0.7, readsPerServer: readsPerServer ?? 10_000, patience: patience ?? 3)))
      case "follow-load": return .shipped(.followLoad(.init(margin: margin ?? 1.5, patience: patience ?? 3)))
      case "multi-raft":
        return .shipped(.multiRaft(.init(high: high ?? 0.7, low: low ?? 0.3, patience: patience ?? 3)))
      case "external":
        return .external(
          command: PolicyCodecs.resolve(command ?? [], besideSpec: path), timeout: timeout ?? .seconds(5),
          lookahead: horizon ?? .epochs(0))
      case "none": return .none
      default:
        return TunablePolicy(rawValue: name).map { .shipped(.tunable($0, PolicyParameters(parameters))) }
          ?? .registered(name)
      }
    }
  }

  // MARK: Sampling

  static let sampling = Codec<Sampling>(
    type: "`auto`, \(samplingSection.type)", children: samplingSection.children,
    read: { node, key, reading in
      guard let word = node.text else { return samplingSection.read(node, key, reading) }
      if word == "auto" { return .automatic }
      reading.refuse(key, at: node.place, "found \(node.found), expected auto, none or a mapping")
      return nil
    }, write: { $0.isAutomatic ? .text("auto") : samplingSection.write($0) })

  private static let samplingSection = Codec<Sampling>.section(
    {
      Section(fields: [
        Field(
          "epoch", .positiveDuration, \.epoch, "A steady state is measured again at every multiple of this interval."),
        Field(
          "window", .positiveDuration, \.window,
          "The minimum time for which each steady state is measured. Must be shorter than the epoch."),
        Field(
          "load_change", .probability, \.loadChange, "The relative change in a load trace that starts a new segment."),
      ])
    }, initial: { Sampling() })
}
