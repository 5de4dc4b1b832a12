import Raft
import RaftBase
import RaftNetworkModel

/// The keys of `resources`: a machine's name, or a preset with overrides.
enum ResourceKeys {
  /// The value of `resources`.
  struct Choice: Sendable {
    var model: MachineModel
    var preset = MachinePresets.m5Large.model.name
    /// The keys of a machine that a mapping sets.
    var keys: Set<String> = []
  }

  /// A key of a machine's performance.
  struct MachineKey: Sendable {
    let field: Field<MachineModel>
    /// Gives the second machine this value of the first.
    let copy: @Sendable (MachineModel, inout MachineModel) -> Void

    init<Value>(
      _ name: String, _ codec: Codec<Value>, _ path: any WritableKeyPath<MachineModel, Value> & Sendable,
      _ meaning: String
    ) {
      field = Field(name, codec, path, fallback: "the preset's", meaning)
      copy = { source, target in target[keyPath: path] = source[keyPath: path] }
    }
  }

  /// Must follow `instance_types` in its section, since it resolves their names.
  static var field: Field<ExperimentSpec> {
    var field = Field<ExperimentSpec>(
      "resources", codec(), \.resourceChoice,
      "The members' machine. The keys of a mapping also apply to the built-in types that other nodes run on, and `ideal` and "
        + "`measured` replace their whole model.")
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
        guard let entries = node.entries else {
          reading.refuse(key, at: node.place, "found \(node.found), expected a machine's name or a mapping")
          return nil
        }
        var choice = Choice(model: machines.first { $0.name == presetName(in: node) } ?? MachinePresets.m5Large.model)
        choice.model.name = MachinePresets.customName
        choice.keys = Set(entries.map(\.key)).subtracting(["preset"])
        return section.read(node, key, into: &choice, reading) ? choice : nil
      },
      write: { choice in
        if machines.contains(choice.model) { return .text(choice.model.name) }
        // Any other key would be read back as one that applies to all types.
        return Section(fields: section.fields.filter { $0.name == "preset" || choice.keys.contains($0.name) }).write(
          choice)
      })
  }

  /// The `preset` of a mapping, which has to be known before the other keys are read.
  static func presetName(in node: SpecNode) -> String? { node.entries?.first { $0.key == "preset" }?.value.text }

  /// The keys of a machine's performance.
  static func machineFields<Root>(at path: any WritableKeyPath<Root, MachineModel> & Sendable) -> [Field<Root>] {
    machineKeys.map { Field($0.field, at: path) }
  }

  /// The limit keeps the time of the largest message or state within 64 bits.
  private static let cpuTime = Codec<TimeSpan>.duration.limited("a duration of", "at most 1s") { $0 <= .seconds(1) }
  private static let bandwidth = Codec<Bandwidth>.bandwidth.optional("unlimited")

  static let machineKeys = [
    MachineKey(
      "cpu_per_turn", cpuTime, \.cpuPerTurn,
      "Fixed CPU time per turn of the server's event loop, regardless of batch size. An idle server pays it for every message."
    ),
    MachineKey("cpu_per_message", cpuTime, \.cpuPerMessage, "CPU time to receive or send one message."),
    MachineKey("cpu_per_kib", cpuTime, \.cpuPerKibibyte, "CPU time per KiB of a message."),
    MachineKey("cpu_per_operation", cpuTime, \.cpuPerOperation, "CPU time to execute one client operation."),
    MachineKey("egress", bandwidth, \.egress, "The egress bandwidth of the network card."),
    MachineKey(
      "disk_sync", FsyncKeys.codec, \.fsync,
      "The latency of one durable write (fsync): a constant, or [a distribution](../results/model.md#disks)."),
    MachineKey("disk_throughput", bandwidth, \.diskThroughput, "The disk's maximum throughput."),
    MachineKey(
      "disk_iops", Codec<Int>.integer(1...100_000_000).optional("unlimited"), \.diskIOPS,
      "The disk's operations per second. A durable write takes one for each 256KiB."),
    MachineKey(
      "load_per_key", cpuTime, \.loadPerKey,
      "CPU time to load one key or log entry at a [restart](../results/model.md#restarts). If this and `load_per_kib` are `0s`, a restart takes no time."
    ),
    MachineKey("load_per_kib", cpuTime, \.loadPerKibibyte, "The same for one KiB."),
  ]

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
    get { ResourceKeys.Choice(model: resources, preset: resourcesPreset.rawValue, keys: resourceKeys) }
    set {
      resources = newValue.model
      resourcesPreset = InstanceTypeName(newValue.preset)
      resourceKeys = newValue.keys
    }
  }
}
