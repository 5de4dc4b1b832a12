import Foundation
import NIOCore
import Raft
import RaftExperiment
import RaftKeyValue
import RaftWire
import Testing

@testable import RaftRuntime

/// The send queue of a connection between nodes.
@Suite(.serialized) struct FrameLanesTests {
  private static func envelope(_ message: Message) -> Envelope {
    Envelope(from: NodeID(1), to: NodeID(2), message: message)
  }

  private static func entries(_ bytes: Int, round: UInt64 = 1) -> Envelope {
    envelope(
      .appendEntries(
        AppendEntries(
          term: Term(1), round: Round(round), previous: .zero, commit: .zero,
          entries: [Entry(term: Term(1), payload: .command(Array(repeating: 7, count: bytes)))])))
  }

  private static func beat(_ round: UInt64) -> Envelope {
    envelope(.heartbeat(Heartbeat(term: Term(1), round: Round(round), commit: .zero)))
  }

  private static func add(_ envelope: Envelope, to lanes: inout SendQueue, _ encoder: inout BatchEncoder) {
    lanes.add(envelope, size: encoder.size(of: envelope), by: &encoder)
  }

  @Test func urgentFramesGoFirstAndAllOthersKeepTheirOrder() throws {
    var (lanes, encoder) = (SendQueue(allocator: ByteBufferAllocator()), BatchEncoder())
    let sizes = [100, 70_000, 20, 30_000, 40_000, 5]
    for (place, size) in sizes.enumerated() {
      Self.add(Self.entries(size, round: UInt64(place)), to: &lanes, &encoder)
      Self.add(Self.beat(UInt64(place)), to: &lanes, &encoder)
    }
    let first = lanes.takeUrgent()
    let urgent = try #require(first)
    #expect(urgent.frames == 6)
    let nothing = lanes.takeUrgent()
    #expect(nothing == nil)
    #expect(rounds(urgent.bytes) == [0, 1, 2, 3, 4, 5])
    var others: [SendQueue.Portion] = []
    while let next = lanes.takeNext() { others.append(next) }
    #expect(others.map(\.frames) == [2, 3, 1], "a portion ends with the frame that fills it")
    #expect(others.flatMap { rounds($0.bytes) } == [0, 1, 2, 3, 4, 5])
    #expect(lanes.isEmpty && lanes.waiting == 0)
  }

  @Test func theQueueIsBounded() {
    var (lanes, encoder) = (SendQueue(allocator: ByteBufferAllocator()), BatchEncoder())
    while lanes.hasSpareCapacity(isUrgent: false) { Self.add(Self.entries(1 << 20), to: &lanes, &encoder) }
    #expect(lanes.waiting >= SendQueue.choke.high && lanes.waiting < SendQueue.choke.high + (2 << 20))
    // Urgent frames have a separate limit.
    var urgentCount = 0
    while lanes.hasSpareCapacity(isUrgent: true) {
      Self.add(Self.beat(1), to: &lanes, &encoder)
      urgentCount += 1
    }
    let urgent = lanes.takeUrgent()!
    #expect(urgentCount > 1_000 && urgent.bytes.readableBytes < SendQueue.mostUrgent + 100)
    // The queue accepts nothing new until it has mostly drained.
    while !lanes.hasSpareCapacity(isUrgent: false) { _ = lanes.takeNext() }
    #expect(lanes.waiting <= SendQueue.choke.low && lanes.waiting > SendQueue.choke.low - (2 << 20))
  }

  /// The leader queues 12 MB for a follower that is not reading, and then a heartbeat.
  @Test func aHeartbeatOvertakesFramesNotYetInTheSocketBuffer() async throws {
    let count = 48
    var attempts = 0
    var rounds: [UInt64] = []
    while rounds.isEmpty {
      attempts += 1
      do {
        rounds = try await Self.roundsOfSlowFollower(count)
      } catch let problem as TestProblem {
        // On a busy machine, the node may disconnect the follower before it starts to read.
        guard attempts < 5 else { throw problem }
      }
    }
    let place = try #require(rounds.firstIndex(of: 1_000))
    #expect(place < count / 2, "\(place) messages of 256 KiB went before the heartbeat")
    #expect(rounds.filter { $0 != 1_000 } == Array(1...UInt64(count)))
  }

  /// The rounds, in arrival order, of `count` appends and of a heartbeat that is sent while the socket buffer is full.
  private static func roundsOfSlowFollower(_ count: Int) async throws -> [UInt64] {
    let peer = try SlowPeer(NodeID(2))
    let group = TestGroup()
    let node = try await group.start(NodeID(1), .voter, creates: true) { configuration in
      configuration.nodes = [
        KnownNode(node: NodeID(1), role: .voter, address: configuration.listen),
        KnownNode(node: NodeID(2), role: .voter, address: peer.address),
      ]
      // No node campaigns during the test.
      configuration.group.raft.electionTimeout = .seconds(60)...(.seconds(61))
    }
    let host = node.host
    try await eventually("the connection is not in use") {
      // On a busy machine, the node may abandon a connection attempt and make another.
      try await onThread { try peer.acceptHandshake() }
      return try await host.loop.submit { host.peers[NodeID(2)]?.isUp == true }.get()
    }
    try await host.loop.submit {
      for number in 1...count { host.peers.send(Self.entries(1 << 18, round: UInt64(number))) }
      host.turns.schedule()
    }.get()
    // Wait for the socket buffer to fill.
    try await Task.sleep(for: .milliseconds(300))
    try await host.loop.submit {
      host.peers.send(Self.beat(1_000))
      host.turns.schedule()
    }.get()
    try await Task.sleep(for: .milliseconds(100))
    do {
      let rounds = try await onThread { try peer.rounds(count + 1) }
      await group.stopAll()
      return rounds
    } catch {
      await group.stopAll()
      throw error
    }
  }
}

/// The rounds of the messages in a buffer.
private func rounds(_ buffer: ByteBuffer) -> [UInt64] {
  var frames = Frames()
  buffer.withUnsafeReadableBytes { try! frames.take($0) }
  return frames.rounds
}

/// Decodes messages from a byte stream and records their rounds.
private struct Frames: ~Copyable {
  var rounds: [UInt64] = []
  private var splitter = FrameSplitter(limits: FrameLimits())

  mutating func take(_ chunk: UnsafeRawBufferPointer) throws {
    var cursor = 0
    while let raw = try splitter.next(in: chunk, from: &cursor) {
      guard case .message(let envelope) = try FrameDecoder().frame(raw) else { continue }
      switch envelope.message {
      case .appendEntries(let message): rounds.append(message.round.rawValue)
      case .heartbeat(let message): rounds.append(message.round.rawValue)
      default: break
      }
    }
  }
}

/// A node simulated by the test, which reads only on request.
private final class SlowPeer: @unchecked Sendable {
  let address: NetworkAddress
  private let node: NodeID
  private let listener: Int32
  private var connection: Int32 = -1

  init(_ node: NodeID) throws {
    self.node = node
    address = NetworkAddress(host: "127.0.0.1", port: try FreePort.next())
    listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    // The receive buffer size: how much the kernel accepts while nothing is read.
    var room: Int32 = 1 << 16
    setsockopt(listener, SOL_SOCKET, SO_RCVBUF, &room, socklen_t(MemoryLayout<Int32>.size))
    var own = sockaddr_in()
    own.sin_family = sa_family_t(AF_INET)
    own.sin_port = address.port.bigEndian
    own.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    let isBound = withUnsafePointer(to: &own) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(listener, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
      }
    }
    guard isBound, listen(listener, 1) == 0 else { throw TestProblem("cannot listen on \(address)") }
  }

  deinit {
    if connection >= 0 { close(connection) }
    close(listener)
  }

  /// Accepts the node's connection and responds to its handshake. Returns soon if there is none.
  func acceptHandshake() throws {
    var call = pollfd(fd: listener, events: Int16(POLLIN), revents: 0)
    guard poll(&call, 1, 100) == 1 else { return }
    if connection >= 0 { close(connection) }
    connection = accept(listener, nil, nil)
    var timeout = timeval(tv_sec: 20, tv_usec: 0)
    setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
    var bytes = [UInt8](repeating: 0, count: 4_096)
    guard recv(connection, &bytes, bytes.count, 0) > 0 else { return }
    let own = NodeIntroduction(node: node, incarnation: 1, role: .voter, locality: Locality(0), site: "local")
    let welcome = Welcome(node: own, groupCount: 1)
    let answer = FrameEncoder.bytes(of: .helloReply(.accepted(welcome)), group: .first)
    guard send(connection, answer, answer.count, 0) == answer.count else { throw TestProblem("cannot answer") }
  }

  /// Reads `count` messages, and returns their rounds.
  func rounds(_ count: Int) throws -> [UInt64] {
    var frames = Frames()
    var bytes = [UInt8](repeating: 0, count: 1 << 18)
    while frames.rounds.count < count {
      let size = recv(connection, &bytes, bytes.count, 0)
      guard size > 0 else { throw TestProblem("found \(frames.rounds.count) messages, expected \(count)") }
      try bytes.withUnsafeBytes { try frames.take(UnsafeRawBufferPointer(rebasing: $0[..<size])) }
    }
    return frames.rounds
  }
}
