import Foundation
import Raft
import RaftWire
import Testing

@testable import RaftExperiment

/// What users wrote for d637354 is read: its own specs, each of its keys, and the files of nodes.
@Suite struct ReleasedFilesTests {
  private static let folder = Samples.packageRoot.appendingPathComponent(
    "Tests/Testbed/Engine/ExperimentTests/Released")

  private static let specs = FileManager.default.enumerator(atPath: "\(folder.path)/specs")!
    .compactMap { $0 as? String }.filter { $0.hasSuffix(".yaml") }.sorted()

  /// Keys without effect.
  private static let warnedKeys = [
    "iwqos19/E11.yaml": ["spot.start_up"],
    "iwqos19/E13.yaml": ["spot.start_up", "policy.instances_per_site", "policy.instances"],
    "iwqos19/E15.yaml": ["spot.start_up"], "iwqos19/E18.yaml": ["spot.start_up"],
    "iwqos19/E19.yaml": ["links.bandwidth", "spot.start_up"], "iwqos19/E20.yaml": ["spot.start_up"],
    "iwqos19/E21.yaml": ["spot.start_up"], "local/revocation.yaml": ["spot.start_up"],
    "netns/elastic.yaml": ["spot.start_up"],
  ]

  @Test(arguments: specs) func specsLoad(name: String) throws {
    let path = "\(Self.folder.path)/specs/\(name)"
    do throws(SpecError) {
      if let sweep = try SpecLoader.loadSweep(path: path) {
        #expect(sweep.warnings.map(\.key) == Self.warnedKeys[name] ?? [] && !sweep.runs.isEmpty)
      } else {
        #expect(try SpecLoader.load(path: path).warnings.map(\.key) == Self.warnedKeys[name] ?? [])
      }
    } catch { Issue.record("\(error)") }
  }

  /// Run directories hold the spec as it was run, which runs again.
  @Test func theSpecOfARecordedRunIsRead() throws {
    let path = Samples.packageRoot.appendingPathComponent("Tests/Testbed/Traces/TracesTests/Format1/manifest.json")
    let manifest = try JSONSerialization.jsonObject(with: Data(contentsOf: path)) as? [String: Any]
    let spec = try #require(manifest?["spec"] as? String)
    let loaded = try SpecLoader.parse(spec)
    #expect(loaded.spec.name == "format-1" && loaded.warnings.map(\.key) == ["spot.notice", "clients.longest_scan"])
  }

  /// The keys of specs, a line each, with the words that may stand as their values.
  @Test func everyKeyOfSpecsIsThereWithItsWords() throws {
    let lines = try String(contentsOf: Self.folder.appendingPathComponent("spec-keys.txt"), encoding: .utf8)
      .split(separator: "\n")
    #expect(lines.count == 257 && Self.specs.count == 26)
    let types = Dictionary(uniqueKeysWithValues: SpecReference.keys.map { ($0.path, $0.type) })
    for line in lines {
      let words = line.split(separator: " ")
      let key = words[0].trimmingSuffix(":")
      let type = try #require(types[key], "\(key)")
      for word in words.dropFirst() { #expect(type.contains("`\(word)`"), "\(key): \(word)") }
    }
  }

  @Test func filesOfNodesAreRead() throws {
    let member = try NodeFile.load(path: "\(Self.folder.path)/nodes/member.yaml")
    #expect(member.node == NodeID(2) && member.data == "\(Self.folder.path)/nodes/node-2")
    #expect(member.group.raft.heartbeatInterval == .milliseconds(50) && member.tls != nil)
    #expect(member.interruption?.interval == .seconds(5) && member.links != nil)
    let observer = try NodeFile.load(path: "\(Self.folder.path)/nodes/observer.yaml")
    #expect(observer.role == .observer && observer.feed == .leader && observer.isolated)
  }
}

extension Substring {
  fileprivate func trimmingSuffix(_ end: Character) -> String { String(last == end ? dropLast() : self) }
}
