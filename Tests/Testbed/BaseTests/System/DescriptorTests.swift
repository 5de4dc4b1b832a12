import Foundation
import Raft
import RaftBase
import Testing

@Suite("Descriptors")
struct DescriptorTests {
  @Test("all bytes arrive despite partial writes to a pipe", .timeLimit(.minutes(1)))
  func sending() async throws {
    let pipe = try PipeEnds()
    let bytes = (0..<300_000).map { UInt8(truncatingIfNeeded: $0 &* 31 >> 3) }
    let reader = try SystemThread {
      var found: [UInt8] = []
      var buffer = [UInt8](repeating: 0, count: 1_000)
      while case .bytes(let count) = buffer.withUnsafeMutableBytes({ Descriptor.read(pipe.read, into: $0) }) {
        found += buffer[..<count]
      }
      if found != bytes { Issue.record("found \(found.count) bytes, expected \(bytes.count) others") }
    }
    #expect(Descriptor.send(bytes, over: pipe.write))
    close(pipe.write)
    reader.join()
    close(pipe.read)
  }

  @Test("sending to a closed pipe fails, and does not kill the process")
  func goneReader() throws {
    let pipe = try PipeEnds()
    defer { close(pipe.write) }
    close(pipe.read)
    #expect(eventually { !Descriptor.send([1], over: pipe.write) })
  }

  @Test("file errors name the operation and the reason")
  func files() throws {
    let file = open("/dev/full", O_RDWR | O_CLOEXEC)
    defer { close(file) }
    let written = #expect(throws: SystemError.self) {
      try [1, 2, 3].withUnsafeBytes { try Descriptor.writeAll(file, $0) }
    }
    #expect(written == SystemError("write", ENOSPC))
    var byte: [UInt8] = [0]
    let read = #expect(throws: SystemError.self) {
      try byte.withUnsafeMutableBytes { try Descriptor.readSome(-1, into: $0) }
    }
    #expect(read == SystemError("read", EBADF))
  }
}

@Suite("Free ports", .serialized)
struct FreePortsTests {
  /// Ports that no concurrent test probes.
  private static let own: Range<UInt16> = 2_100..<2_200

  private func listener(at port: UInt16) throws -> Int32 {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    return try withUnsafeBytes(of: &address) {
      try TCPSocket.listener(at: $0.assumingMemoryBound(to: sockaddr.self).baseAddress!, socklen_t($0.count))
    }
  }

  @Test("no port is allocated twice, and none that has a listener")
  func choosing() throws {
    let range: Range<UInt16> = 2_000..<2_040
    let (listener, taken) = try FreePorts.take(in: range)
    defer { close(listener) }
    #expect(listen(listener, 1) == 0)
    #expect(!FreePorts.isFree(taken))
    #expect(TCPSocket.roundTrips(to: "127.0.0.1", port: taken, count: 2).count == 2)
    let others = try FreePorts.choose(20, in: range)
    #expect(Set(others).count == 20 && !others.contains(taken))
    #expect(throws: SystemError.self) { try FreePorts.choose(41, in: range) }
  }

  @Test("a process that is spawned while a port is probed does not inherit the socket")
  func inheritance() throws {
    let (socket, port) = try FreePorts.take(in: Self.own)
    let program = try PipedProcess(["cat"], errors: .shared)
    close(socket)
    #expect(eventually { FreePorts.isFree(port) })
    #expect(program.finish(within: nil) == .exit(code: 0))
  }

  @Test("a node's listening socket is exclusive and close-on-exec")
  func listeners() throws {
    let port = try FreePorts.choose(1, in: Self.own)[0]
    let first = try listener(at: port)
    #expect(fcntl(first, F_GETFD) == FD_CLOEXEC)
    #expect(listen(first, 1) == 0)
    #expect(throws: SystemError("the address", EADDRINUSE)) { try listener(at: port) }
    close(first)
    #expect(eventually { (try? listener(at: port)).map(close) != nil })
  }

  @Test(
    "a probed port is free immediately, even if a starting child process has inherited the socket")
  func lingeringCopy() throws {
    let (socket, port) = try FreePorts.take(in: Self.own)
    let copy = fcntl(socket, F_DUPFD_CLOEXEC, 0)
    defer { close(copy) }
    #expect(throws: SystemError("the address", EADDRINUSE)) { try listener(at: port) }
    TCPSocket.closeForReuse(socket)
    let node = try listener(at: port)
    defer { close(node) }
    #expect(listen(node, 1) == 0)
  }

  @Test("the error for a non-local address names it")
  func foreignAddress() {
    let error = #expect(throws: SystemError.self) { try FreePorts.choose(1, at: "192.0.2.1", in: 2_000..<2_003) }
    #expect(
      error?.description
        == "found 0 free ports at 192.0.2.1, expected 1 from 2000 to 2002: cannot assign requested address")
  }
}
