import Foundation
import RaftNetworkModel
import Testing

@testable import RaftExperiment

@Suite("Values that the testbed adds to specs and node files")
struct TestbedValueTests {
  @Test func nodeFilesKeepTheKeysOfLinkEmulation() throws {
    let text = """
      cluster: 00112233445566778899aabbccddeeff
      node: 1
      role: voter
      listen: 127.0.0.1:7101
      data: n1
      nodes: [{node: 1, address: "127.0.0.1:7101"}]
      links: {loss: 1%}
      shared_links: reservations
      egress: 5Mbps
      """
    let configuration = try NodeFile.parse(text)
    #expect(configuration.links?.loss == 0.01 && configuration.sharedLinks == "reservations")
    #expect(configuration.egress?.bitsPerSecond == 5_000_000)
    #expect(try NodeFile.parse(NodeFile.yaml(configuration)) == configuration)

    let file = FileManager.default.temporaryDirectory.appendingPathComponent("eraft-node-\(UUID().uuidString).yaml")
    try text.write(to: file, atomically: true, encoding: .utf8)
    defer { try? FileManager.default.removeItem(at: file) }
    #expect(try NodeFile.load(path: file.path).sharedLinks == file.deletingLastPathComponent().path + "/reservations")
  }

  @Test(
    "bandwidths",
    arguments: [("1Gbps", 1_000_000_000), ("2.5Mbps", 2_500_000), ("9600bps", 9_600)] as [(String, UInt64)])
  func bandwidths(text: String, bits: UInt64) throws {
    let bandwidth = try BandwidthText.parse(text)
    #expect(bandwidth.bitsPerSecond == bits)
    #expect(try BandwidthText.parse(BandwidthText.format(bandwidth)) == bandwidth)
  }

  @Test(arguments: ["1e400", "nan", "inf", "2", "-0.1", "101%"])
  func badBandwidths(text: String) { #expect(throws: QuantityError.self) { try BandwidthText.parse(text) } }

  @Test(
    "targets",
    arguments: [
      "leader", "follower", "follower@us-west-2", "learner@eu-west-1", "any", "us-east-1", "us-east-1.0",
      "us-east-1.12",
    ])
  func targets(text: String) throws { #expect(try #require(Target(text)).description == text) }

  @Test(
    "invalid targets",
    arguments: ["", "@", "leader@us-east-1", "us-east-1.x", "us-east-1.01", "a b", "follower@", ".0"])
  func badTargets(text: String) { #expect(Target(text) == nil) }
}
