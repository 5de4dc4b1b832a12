import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import Testing

@testable import RaftExperiment

@Suite("A key changes only what it names")
struct KeyIndependenceTests {
  /// Between them, they have the siblings that keys need.
  private static let bases = [
    Samples.minimal(with: "duration: 2h"),
    Samples.minimal(with: "duration: 2h\nsystem: multi-raft\npolicy: {name: multi-raft}"),
    Samples.minimal(with: "duration: 2h\npolicy: {name: external, command: [cat]}\nresources: {egress: 1Gbps}"),
    Samples.minimal(
      with: """
        duration: 2h
        system: geo-raft
        fleet: {observers: {us-west-2: 1}, instance: t3.medium}
        spot: {price: {model: generated}, revocation: {model: weibull, shape: 2, scale: 1h}}
        links: {jitter: {model: gamma, shape: 2, scale: 1ms}}
        policy: {name: reactive}
        sampling: {window: 1s}
        """),
  ]

  private static let samples = [
    "duration": ["7ms", "400ms", "3s", "5min"], "whole number": ["2", "3", "70"], "size": ["512KiB", "32MiB"],
    "bandwidth": ["80Mbps"], "probability": ["0.01", "0.6"], "number": ["0.5", "1.7"], "rate": ["70/s"], "USD": ["30"],
    "name": ["other"], "site": ["us-west-2"], "a mapping from sites to whole": ["{us-east-1: 3}"],
    "[duration, duration]": ["[2s, 3s]"], "drift": ["200ppm"], "a range": ["20000..20100"],
    "a mix's name": ["ycsb-a", "ycsb-d"], "a machine's name": ["r5.large", "ideal"], "a matrix's name": ["aws-2022"],
  ]

  private func values(for key: SpecKey) -> [String] {
    key.type.matches(of: /`([^`]+)`/).map { String($0.1) }
      + Self.samples.keys.sorted().filter(key.type.hasPrefix).flatMap { Self.samples[$0]! }
  }

  /// Every value of a spec by its path. In place of `resources`, it has the values that each type's machine ends up with.
  private func resolved(_ spec: ExperimentSpec) -> [String: String] {
    var values: [String: String] = [:]
    func add(_ node: SpecNode, at path: String) {
      if let entries = node.entries {
        for entry in entries { add(entry.value, at: path.isEmpty ? entry.key : "\(path).\(entry.key)") }
      } else if path == "workload" {
        add(node.items![0], at: "workload[]")
      } else if !path.hasPrefix("resources") {
        values[path] = YAMLText.inline(node)
      }
    }
    add(SpecKeys.section.write(spec), at: "")
    let machines = [spec.memberType, "t3.micro"].map(spec.machine)
    for key in ResourceKeys.machineKeys {
      values["resources.\(key.field.name)"] = "\(machines.map { key.field.write($0).map(YAMLText.inline) })"
    }
    values["resources.preset"] = spec.baseType(of: spec.memberType).rawValue
    return values
  }

  /// Whether the reference says that the default of `other` follows from a key or from its value.
  private func follows(_ other: String, from key: SpecKey, values: [String]) -> Bool {
    guard let row = SpecReference.keys.last(where: { other == $0.path || other.hasPrefix($0.path + ".") }) else {
      return false
    }
    let name = key.path.split(separator: ".").last!
    return ([key.path, String(name)] + values).contains { row.fallback.contains($0) }
  }

  @Test(arguments: 1...UInt64(3)) func settingOneKeyChangesNoOther(seed: UInt64) throws {
    var random = RandomSource(seed: seed)
    var accepted: Set<String> = []
    for base in Self.bases {
      let before = resolved(try SpecLoader.parse(base).spec)
      for key in SpecReference.keys where !key.path.replacing("workload[]", with: "").contains("[]") {
        let candidates = values(for: key)
        guard !candidates.isEmpty else { continue }
        let value = candidates[Int(random.next() % UInt64(candidates.count))]
        let setting = "\(key.path.replacing("[]", with: "[0]"))=\(value)"
        guard let spec = try? SpecLoader.parse(base, overrides: [setting]).spec else { continue }
        accepted.insert(key.path)
        let after = resolved(spec)
        // A key that a mapping gains or loses has changed only if it had, or gets, a value of its own.
        let changed = before.keys.filter { after[$0] != nil && after[$0] != before[$0] }.filter { other in
          // A section that is written as one word, such as `jitter: none`, is the same setting as its key.
          other != key.path && !other.hasPrefix(key.path + ".") && !key.path.hasPrefix(other + ".")
            && !follows(other, from: key, values: [value, before[key.path] ?? value])
        }
        #expect(
          changed.isEmpty, "\(setting) changes \(changed.sorted().map { "\($0): \(before[$0]!) to \(after[$0]!)" })")
      }
    }
    #expect(accepted.count > 110)
  }

  @Test func oneKeyOfTheMachineKeepsTheRest() throws {
    let spec = try SpecLoader.parse(Samples.minimal(with: "resources: {disk_sync: 5ms}")).spec
    var expected = MachinePresets.m5Large.model
    expected.name = "custom"
    expected.fsync = spec.resources.fsync
    #expect(spec.resources == expected)
    #expect(spec.resources.fsync != MachinePresets.gp3)
    let small = spec.machine(of: "t3.micro")
    #expect(small.fsync == spec.resources.fsync)
    #expect(small.egress == MachinePresets.t3Micro.model.egress)
  }

  @Test func howARunIsSampledDoesNotChangeItsEpochs() throws {
    let sampled = Samples.minimal(with: "duration: 3h\npolicy: {name: static}\nsampling: {epoch: 1h}")
    #expect(try SpecLoader.parse(sampled).spec.policy.epoch == .seconds(60))
  }
}
