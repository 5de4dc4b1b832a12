import ArgumentParser
import Raft
import RaftCloud
import RaftExperiment
import RaftExperimentFuzzing
import RaftFuzzing
import RaftNetworkModel
import RaftPolicies
import RaftStorage
import RaftTraces
import RaftWorkload

/// `eraft list`: what a spec may name, and what a run writes.
struct ListCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list",
    abstract: "List what is built in, such as faults and policies.",
    discussion: """
      It lists the names that a spec can use (latency matrices, workloads, faults, machines, systems, policies, \
      revocation models), the spec keys, the trace files, and the profiles and mutants of `eraft fuzz`.
      """
  )

  /// What can be listed.
  enum Topic: String, CaseIterable, ExpressibleByArgument {
    case matrices, workloads, faults, machines, systems, policies, revocations, traces, profiles, mutants, keys
  }

  @Argument(help: "The topic to list; by default everything except the keys.")
  var topic: Topic?

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    if let topic { return CommandOutcome(output: [Self.text(of: topic)]) }
    let topics = Topic.allCases.filter { $0 != .keys }
    let sections = topics.map { "\($0.rawValue)\n\n\(Render.indented(Self.text(of: $0)))\n" }
    return CommandOutcome(output: sections + ["`eraft list keys` lists every key of a spec."])
  }

  static func text(of topic: Topic) -> String {
    switch topic {
    case .matrices: matrices
    case .workloads: workloads
    case .faults: faults
    case .machines: machines
    case .systems: systems
    case .policies: policies
    case .revocations: revocations
    case .traces: traces
    case .profiles: profiles
    case .mutants: mutants
    case .keys: keys
    }
  }

  private static var matrices: String {
    LatencyTable.builtIn.map { table in
      block("\(table.name)  \(table.sites.count) sites; \(table.source)", table.sites, separator: ",")
    }.joined(separator: "\n")
  }

  private static var workloads: String {
    var table = TextTable([.left("mix"), .left("usual keys"), .left("operations")])
    for mix in OperationMix.presets {
      let total = mix.weights.reduce(0) { $0 + $1.weight }
      let parts = mix.weights.map { "\(Render.number($0.weight / total * 100, decimals: 0)) % \($0.kind.rawValue)" }
      let keys =
        switch mix.usualKeys {
        case .uniform: "uniform"
        case .zipfian(let theta): "zipfian \(theta)"
        case .latest(let theta): "latest \(theta)"
        }
      table.add([mix.name, keys, parts.joined(separator: ", ")])
    }
    return table.text
  }

  private static var faults: String {
    var table = TextTable([.left("fault"), .left("what happens")])
    for kind in FaultType.all { table.add([kind.name, kind.summary]) }
    return table.text
  }

  private static var machines: String {
    var table = TextTable([
      .left("machine"), .right("us/turn"), .right("us/message"), .right("us/KiB"), .right("us/operation"),
      .right("egress Mbps"), .right("sync ms"), .right("disk Mbps"), .right("IOPS"), .right("memory GiB"),
    ])
    for preset in MachinePresets.all {
      let model = preset.model
      func megabits(_ bandwidth: Bandwidth?) -> String {
        bandwidth.map { Render.number(Double($0.bitsPerSecond) / 1e6, decimals: 0) } ?? "unlimited"
      }
      table.add([
        model.name, Render.number(model.cpuPerTurn.milliseconds * 1e3, decimals: 1),
        Render.number(model.cpuPerMessage.milliseconds * 1e3, decimals: 1),
        Render.number(model.cpuPerKibibyte.milliseconds * 1e3, decimals: 1),
        Render.number(model.cpuPerOperation.milliseconds * 1e3, decimals: 1), megabits(model.egress),
        Render.number(model.diskSync.milliseconds, decimals: 2), megabits(model.diskThroughput),
        model.diskIOPS.map { "\($0)" } ?? "unlimited",
        preset.memoryBytes.map { "\($0 >> 30)" } ?? "unlimited",
      ])
    }
    var sources: [String] = []
    for preset in MachinePresets.all where !sources.contains(preset.source) { sources.append(preset.source) }
    let notes = sources.map { source in
      let names = MachinePresets.all.filter { $0.source == source }.map(\.model.name)
      return "\(names.joined(separator: ", ")): \(source)"
    }
    return ([table.text, ""] + notes).joined(separator: "\n")
  }

  private static var systems: String {
    var table = TextTable([.left("system"), .left("what it is")])
    for system in SystemKind.allCases { table.add([system.rawValue, system.summary]) }
    return table.text
  }

  private static var policies: String {
    var table = TextTable([.left("policy"), .left("what it does")])
    for policy in PolicyRegistry().entries { table.add([policy.name, policy.summary]) }
    for policy in BundledCommand.allCases { table.add([policy.rawValue, policy.summary]) }
    table.add([ExternalPolicy.name, ExternalPolicy.summary])
    return table.text
  }

  private static var revocations: String {
    var models = TextTable([.left("model"), .left("what it does")])
    for kind in RevocationKind.allCases { models.add([kind.name, kind.summary]) }
    var presets = TextTable([.left("preset"), .left("model"), .left("source")])
    for preset in RevocationPresets.all { presets.add([preset.name, preset.model.kind.name, preset.source]) }
    return [models.text, "", presets.text].joined(separator: "\n")
  }

  private static var traces: String {
    var blocks = TraceFile.allCases.map { file in
      guard let schema = file.schema else {
        return block("\(file.name)  one line is an operation's invocation and response, a JSON object", [])
      }
      return block("\(file.name)  one row is \(schema.row)", schema.columns.map(\.name), separator: ",")
    }
    blocks.append(
      block("\(Manifest.fileName)  the spec as it was run, the verdict, and the checksums of the files", []))
    return blocks.joined(separator: "\n")
  }

  private static var profiles: String {
    var table = TextTable([.left("profile"), .left("what it generates")])
    for profile in FuzzProfile.selectable { table.add([profile.name, profile.summary]) }
    return table.text
  }

  private static var mutants: String {
    var table = TextTable([.left("mutant"), .left("profile"), .left("what it does wrong")])
    for variant in FuzzMutant.all { table.add([variant.name, variant.profile.name, variant.summary]) }
    #if Mutants
      for mutant in StorageMutant.allCases { table.add([mutant.rawValue, "kill-audit", mutant.summary]) }
    #endif
    for mutant in ExperimentMutant.allCases { table.add([mutant.rawValue, "--experiments", mutant.summary]) }
    return table.text
  }

  private static var keys: String {
    SpecReference.keys.map { key in
      let fallback = key.fallback.hasPrefix("required") ? key.fallback : "default: \(key.fallback)"
      return Render.withoutMarkup(
        block("\(key.path)  \(key.value); \(fallback)", key.meaning.split(separator: " ").map(String.init)))
    }.joined(separator: "\n")
  }

  /// A heading line, followed by the words, wrapped and indented.
  private static func block(_ head: String, _ words: [String], separator: String = "") -> String {
    words.isEmpty ? head : "\(head)\n\(Render.indented(Render.wrapped(words, separator: separator, width: 96), by: 4))"
  }
}
