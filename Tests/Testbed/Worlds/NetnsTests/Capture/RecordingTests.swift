import Foundation
import Glibc
import Raft
import RaftBase
import RaftNetworkModel
import RaftTraces
import Testing

@testable import RaftNetns

private let isAllowed = NamespaceNetwork.refusal() == nil

@Suite(
  "Packet captures of a running switch",
  .enabled(if: isAllowed, "this process may not make network namespaces"))
struct RecordingTests {
  private static var now: Int64 { Int64(Date().timeIntervalSince1970 * 1_000_000) * 1_000 }

  /// Two hosts behind a switch, and the directory of their run.
  private final class Run {
    let network: NamespaceNetwork
    let wide: RunningSwitch
    let sockets: [Int32]
    let scratch: Scratch
    let origin = RecordingTests.now
    var rows: [SwitchRow] = []
    var sent = 0

    init(link: LinkModel) throws {
      scratch = try Scratch()
      let network = try NamespaceNetwork()
      self.network = network
      _ = try network.addHosts(2)
      wide = try network.run(in: .wideArea) { () throws(SwitchError) in try RunningSwitch(seed: 3) }
      sockets = (1...2).map { host in
        let descriptor = network.run(in: .host(host)) { socket(AF_INET, Int32(SOCK_DGRAM.rawValue), 0) }
        // Without a listener, the other host would reply that the port is unreachable.
        Self.withAddress(of: host) { _ = bind(descriptor, $0, $1) }
        return descriptor
      }
      order([
        .host(SwitchHost(number: 1, endpoint: EndpointID(0), site: SiteID(0), name: "a")),
        .host(SwitchHost(number: 2, endpoint: EndpointID(1), site: SiteID(1), name: "b")),
        .link(from: SiteID(0), to: SiteID(1), link), .link(from: SiteID(1), to: SiteID(0), link),
        .origin(origin), .go,
      ])
    }

    deinit {
      for socket in sockets { close(socket) }
      network.remove()
    }

    func order(_ orders: [SwitchCommand]) {
      let at = Instant(nanoseconds: RecordingTests.now - origin)
      for report in wide.follow(orders) {
        if case .refused(let reason) = report { Issue.record("\(reason)") }
      }
      rows += orders.map { SwitchRow(at: at, order: $0.line) }
    }

    /// Sends datagrams from one host to the other, each with a different payload.
    func send(_ count: Int, from host: Int) {
      for _ in 0..<count {
        sent += 1
        var number = UInt64(sent)
        Self.withAddress(of: 3 - host) { _ = sendto(sockets[host - 1], &number, 8, 0, $0, $1) }
      }
    }

    private static func withAddress(of host: Int, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Void) {
      var address = sockaddr_in()
      address.sin_family = sa_family_t(AF_INET)
      address.sin_port = UInt16(7_000).bigEndian
      address.sin_addr.s_addr = HostAddress.address(of: host).bigEndian
      withUnsafePointer(to: &address) { pointer in
        pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
          body($0, socklen_t(MemoryLayout<sockaddr_in>.size))
        }
      }
    }

    /// Records while calling `step` repeatedly, until it returns false.
    func record(while step: () -> Bool) throws -> RecordingReport {
      let recorder = try network.run(in: .wideArea) { () throws(CaptureError) in
        try PacketRecorder(directory: scratch.file("capture"), limit: 100_000_000)
      }
      return try recorder.record { !step() }
    }

    /// Writes what a run would, and verifies it.
    func verify(_ bounds: LinkBounds) throws -> LinkReport {
      try? FileManager.default.removeItem(atPath: scratch.file("switch.csv"))
      let writer = try CSVWriter<SwitchRow>(path: scratch.file("switch.csv"))
      try writer.write(contentsOf: rows)
      _ = try writer.close()
      return try LinkVerification.verify(run: scratch.path, bounds: bounds)
    }
  }

  /// However busy the machine is, packets are late by less than this.
  private static let patient = LinkBounds(p50: .seconds(10), p99: .seconds(10))

  @Test func delaysAreThoseOfTheLinkAndNothingIsMissed() throws {
    let run = try Run(link: LinkModel(delay: .milliseconds(20)))
    var rounds = 0
    let report = try run.record {
      rounds += 1
      if rounds <= 100 {
        run.send(10, from: 1)
        run.send(5, from: 2)
      }
      usleep(5_000)
      return rounds < 150
    }
    #expect(report.packets == 3_000 && report.dropped == 0)
    let links = try run.verify(Self.patient)
    #expect(links.rows.map(\.packets) == [1_000, 500] && links.rows.map(\.lost) == [0, 0])
    #expect(links.outcome == .asConfigured && links.remarks == [])
    for row in links.rows {
      let (error, measured) = (try #require(row.error), try #require(row.measured))
      // A packet is released a few microseconds early, so that it arrives on time.
      #expect(measured.p50 >= .milliseconds(20) - .microseconds(5))
      print("\(row.from) to \(row.to): median off by \(error.p50), 99th percentile by \(error.p99)")
    }
  }

  @Test func aLinkThatDiffersFromItsConfigurationIsDetected() throws {
    let run = try Run(link: LinkModel(delay: .milliseconds(20)))
    var rounds = 0
    _ = try run.record {
      rounds += 1
      if rounds <= 50 { run.send(10, from: 1) }
      usleep(5_000)
      return rounds < 100
    }
    let lie = SwitchCommand.link(from: SiteID(0), to: SiteID(1), LinkModel(delay: .milliseconds(30)))
    run.rows[2].order = lie.line
    #expect(try run.verify(LinkBounds(p50: .milliseconds(5), p99: .seconds(10))).rows.first?.verdict == .early)
  }

  @Test func lossesAndPartitionsAreDistinguished() throws {
    var link = LinkModel(delay: .milliseconds(5))
    link.loss = 0.1
    let run = try Run(link: link)
    var rounds = 0
    _ = try run.record {
      rounds += 1
      if rounds == 100 { run.order([.cut(from: EndpointID(0), to: EndpointID(1))]) }
      if rounds == 200 { run.order([.join(from: EndpointID(0), to: EndpointID(1))]) }
      if rounds <= 300 { run.send(10, from: 1) }
      usleep(5_000)
      return rounds < 350
    }
    let row = try #require(try run.verify(Self.patient).rows.first)
    #expect(row.verdict == .ok && row.packets == 3_000 && row.lost > 1_000)
    // Without the partition, the packets that it blocked would count as unintended loss.
    run.rows.removeAll { $0.order.hasPrefix("cut") }
    #expect(try run.verify(Self.patient).rows.first?.verdict == .lossy)
  }
}
