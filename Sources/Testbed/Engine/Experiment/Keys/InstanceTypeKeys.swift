import RaftBase
import RaftCloud
import RaftNetworkModel

/// The keys of `instance_types`, and references to instance types.
enum InstanceTypeKeys {
  static let codec = definition.list("a list of mappings", of: "instance types", allowsEmpty: true)
    .omitted(where: \.isEmpty)

  /// A type with prices. Validation checks that it exists.
  static let reference = Codec<InstanceTypeName>.parsed(
    describe(builtIn: InstanceCatalog.all.map(\.name.rawValue)), expected: "an instance type such as c5.large"
  ) { InstanceTypeName($0) }

  /// Describes the value of a key that names a machine, for the spec reference.
  static func describe(builtIn names: [String]) -> String {
    names.map { "`\($0)`, " }.joined() + "or a type that the spec defines"
  }

  private static let definition = Codec<InstanceTypeDefinition>(
    type: "a mapping",
    children: { section.keys(defaults: Draft(MachinePresets.m5Large)) },
    read: { node, key, reading in
      let preset = ResourceKeys.presetName(in: node).flatMap(MachinePresets.preset(named:))
      var draft = Draft(preset ?? MachinePresets.m5Large)
      return section.read(node, key, into: &draft, reading) ? draft.definition : nil
    },
    write: { section.write(Draft($0)) })

  private static var section: Section<Draft> {
    let presets = Codec<String>.choice(MachinePresets.all.map { ($0.model.name, $0.model.name) })
    let prices = Codec<HourlyRate>.usdPerHour.perSite()
    let fields: [Field<Draft>] = [
      Field(
        "name", name, \.definition.model.name, isRequired: true, "The type's name, which no built-in machine may have."),
      Field("on_demand", prices, \.definition.onDemand, isRequired: true, "The on-demand price."),
      Field(
        "spot", prices.optional(), \.definition.spot,
        fallback: "estimated as \(PriceEstimates.spotPercent) % of `on_demand`",
        "The typical spot price, which `spot.price` uses in place of the catalog's."),
      Field(
        "preset", presets.optional(), \.preset, fallback: "`m5.large`",
        "The built-in machine that supplies the values of the keys below."),
      Field(
        "memory", Codec<Int>.positiveSize.optional("unlimited"), \.definition.memoryBytes, fallback: "the preset's",
        "The machine's memory. No node on it may hold a larger state."),
    ]
    return Section(fields: fields + ResourceKeys.machineFields(at: \.definition.model))
  }

  /// Names appear in CSV cells and in pool names such as `c5.large@us-east-1a`.
  private static let name = Codec<String>.parsed(
    "name", expected: "a name of at most 64 letters, digits, dots, hyphens and underscores, such as m7g.xlarge"
  ) { text in
    let isPlain = text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-_".contains($0)) }
    return isPlain && (1...64).contains(text.count) && !SpecNode.text(text).isEmpty ? text : nil
  }.filtered("a name that is not built in") { $0 != MachinePresets.customName && MachinePresets.named($0) == nil }

  private struct Draft: Sendable {
    var definition: InstanceTypeDefinition
    var preset: String?

    init(_ definition: InstanceTypeDefinition) { self.definition = definition }

    init(_ preset: MachinePreset) {
      definition = InstanceTypeDefinition(model: preset.model, memoryBytes: preset.memoryBytes)
    }
  }
}
