import Foundation
import Raft
import RaftRuntime
import RaftTesting
import Testing

@testable import RaftKeyValueNode
@testable import RaftService

private let patient = Duration.seconds(60)

/// Three nodes connected by a transport.
private func replicas(
  over transport: any NodeTransport, _ adjust: @escaping (inout ReplicaConfiguration) -> Void = { _ in }
) throws -> TestReplicas {
  let sockets = socketPath()
  return try TestReplicas(3) {
    $0.members = [1: "\(sockets)-1", 2: "\(sockets)-2", 3: "\(sockets)-3"]
    $0.transport = transport
    adjust(&$0)
  }
}

/// A short path, because the length of Unix socket paths is limited.
private func socketPath() -> String { "/tmp/eraft-\(UUID().uuidString.prefix(8))" }

/// A transport that connects to nodes by name.
private struct Proxies: NodeTransport {
  let folder: String

  func connect(to name: String) async throws -> UnixSocket { try await UnixSockets().connect(to: "\(folder)-\(name)") }
  func listen(at path: String) async throws -> UnixListener { try await UnixSockets().listen(at: path) }
}

@Suite("Replicas over a custom transport", .serialized, .timeLimit(.minutes(5)))
struct TransportTests {
  @Test("The example's Unix sockets satisfy the transport contract")
  func trial() async throws {
    let path = socketPath()
    try await TransportTrial(UnixSockets(), at: path, nobodyAt: path + "-nobody").run(seeds: 1...2)
  }

  @Test("Three replicas agree, one resumes after a restart, and a fourth receives a snapshot of several megabytes")
  func agreement() async throws {
    let group = try replicas(over: UnixSockets()) {
      $0.snapshotEvery = 40
      $0.keepEntries = 1
    }
    let page = String(repeating: "x", count: 100_000)
    for number in 1...50 { #expect(try await group[2].submit(page, within: patient) == number) }
    await group.stop(3)
    #expect(try await group[1].submit("without the third", within: patient) == 51)
    group.start(3)
    #expect(try await group[3].read(50, within: patient) == "without the third")
    // Compacted entries are available only in the snapshot.
    while try await group.firstIndex() <= LogIndex(40) { _ = try await group[1].submit("more", within: patient) }
    let path = socketPath()
    let newcomer = group.start(4, isFirstStart: true, listen: path)
    let events = newcomer.events
    try await group[2].add(4, at: path, within: patient)
    #expect(try await newcomer.read(0, within: patient) == page)
    await group.stopAll()
    var wasGivenSnapshot = false
    for await case .snapshotInstalled in events { wasGivenSnapshot = true }
    #expect(wasGivenSnapshot)
  }

  @Test("Nodes behind proxies have different listen and connect addresses")
  func proxies() async throws {
    let folder = socketPath()
    let group = try TestReplicas(3) {
      $0.members = [1: "one", 2: "two", 3: "three"]
      $0.listen = "\(folder)-\($0.members[$0.node]!)"
      $0.transport = Proxies(folder: folder)
    }
    #expect(try await group[1].submit("first", within: patient) == 1)
    await group.stop(2)
    group.start(2)
    #expect(try await group[2].submit("second", within: patient) == 2)
    await group.stopAll()
  }

  @Test("A failed stream is treated as a broken connection: each command takes effect once")
  func failures() async throws {
    let sockets = WatchedSockets(failingAfter: 20_000)
    let group = try replicas(over: sockets)
    for number in 1...100 {
      let node = NodeID(UInt32(number % 3 + 1))
      #expect(try await group[node].submit(String(repeating: "x", count: 1_000), within: patient) == number)
    }
    await group.stopAll()
    #expect(sockets.counts.opened > 6)
    #expect(sockets.counts.closed == sockets.counts.opened)
  }

  @Test("A node stops even if its streams are blocked, and closes each of them once")
  func stall() async throws {
    let sockets = WatchedSockets()
    let group = try replicas(over: sockets)
    _ = try await group[1].submit("first", within: patient)
    sockets.stall()
    await group.stopAll()
    #expect(sockets.counts.opened > 0)
    #expect(sockets.counts.closed == sockets.counts.opened)
  }

  @Test("A stopped group leaks no file descriptors")
  func descriptors() async throws {
    // In a separate process, so that no other test opens files.
    await #expect(processExitsWith: .success) {
      func runOnce() async throws {
        let group = try replicas(over: UnixSockets())
        _ = try await group[1].submit("first", within: patient)
        await group.stopAll()
      }
      func open() throws -> Int { try FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd").count }
      // Warm up: the process opens some descriptors once and keeps them.
      try await runOnce()
      try await Task.sleep(for: .seconds(1))
      let before = try open()
      try await runOnce()
      // The last reference to a stream may be released a little later.
      while try open() > before { try await Task.sleep(for: .milliseconds(10)) }
    }
  }

  @Test("Certificates are also required over custom streams")
  func certificates() async throws {
    let folder = NSTemporaryDirectory() + "eraft-service-\(UUID().uuidString)"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let issuer = try CertificateAuthority(days: 1)
    try issuer.authority.write(toFile: "\(folder)/authority.pem", atomically: true, encoding: .utf8)
    for node in 1...3 {
      // The third node has another node's certificate.
      let (certificate, key) = try issuer.make(node == 3 ? "node-4" : "node-\(node)")
      try certificate.write(toFile: "\(folder)/\(node).pem", atomically: true, encoding: .utf8)
      try key.write(toFile: "\(folder)/\(node).key", atomically: true, encoding: .utf8)
    }
    let group = try replicas(over: UnixSockets()) {
      let own = "\(folder)/\($0.node.rawValue)"
      $0.certificates = .init(certificate: own + ".pem", key: own + ".key", authority: folder + "/authority.pem")
    }
    for number in 1...20 { #expect(try await group[1].submit("note", within: patient) == number) }
    let stranger = await #expect(throws: ReplicaError.self) {
      try await group[3].submit("unheard", within: .seconds(2))
    }
    #expect(stranger?.reason == .deadline)
    await group.stopAll()
  }

  @Test("Start-up fails with the reason if the transport cannot listen, and addresses are validated")
  func refusals() async throws {
    func refusal(at address: String) async throws -> String {
      var configuration = ReplicaConfiguration(
        group: "notes", node: 1, members: [1: address],
        directory: NSTemporaryDirectory() + "eraft-service-\(UUID().uuidString)", isFirstStart: true)
      configuration.transport = UnixSockets()
      defer { try? FileManager.default.removeItem(atPath: configuration.directory) }
      let replica = Replica(Notebook(), configuration)
      return await #expect(throws: ReplicaError.self) { try await replica.run() }?.description ?? ""
    }
    #expect(
      try await refusal(at: "/nonexistent/1")
        == "the node cannot start: the transport cannot listen at /nonexistent/1: No such file or directory")
    #expect(
      try await refusal(at: "").hasPrefix("members[n1]: found an address of 0 bytes, expected 1 to 1024"))
  }
}
