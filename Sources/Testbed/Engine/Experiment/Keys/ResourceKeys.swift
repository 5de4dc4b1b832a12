import Raft
import RaftBase
import RaftNetworkModel

/// The keys of `resources`: a machine's name, or a preset with overrides.
enum ResourceKeys {
  /// The value of `resources`.
  struct Choice: Sendable {
    var model: MachineModel
    var preset = MachineModel.ideal.name
  }

  /// Must follow `instance_types` in its section, since it resolves their names.
  static var field: Field<ExperimentSpec> {
    var field = Field<ExperimentSpec>("resources", codec(), \.resourceChoice, "The machine that every node runs on.")
    field.read = { node, key, spec, reading in
      // A reference to a definition with an error would be reported as a second one.
      guard !reading.blames("instance_types"), let choice = codec(spec.instanceTypes).read(node, key, reading) else {
        return false
      }
      spec.resourceChoice = choice
      return true
    }
    field.write = { codec($0.instanceTypes).write($0.resourceChoice) }
    return field
  }

  static func codec(_ definitions: [InstanceTypeDefinition] = []) -> Codec<Choice> {
    let machines = MachinePresets.all.map(\.model) + definitions.map(\.model)
    let section = section(presets: machines.map(\.name))
    return Codec(
      type: "a machine's name, or a mapping",
      children: { section.keys(defaults: Choice(model: .ideal)) },
      read: { node, key, reading in
        if let name = node.text {
          if let model = machines.first(where: { $0.name == name }) { return Choice(model: model) }
          reading.refuse(key, at: node.place, ProblemPhrases.notOneOf(machines.map(\.name), found: node))
          return nil
        }
        guard node.entries != nil else {
          reading.refuse(key, at: node.place, "found \(node.found), expected a machine's name or a mapping")
          return nil
        }
        var choice = Choice(model: machines.first { $0.name == presetName(in: node) } ?? .ideal)
        choice.model.name = MachinePresets.customName
        return section.read(node, key, into: &choice, reading) ? choice : nil
      },
      write: { machines.contains($0.model) ? .text($0.model.name) : section.write($0) })
  }

  /// The `preset` of a mapping, which has to be known before the other keys are read.
  static func presetName(in node: SpecNode) -> String? { node.entries?.first { $0.key == "preset" }?.value.text }

  /// The keys of a machine's performance.
  static func machineFields<Root>(at path: any WritableKeyPath<Root, MachineModel> & Sendable) -> [Field<Root>] {
    let (bandwidth, fallback) = (Codec<Bandwidth>.bandwidth.optional("unlimited"), "the preset's")
    let fields: [Field<MachineModel>] = [
      Field(
        "cpu_per_turn", .duration, \.cpuPerTurn, fallback: fallback,
        "Fixed CPU time per turn of the server's event loop, regardless of batch size. An idle server pays it for every message."
      ),
      Field(
        "cpu_per_message", .duration, \.cpuPerMessage, fallback: fallback, "CPU time to receive or send one message."),
      Field("cpu_per_kib", .duration, \.cpuPerKibibyte, fallback: fallback, "CPU time per KiB of a message."),
      Field(
        "cpu_per_operation", .duration, \.cpuPerOperation, fallback: fallback,
        "CPU time to execute one client operation."),
      Field("egress", bandwidth, \.egress, fallback: fallback, "The egress bandwidth of the network card."),
      Field(
        "disk_sync", FsyncKeys.codec, \.fsync, fallback: fallback,
        "The latency of one durable write (fsync): a constant, or [a distribution](../results/model.md#disks)."),
      Field("disk_throughput", bandwidth, \.diskThroughput, fallback: fallback, "The disk's maximum throughput."),
      Field(
        "disk_iops", Codec<Int>.integer(1...100_000_000).optional("unlimited"), \.diskIOPS, fallback: fallback,
        "The disk's operations per second. A durable write takes one for each 256KiB."),
      Field(
        "load_per_key", .duration, \.loadPerKey, fallback: fallback,
        "CPU time to load one key or log entry at a [restart](../results/model.md#restarts). If this and `load_per_kib` are `0s`, a restart takes no time."
      ),
      Field("load_per_kib", .duration, \.loadPerKibibyte, fallback: fallback, "The same for one KiB."),
    ]
    return fields.map { Field($0, at: path) }
  }

  private static func section(presets: [String]) -> Section<Choice> {
    var preset = Field<Choice>(
      "preset", .choice(presets.map { ($0, $0) }), \.preset,
      "The machine that supplies the prices, the memory and the values of omitted keys.")
    preset.type = InstanceTypeKeys.describe(builtIn: presets)
    return Section(fields: [preset] + machineFields(at: \.model))
  }
}

extension ExperimentSpec {
  fileprivate var resourceChoice: ResourceKeys.Choice {
    get { ResourceKeys.Choice(model: resources, preset: resourcesPreset.rawValue) }
    set { (resources, resourcesPreset) = (newValue.model, InstanceTypeName(newValue.preset)) }
  }
}
