import Raft
import RaftKeyValue
import RaftNodeFiles
import RaftWire
import Testing

/// The service's format, without added keys.
private enum NodeFile: NodeFileFormat {
  static let extraFields: [Field<NodeConfiguration>] = []
  static var extraPaths: [WritableKeyPath<NodeConfiguration, String?>] { [] }
}

/// The configuration files of nodes.
struct NodeFileTests {
  private let file = """
    cluster: 00112233445566778899aabbccddeeff
    node: 2
    role: voter
    sites: [us-east-1, eu-west-1]
    site: eu-west-1
    listen: 127.0.0.1:7102
    data: n2
    nodes:
      - {node: 1, site: us-east-1, address: "127.0.0.1:7101"}
      - {node: 2, site: eu-west-1, address: "127.0.0.1:7102", clients: "[::1]:6379"}
      - {node: 9, role: observer, site: us-east-1, address: localhost:7109}
    group: {heartbeat: 50ms, election_timeout: [500ms, 1s]}
    """

  private func refusal(_ replacing: String, _ with: String) -> String {
    #expect(file.contains(replacing))
    do throws(SpecError) {
      _ = try NodeFile.parse(file.replacing(replacing, with: with))
      return "nothing was refused"
    } catch {
      return error.description
    }
  }

  @Test func aFileIsReadAndWrittenBack() throws {
    let configuration = try NodeFile.parse(file)
    #expect(configuration.cluster.description == "00112233445566778899aabbccddeeff")
    #expect(configuration.nodes.map(\.node) == [NodeID(1), NodeID(2), NodeID(9)])
    #expect(configuration.nodes[1].clients == NetworkAddress(host: "::1", port: 6_379))
    #expect(configuration.group.raft.heartbeatInterval == .milliseconds(50))
    #expect(configuration.writes == .forward)
    #expect(try NodeFile.parse(NodeFile.yaml(configuration)) == configuration)
  }

  @Test func anInvalidValueIsRejectedWithItsLocation() {
    #expect(refusal("data: n2", "").contains("data: found none, expected a directory"))
    #expect(refusal("site: eu-west-1\nlisten", "site: eu-west-2\nlisten").contains("did you mean eu-west-1?"))
    #expect(refusal("role: voter", "role: leader").contains("expected one of voter, learner, secretary, observer"))
    #expect(refusal("role: voter", "role: learner").contains("says that node 2 is a voter"))
    #expect(refusal("node: 9", "node: 1").contains("found 1 twice"))
    #expect(refusal("listen: 127.0.0.1:7102", "listen: 10.0.0.1:7102").contains("without `tls`"))
    #expect(refusal("localhost:7109", "example.org:7109").contains("without `tls`"))
    #expect(refusal("00112233445566778899aabbccddeeff", "0011").contains("expected 32 hexadecimal digits"))
    #expect(refusal("heartbeat: 50ms", "heartbeat: 500ms").contains("expected less than the election timeout"))
    #expect(
      refusal("role: voter", "role: observer\nunsynced: lost").contains("found lost for a node without a log"))
    #expect(refusal("role: voter", "role: voter\nunsynced: memory").contains("expected one of kept, lost, torn"))
    #expect(refusal("heartbeat: 50ms", "busy_poll: 1s").contains("expected a duration of at most 10ms"))
    #expect(refusal("node: 2\nrole", "nod: 2\nrole").contains("did you mean node?"))
  }

  @Test func anObsoleteKeyIsValidatedAndDropped() throws {
    let configuration = try NodeFile.parse(file.replacing("group: {", with: "group: {leader_home_after: 7s, "))
    #expect(try configuration == NodeFile.parse(file))
    #expect(!NodeFile.yaml(configuration).contains("leader_home_after"))
    #expect(refusal("heartbeat: 50ms", "leader_home_after: soon").contains("expected a duration"))
    #expect(refusal("heartbeat: 50ms", "voters: {a: 1}").contains("group.voters: found an unknown key"))
  }

  @Test func anIsolatedNetworkNeedsNoCertificates() throws {
    let text = file.replacing("listen: 127.0.0.1:7102", with: "listen: 10.77.0.2:7000\nisolated: true")
    let configuration = try NodeFile.parse(text)
    #expect(configuration.isolated && configuration.tls == nil)
    #expect(try NodeFile.parse(NodeFile.yaml(configuration)) == configuration)
  }

  @Test func theStoreKeySelectsTheTableKind() throws {
    #expect(try NodeFile.parse(file).store == .memory)
    for kind in TableKind.available {
      var configuration = try NodeFile.parse(file)
      configuration.store = kind
      #expect(try NodeFile.parse(NodeFile.yaml(configuration)).store == kind)
    }
    #expect(refusal("data: n2", "data: n2\nstore: disk").contains("store: found disk, expected one of memory, rocksdb"))
    if TableKind.available.contains(.rocksDB) {
      let observer = refusal("node: 2\nrole: voter", "node: 9\nstore: rocksdb\nrole: observer")
      #expect(observer.contains("store: found rocksdb, expected memory: observer nodes store nothing on disk"))
    } else {
      #expect(refusal("data: n2", "data: n2\nstore: rocksdb").contains("this build has no RocksDB"))
    }
  }

  @Test func addressesOfAMetadataService() throws {
    func metadata(_ text: String) throws -> NetworkAddress? {
      try NodeFile.parse(file + "\ninterruption: {metadata: \"\(text)\"}").interruption?.metadata
    }
    #expect(try metadata("http://169.254.169.254") == NetworkAddress(host: "169.254.169.254", port: 80))
    #expect(try metadata("http://127.0.0.1:1338/") == NetworkAddress(host: "127.0.0.1", port: 1_338))
    for text in ["https://x", "ftp", "http://169.254.169.254/latest", "http://"] {
      #expect(throws: SpecError.self) { try metadata(text) }
    }
  }

  @Test func theCloudOfAMetadataService() throws {
    func source(_ text: String) throws -> InterruptionSource? {
      try NodeFile.parse(file + "\ninterruption: {\(text)}").interruption
    }
    #expect(try source("interval: 1s")?.cloud == .aws)
    #expect(try source("cloud: gcp")?.cloud == .gcp)
    #expect(try source("cloud: azure, acknowledge: true")?.acknowledges == true)
    for text in ["cloud: moon", "acknowledge: true", "cloud: gcp, acknowledge: true"] {
      #expect(throws: SpecError.self) { try source(text) }
    }
  }

  @Test(arguments: ["127.0.0.1", "127.0.0.1:99999", ":1", "a b:1", "1:2:3", "[::1]"])
  func invalidAddressesAreRejected(text: String) {
    #expect(NetworkAddress(text) == nil)
  }

  @Test func loopbackAddresses() {
    for text in ["127.0.0.1:1", "localhost:1", "[::1]:1", "127.8.9.10:1"] {
      #expect(NetworkAddress(text)?.isLoopback == true)
    }
    for text in ["10.0.0.1:1", "127.example.org:1", "0.0.0.0:1"] {
      #expect(NetworkAddress(text)?.isLoopback == false)
    }
  }
}
