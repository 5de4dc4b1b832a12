import Raft
import RaftBase
import RaftCloud

/// The keys of `spot.revocation`: a model with its parameters, or the name of a preset.
enum RevocationKeys {
  static let codec = Codec<RevocationPlan>.draft(
    { section }, initial: { Draft() }, finish: { draft, node, key, reading in draft.plan(node, key, reading) },
    start: { Draft($0.base) })

  /// The valid range of a trace's values.
  static let counts = 0...1_000_000

  private static let models = ["none", "preset"] + RevocationKind.allCases.dropFirst().map(\.name)

  private static var section: Section<Draft> {
    let selection: [Field<Draft>] = [
      Field(
        "model", Codec<String>.choice(models.map { ($0, $0) }), \.model,
        "`eraft list revocations` describes each model; `preset` selects a named set of fitted parameters."),
      Field(
        "name", presetName.optional(), \.name, fallback: "required by `preset`", "The preset, such as `advisor-5`."),
    ]
    let others: [Field<Draft>] = [
      Field(
        "replays", Codec<Replay>.words().optional(), \.replays, fallback: "required by `trace`",
        "How to interpret the trace. `availability`: 1 if instances are available, 0 if not, which revokes all "
          + "of them; a file may also give counts, which then act as a capacity. `capacity`: a count; instances "
          + "above it are revoked. `share`: a count; a drop revokes the same fraction of the running instances."
      ),
      Field(
        "file", Codec<String>.path.perSite().optional(), \.file, fallback: "one of `file`, `steps` for `trace`",
        "The path, relative to the spec, of an `at_s,count` table from `eraft import`, a headerless "
          + "`time,count` table (Bamboo, Parcae), or a JSON file from skypilot-org/spot-traces."),
      Field(
        "unit", Codec<TimeUnit>.words().optional(), \.unit, fallback: "none; for `trace`",
        "The unit of the times in a table without a header, which needs one."),
      Field(
        "repeats", Codec<Bool>.flag.optional(), \.repeats, fallback: "`false`; for `trace`",
        "Whether a trace file repeats after its end."),
      Field(
        "steps", Codec<Int>.integer(counts).steps().stored(as: .revocations).perSite().optional(), \.steps,
        fallback: "one of `file`, `steps` for `trace`",
        "An inline trace: pairs of a start time and a value. A stored spec may give the path of a "
          + "[stored input](../guides/recorded-traces.md#stored-inputs)."),
      Field(
        "period", Codec<TimeSpan>.positiveDuration.optional(), \.period, fallback: "none; for `trace`",
        "The period after which `steps` repeat. Without it, the last step applies until the end."),
      Field(
        "offset", TraceOffset.codec.optional(), \.offset, fallback: "`0s`; for `trace`",
        "The offset into the trace at which the run starts. `drawn` derives it from the seed. All sites use "
          + "the same offset."),
      Field(
        "base", base.optional(), \.base, fallback: "required by `correlated`",
        "The underlying revocation model, to which the shocks are added: a mapping like this one."),
      Field(
        "shocks", SpotKeys.shocks.optional(), \.shocks, fallback: "required by `correlated`",
        "Events that revoke several instances together: a mapping like `spot.shocks`."),
    ]
    return Section(fields: selection + ruleFields + others)
  }

  /// How a trace's values are interpreted.
  enum Replay: String, CaseIterable, Sendable {
    case availability, capacity, share
  }

  /// A nested model. The spec reference does not list its keys again.
  private static let base = Codec<BaseRevocation>(
    type: "a mapping",
    read: { node, key, reading in
      if let model = node.entries?.first(where: { $0.key == "model" })?.value, model.text == "correlated" {
        reading.refuse(
          "\(key).model", at: model.place,
          "found correlated within correlated, expected the model that shocks come on top of")
        return nil
      }
      return codec.read(node, key, reading).map(\.base)
    },
    write: { codec.write(RevocationPlan(base: $0)) })

  private static let presetName = Codec<String>.choice(RevocationPresets.all.map { ($0.name, $0.name) })

  struct Draft: Sendable {
    var model = "none"
    var name: String?
    /// The parameters of a ``RevocationRule``.
    var arguments = Arguments()
    var replays: Replay?
    var file: PerSite<String>?
    var unit: TimeUnit?
    var repeats: Bool?
    var steps: PerSite<[StepSeries<Int>.Step]>?
    var period: TimeSpan?
    var offset: TraceOffset?
    var base: BaseRevocation?
    var shocks: CorrelatedShocks?

    init() {}

    init(_ base: BaseRevocation) {
      switch base {
      case .model(let model): self.init(model)
      case .availability(let series, let offset):
        self.init()
        setTrace(
          .availability,
          series.map { StepSeries($1.steps.map { .init(at: $0.at, value: $0.value ? 1 : 0) }, period: $1.period) },
          offset)
      case .counts(let series, let rule, let offset):
        self.init()
        setTrace(rule == .capacity ? .capacity : .share, series, offset)
      }
    }

    private mutating func setTrace(_ replays: Replay, _ series: PerSite<StepSeries<Int>>?, _ offset: TraceOffset) {
      (model, self.replays) = ("trace", replays)
      self.offset = offset == .start ? nil : offset
      steps = series?.map { $1.steps }
      // One key sets the period for all sites; repeating files of different lengths are rejected.
      period = series?.values.first?.period
    }

    private init(_ revocation: Revocation) {
      if let preset = RevocationPresets.all.first(where: { $0.model == revocation }) {
        (model, name) = ("preset", preset.name)
      } else if case .rule(let rule) = revocation {
        (model, arguments) = (revocation.kind.name, rule.arguments)
      }
    }

    func plan(_ node: SpecNode, _ key: String, _ reading: SpecReading) -> RevocationPlan? {
      func accepts(_ required: [String], optional: [String] = []) -> Bool {
        reading.accepts(required, optional: optional, of: model, in: node, key)
      }
      if let rule = RevocationKind.rules.first(where: { $0.kind.name == model }) {
        guard accepts(rule.parameterNames) else { return nil }
        let revocation = Revocation.rule(rule.init(arguments: arguments))
        guard let fault = revocation.fault else { return RevocationPlan(base: .model(revocation)) }
        reading.refuse(key, at: node.place, "found that \(fault)")
        return nil
      }
      switch model {
      case "none": return accepts([]) ? RevocationPlan() : nil
      case "preset":
        guard accepts(["name"]), let preset = name.flatMap(RevocationPresets.named) else { return nil }
        return RevocationPlan(base: .model(preset.model))
      case "trace":
        guard accepts(["replays"], optional: ["file", "unit", "repeats", "steps", "period", "offset"]) else {
          return nil
        }
        return trace(node, key, reading).map { RevocationPlan(base: $0) }
      case "correlated":
        return accepts(["base", "shocks"]) ? base.map { RevocationPlan(base: $0, shocks: shocks) } : nil
      default: preconditionFailure("the revocation model \(model) has no reader")
      }
    }
  }
}
