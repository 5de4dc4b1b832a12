import Foundation
import Glibc
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValueNode
import RaftNetworkModel
import RaftNodeConfig
import RaftRuntime
import RaftTraces
import RaftWire

/// Runs nodes and clients on machines that are reached over ssh, and uses the real network between them.
///
/// Senders enforce partitions, as on loopback. The spec's links are emulated on top of the real ones only if the spec
/// says so. Nodes authenticate each other with certificates issued for the run. Admin requests use the machine's ssh
/// connection, so the driver needs no other route to the nodes.
final class RemoteTestbed: Testbed {
  /// The number of round trips measured between two machines.
  private static let measurements = 9
  /// The file in the run directory with the median round trip for each pair of sites.
  private static let matrix = "measured-links.csv"

  /// How many connections may be unauthenticated at a time. An sshd, such as a jump host's, drops some beyond ten (`MaxStartups`).
  private static let concurrentLogins = 6

  private let cluster: ClusterID
  private let executable: String
  private let interruption: InterruptionSource?
  private let scratch: GuardedDirectory
  private let authority: CertificateAuthority
  private let administrator: Administrator
  private let hosts: [HostConnection]
  /// The median round trip for each pair of sites, in nanoseconds.
  private let roundTrips: [(key: SitePair, value: Int64)]
  private var ports = PortPool()
  private var places: [NetworkEndpoint: Place] = [:]
  private var ways: [Remark] = []
  private var drifts: [Remark] = []
  /// Why each unreachable machine was lost, by host index.
  private var losses: [Int: Remark] = [:]
  /// When the run began; nil before.
  private var origin: Instant?
  /// The machines' clocks at that time.
  private var firstClocks: [HostClock] = []

  /// An unordered pair of sites whose round trip was measured.
  private struct SitePair: Hashable {
    var from: String
    var to: String

    init(from: String, to: String) { (self.from, self.to) = (min(from, to), max(from, to)) }
  }

  /// Where an endpoint runs.
  private struct Place {
    var host: Int
    /// Its subdirectory of the run's directory.
    var directory: String
    var address: NetworkAddress
    /// The local address that is forwarded to it.
    var forwarded: NetworkAddress
    var hasFiles = false
    var isReleased = false
    var egress: Bandwidth?
  }

  /// Connects to all machines of a plan, and copies the program to them.
  init(_ plan: HostPlan, ports: Range<UInt16>, cluster: ClusterID, executable: String) throws {
    (self.cluster, self.executable, interruption) = (cluster, executable, plan.interruption)
    let scratch = try GuardedDirectory.temporary()
    self.scratch = scratch
    let program = try RemoteProgram(executable)
    var hosts: [HostConnection] = []
    do {
      var plan = plan
      // ssh puts this path unquoted into the command for a jump host.
      if let path = plan.sshConfiguration, ShellWord.quoted(path) != path, FileManager.default.fileExists(atPath: path)
      {
        plan.sshConfiguration = "\(scratch.path)/ssh_config"
        try FileManager.default.createSymbolicLink(atPath: "\(scratch.path)/ssh_config", withDestinationPath: path)
      }
      for machine in plan.machines {
        if hosts.count >= Self.concurrentLogins { try hosts[hosts.count - Self.concurrentLogins].awaitLogin() }
        hosts.append(
          try HostConnection(
            machine, plan, program, ports: ports, run: "run-\(cluster)-\(hosts.count)", scratch: scratch.path,
            number: hosts.count))
      }
      for host in hosts { try host.awaitLogin() }
      for host in hosts { try host.arrive(with: program) }
      roundTrips = try Self.measureRoundTrips(between: hosts)
      authority = try CertificateAuthority(days: 30)
      for (name, text) in try Self.makeFiles(for: "admin", by: authority) {
        try Data(text.utf8).write(to: URL(fileURLWithPath: "\(scratch.path)/\(name)"))
      }
      administrator = try Administrator(of: cluster, tls: Self.files(in: scratch.path + "/"))
    } catch {
      for host in hosts { host.end() }
      scratch.remove()
      throw error
    }
    self.hosts = hosts
  }

  deinit { close() }

  // MARK: Certificates

  private static func files(in directory: String) -> TLSFiles {
    var files = TLSFiles()
    files.certificate = directory + "certificate.pem"
    files.key = directory + "key.pem"
    files.authority = directory + "authority.pem"
    return files
  }

  /// Issues a certificate, and returns the names and contents of the files that ``files(in:)`` refers to.
  private static func makeFiles(for name: String, by authority: CertificateAuthority) throws -> [(String, String)] {
    let own = try authority.make(name)
    return [("certificate.pem", own.certificate), ("key.pem", own.key), ("authority.pem", authority.authority)]
  }

  // MARK: Endpoints

  var sendersDelay: Bool { true }

  var sharesFiles: Bool { false }

  func allocateAddress(_ endpoint: NewEndpoint) throws -> NetworkAddress {
    let number = try host(for: endpoint)
    let host = hosts[number]
    var place = Place(
      host: number, directory: "", address: NetworkAddress(host: host.address, port: 0),
      forwarded: NetworkAddress(host: "127.0.0.1", port: 0))
    switch endpoint.end {
    case .clients(let site): place.directory = "clients-\(site.rawValue)"
    case .node(let node):
      place.directory = "node-\(node.rawValue)"
      place.address.port = UInt16(try host.ask("port \(host.listeningPlace)", "port", 2)[1]) ?? 0
      place.forwarded.port = try ports.take()
      try host.forward(place.forwarded.port, to: place.address.port)
    }
    place.egress = endpoint.egress
    places[endpoint.end] = place
    return place.address
  }

  func hasRoom(for guest: HostMachine.Guest, at site: String) -> Bool { !hosts(for: guest, at: site).isEmpty }

  func release(_ node: NodeID) { places[.node(node)]?.isReleased = true }

  var lostNodes: [NodeID] { losses.keys.flatMap(nodes(on:)).sorted() }

  private func hosts(for guest: HostMachine.Guest, at site: String) -> [Int] {
    hosts.indices.filter { number in
      let machine = hosts[number].machine
      guard machine.site == site, machine.takes(guest), hosts[number].loss == nil else { return false }
      return guest == .clients || nodes(on: number).count < machine.nodes ?? .max
    }
  }

  /// The least loaded host at an endpoint's site that accepts its kind.
  private func host(for endpoint: NewEndpoint) throws -> Int {
    let fit = hosts(for: endpoint.guest, at: endpoint.siteName)
    guard let best = fit.min(by: { (nodes(on: $0).count, $0) < (nodes(on: $1).count, $1) }) else {
      let there = hosts.filter { $0.machine.site == endpoint.siteName }.map(\.machine.address).joined(separator: ", ")
      throw RunError(
        "\(hosts[0].machine.origin.text): no machine at \(endpoint.siteName) has room for \(endpoint.name), a \(endpoint.guest): "
          + (there.isEmpty ? "there is none" : "there are \(there)"))
    }
    return best
  }

  private func nodes(on host: Int) -> [NodeID] {
    places.compactMap { end, place in
      if case .node(let node) = end, place.host == host, !place.isReleased { node } else { nil }
    }
  }

  func adapt(_ configuration: inout NodeConfiguration, to links: LinkPlan) {
    configuration.links = links
    configuration.egress = places[.node(configuration.node)]?.egress
    configuration.tls = Self.files(in: "")
    configuration.interruption = interruption
    if let place = places[.node(configuration.node)] { configuration.listen.host = hosts[place.host].listeningAddress }
  }

  func clock(of end: NetworkEndpoint) -> HostClock { places[end].map { hosts[$0.host].clock } ?? HostClock() }

  // MARK: Processes

  func start(_ command: [String], errors: String, for end: NetworkEndpoint) throws -> PipedProcess {
    guard var place = places[end] else { throw RunError("\(end) stands on no machine") }
    let host = hosts[place.host]
    // Its directory and its port must be free again.
    _ = try host.ask("end \(place.directory)")
    if !place.hasFiles {
      for (name, text) in try Self.makeFiles(for: place.directory, by: authority) {
        try host.write(Array(text.utf8), to: "\(place.directory)/\(name)")
      }
      place.hasFiles = true
      places[end] = place
    }
    // Copy the local files that the arguments name to the remote machine.
    let arguments = try command.dropFirst().map { argument in
      guard argument.hasPrefix("/"), let data = FileManager.default.contents(atPath: argument) else { return argument }
      let name = URL(fileURLWithPath: argument).lastPathComponent
      try host.write([UInt8](data), to: "\(place.directory)/\(name)")
      if name == ProcessDirectory.specName {
        let folder = URL(fileURLWithPath: argument).deletingLastPathComponent()
        for input in try InputFile.paths(in: folder.path) {
          let bytes = [UInt8](try Data(contentsOf: folder.appendingPathComponent(input)))
          try host.write(bytes, to: "\(place.directory)/\(input)")
        }
      }
      return name
    }
    return try host.start(arguments, in: place.directory, errors: errors)
  }

  func signal(_ number: Int32, to process: PipedProcess, of end: NetworkEndpoint) {
    guard let place = places[end] else { return }
    hosts[place.host].tell("signal \(place.directory) \(number)")
  }

  func administrator(of node: NodeID) -> Administrator { administrator }

  func administeredAddress(of node: NodeID, listeningAt address: NetworkAddress) -> NetworkAddress {
    places[.node(node)]?.forwarded ?? address
  }

  // MARK: Links

  /// Throws if a machine cannot reach another.
  private static func measureRoundTrips(between hosts: [HostConnection]) throws -> [(key: SitePair, value: Int64)] {
    // All machines measure concurrently, each one path at a time.
    for (number, host) in hosts.enumerated() {
      for other in number + 1..<hosts.endIndex {
        try host.send("reach \(hosts[other].address) \(hosts[other].probePort) \(Self.measurements)")
      }
    }
    var taken: [SitePair: [Int64]] = [:]
    for (number, host) in hosts.enumerated() {
      for other in hosts[(number + 1)...] {
        let times = try host.words("reach", 1, within: .seconds(60)).dropFirst().compactMap { Int64($0) }
        guard !times.isEmpty else {
          throw host.refusal("it does not reach \(other.machine.address) at \(other.address)")
        }
        taken[SitePair(from: host.machine.site, to: other.machine.site), default: []] += times
      }
    }
    return taken.mapValues { $0.sorted()[$0.count / 2] }.sorted {
      ($0.key.from, $0.key.to) < ($1.key.from, $1.key.to)
    }
  }

  func physicalRoundTrip(between one: String, and other: String) -> TimeSpan {
    .nanoseconds(roundTrips.first { Set([$0.key.from, $0.key.to]) == [one, other] }?.value ?? 0)
  }

  /// Writes the round trips as a latency matrix that other runs can use.
  func open(_ network: Network, in directory: ProcessDirectory, executable: String) throws {
    guard !roundTrips.isEmpty else { return }
    let rows = roundTrips.map { pair, time in "\(pair.from),\(pair.to),\(Self.milliseconds(time))\n" }
    try Data("from,to,rtt_ms\n\(rows.joined())".utf8).write(to: URL(fileURLWithPath: "\(directory.run)/\(Self.matrix)"))
    let texts = roundTrips.map { pair, time in "\(pair.from) to \(pair.to) \(Self.milliseconds(time))" }
    ways = [Remark(.roundTrips, ["file": Self.matrix, "round_trips": texts.joined(separator: ", ")])]
  }

  func adopt(_ network: Network) {}

  func begin() { (origin, firstClocks) = (MonotonicClock.now, hosts.map(\.clock)) }

  private static func milliseconds(_ nanoseconds: Int64) -> String { String(format: "%.3f", Double(nanoseconds) / 1e6) }

  // MARK: Teardown

  var switchCommands: [(at: Instant, order: String)] { [] }

  /// A lost machine is a failure only before the run has started.
  func drainFailures() -> [String] {
    var failures: [String] = []
    for (number, host) in hosts.enumerated() where losses[number] == nil {
      host.check()
      guard let loss = host.loss else { continue }
      let seconds = origin.map { (MonotonicClock.now - $0).seconds } ?? 0
      losses[number] = Remark(.machineLost, ["machine": "\(host.machine.address)", "at_s": seconds, "reason": loss])
      if origin == nil { failures.append("\(host.refusal(loss))") }
    }
    return failures
  }

  func isLost(_ end: NetworkEndpoint) -> Bool {
    guard origin != nil, let place = places[end] else { return false }
    let host = hosts[place.host]
    // A process may be seen to exit before the shared connection is seen to close.
    let deadline = MonotonicClock.now + .milliseconds(300)
    host.check()
    while host.loss == nil, MonotonicClock.now < deadline {
      usleep(10_000)
      host.check()
    }
    return host.loss != nil
  }

  var remarks: [Remark] { losses.sorted { $0.key < $1.key }.map(\.value) + ways + drifts }

  func close() {
    guard !scratch.isRemoved else { return }
    let clocks = zip(hosts, firstClocks).map { host, first in
      let last = host.clock
      return
        "\(host.machine.address) \(Self.milliseconds(first.ahead.nanoseconds)) ± \(Self.milliseconds(first.error.nanoseconds)), "
        + "\(Self.milliseconds((last.ahead - first.ahead).nanoseconds)) more at the end"
    }
    drifts = [Remark(.clockOffsets, ["offsets": clocks.joined(separator: "; ")])]
    drifts += hosts.filter(\.clock.exceededDrift).map {
      Remark(.clockJumped, ["machine": "\($0.machine.address)", "ppm": Int(1_000_000 / HostClock.driftDivisor)])
    }
    for host in hosts { host.end() }
    scratch.remove()
  }
}
