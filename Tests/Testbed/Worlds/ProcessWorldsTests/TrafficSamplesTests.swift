import Foundation
import Raft
import RaftBase
import RaftNetworkModel
import RaftTraces
import Testing

@testable import RaftNodeHarness
@testable import RaftProcessWorlds
@testable import RaftRuntime

/// On a busy machine real nodes reply late or not at all. Their traffic still counts once, in windows without gaps.
@Suite struct TrafficSamplesTests {
  private let folder = FileManager.default.temporaryDirectory.appendingPathComponent("eraft-samples-\(UUID())").path

  /// The rows written for windows with these replies. Each reply is a node's cumulative count of what it sent.
  private func rows(answering: [[Int?]]) throws -> [String] {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    var names = NameTable(sites: ["a"])
    for node in 0..<2 { names.add(NodeID(UInt32(node)), site: SiteID(0), number: node) }
    let traces = try RunTraces(
      path: folder, manifest: Manifest(name: "samples", world: "local", seed: 1, spec: "name: samples\n", version: "1"),
      recorder: Recorder(names: names, settings: try RecorderSettings()), history: false)
    var samples = TrafficSamples()
    for (second, answers) in answering.enumerated() {
      samples.begin(
        (0..<2).map {
          TrafficSamples.Subject(node: NodeID(UInt32($0)), group: .first, site: SiteID(0), role: .voter, nic: nil)
        }, at: Instant.zero + .seconds(Int64(second + 1)))
      for (number, sent) in answers.enumerated() {
        let node = NodeID(UInt32(number))
        if let sent { samples.ingest(sample(of: node, sent: sent), of: node, life: 1) }
      }
      #expect(samples.isComplete == !answers.contains(nil))
      samples.write(into: traces)
    }
    return traces.recorder.rows.traffic.map {
      "\($0.node) \(($0.start - Instant.zero).seconds)-\(($0.end - Instant.zero).seconds) \($0.counters.messagesOut)"
    }
  }

  private func sample(of node: NodeID, sent: Int) -> NodeSample {
    let other = NodeID(1 - node.rawValue)
    return NodeSample(
      at: Instant.zero, links: [.init(node: other, framesOut: sent, bytesOut: 10 * sent, framesIn: 0, bytesIn: 0)],
      cpuTime: .zero, role: .follower, last: .zero, commit: .zero, applied: .zero, digest: nil)
  }

  @Test func eachWindowHasItsOwnTraffic() throws {
    #expect(
      try rows(answering: [[5, 6], [7, 9]]) == [
        "a.0 0.0-1.0 5", "a.1 0.0-1.0 6", "a.0 1.0-2.0 2", "a.1 1.0-2.0 3",
      ])
  }

  @Test func clientTrafficIsBilledAcrossSitesAndZones() {
    var samples = TrafficSamples()
    let (node, near, far) = (NodeID(0), SiteID(0), SiteID(1))
    samples.zones[node] = (index: 0, count: 3)
    samples.begin([.init(node: node, group: .first, site: near, role: .voter, nic: nil)], at: .zero + .seconds(1))
    samples.ingest(sample(of: node, sent: 0), of: node, life: 1)
    samples.ingest([.init(node: node, framesOut: 1, bytesOut: 600, framesIn: 1, bytesIn: 30)], ofClientsAt: near)
    samples.ingest([.init(node: node, framesOut: 1, bytesOut: 500, framesIn: 1, bytesIn: 20)], ofClientsAt: far)
    #expect(samples.close().count == 1)
    #expect(samples.bytes(from: far, to: near) == 500 && samples.bytes(from: near, to: far) == 20)
    #expect(samples.bytes(from: near, to: near) == 630 && samples.crossZoneBytes(at: near) == 420)
  }

  @Test func aWindowWithoutRepliesIsExtended() throws {
    #expect(
      try rows(answering: [[5, 6], [nil, nil], [nil, nil], [7, 9]]) == [
        "a.0 0.0-1.0 5", "a.1 0.0-1.0 6", "a.0 1.0-4.0 2", "a.1 1.0-4.0 3",
      ])
  }
}
