import ArgumentParser
import Foundation
import Raft
import RaftExperiment
import Testing

@testable import RaftKeyValueNode
@testable import eraft

/// `eraft certs`.
struct CertsCommandTests {
  @Test func filesForEveryoneWithTheAddressesOfTheNodes() throws {
    let scratch = try Scratch()
    let nodes = [1, 2].map { number in
      KnownNode(node: NodeID(UInt32(number)), address: NetworkAddress(host: "machine-\(number).example", port: 7_001))
    }
    var configuration = NodeConfiguration()
    (configuration.node, configuration.data, configuration.nodes) = (NodeID(1), "data", nodes)
    configuration.listen = NetworkAddress(host: "0.0.0.0", port: 7_001)
    var files = TLSFiles()
    (files.certificate, files.key, files.authority) = ("node-1.pem", "node-1.key", "authority.pem")
    configuration.tls = files
    let path = try scratch.file("node-1.yaml", NodeFile.yaml(configuration))
    let folder = "\(scratch.path)/certificates"
    let outcome = try CertsCommand.parse(["1", "2", "--out", folder, "--config", path]).outcome()
    #expect(outcome.errors.isEmpty)
    #expect(outcome.output == ["4 certificates, valid for 30 days: \(folder)"])

    let names = try FileManager.default.contentsOfDirectory(atPath: folder)
    let owners = ["node-1", "node-2", "admin", "client"]
    #expect(Set(names) == Set(["authority.pem"] + owners.flatMap { ["\($0).pem", "\($0).key"] }))
    for name in names where name.hasSuffix(".key") {
      let attributes = try FileManager.default.attributesOfItem(atPath: "\(folder)/\(name)")
      #expect(attributes[.posixPermissions] as? Int == 0o600)
    }
    for owner in owners {
      let content = try content(of: "\(folder)/\(owner).pem")
      for number in [1, 2] {
        #expect((content.firstRange(of: Data("machine-\(number).example".utf8)) != nil) == (owner == "node-\(number)"))
      }
    }
    #expect(try CertsCommand.parse(["1", "--out", folder]).outcome().code == .unusable)
    let unknown = try CertsCommand.parse(["3", "--out", "\(folder)-3", "--config", path]).outcome()
    #expect(unknown.errors.first?.contains("found no node 3") == true)
  }

  @Test func aSecondAuthorityIssuesCertificatesForNewNodes() throws {
    let scratch = try Scratch()
    let (first, second) = (scratch.path + "/first", scratch.path + "/second")
    try #require(CertsCommand.parse(["1", "--out", first]).outcome().errors.isEmpty)
    try #require(CertsCommand.parse(["1", "--out", second, "--keep-authority-key"]).outcome().errors.isEmpty)
    let bundle = try [second, first].map { try String(contentsOfFile: $0 + "/authority.pem", encoding: .utf8) }
    var files = TLSFiles()
    (files.certificate, files.key) = (first + "/node-1.pem", first + "/node-1.key")
    files.authority = try scratch.file("first/authority.pem", bundle.joined())
    var node = NodeConfiguration()
    node.node = NodeID(2)
    #expect(throws: CommandProblem.self) { try NodeCredentials(for: node, nextTo: files, authorityKey: nil) }
    #expect(throws: CertificateError.self) { try NodeCredentials(for: node, nextTo: files, authorityKey: files.key) }

    let credentials = try NodeCredentials(for: node, nextTo: files, authorityKey: second + "/authority.key")
    for file in credentials.issued { try NewFile.write(file.text, to: file.path, mode: file.mode) }
    for name in ["node-1", "node-2"] {
      _ = try OpenSSLCommand.run([
        "verify", "-CAfile", files.authority, "-verify_hostname", "\(name).eraft", "\(first)/\(name).pem",
      ])
    }
    #expect(try NodeCredentials(for: node, nextTo: files, authorityKey: nil).issued.isEmpty)
  }

  private func content(of path: String) throws -> Data {
    let lines = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n").dropFirst().dropLast()
    return try #require(Data(base64Encoded: lines.joined()))
  }
}
