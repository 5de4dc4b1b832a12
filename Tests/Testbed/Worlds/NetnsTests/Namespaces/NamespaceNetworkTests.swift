import Glibc
import RaftBase
import RaftNetworkModel
import Testing

@testable import RaftNetns

/// Whether this process can create namespaces; tests that need them are skipped otherwise.
private let isAllowed = NamespaceNetwork.refusal() == nil

@Suite("A network of namespaces", .enabled(if: isAllowed, "this process may not make network namespaces"))
struct NamespaceNetworkTests {
  /// The interfaces that a thread sees, in order of their names.
  static func interfaces() -> Set<String> {
    guard let first = if_nameindex() else { return [] }
    defer { if_freenameindex(first) }
    var names: Set<String> = []
    var next = first
    while let name = next.pointee.if_name {
      names.insert(String(cString: name))
      next += 1
    }
    return names
  }

  static func names(of network: NamespaceNetwork) -> [String] {
    NamespaceDirectory.names().filter { $0.hasPrefix(network.name + "-") }
  }

  @Test func everyHostHasOneLinkToTheWAN() throws {
    let network = try NamespaceNetwork()
    defer { network.remove() }
    let home = Self.interfaces()
    #expect(try network.addHosts(2) == 1..<3)
    #expect(try network.addHosts(25) == 3..<28)
    #expect(network.run(in: .host(27)) { Self.interfaces() } == ["lo", "wan0"])
    #expect(network.run(in: .wideArea) { Self.interfaces() } == Set((1...27).map { "n\($0)" } + ["lo"]))
    #expect(Self.interfaces() == home, "the thread is back where it was")
    #expect(Self.names(of: network).count == 28)
  }

  @Test(arguments: CongestionControl.allCases) func aHostGetsAnAllowedCongestionControl(wanted: CongestionControl)
    throws
  {
    let setting = "/proc/sys/net/ipv4/tcp_congestion_control"
    let network = try NamespaceNetwork()
    defer { network.remove() }
    _ = try network.addHosts(1)
    let (machine, algorithm) = (KernelFile.read(setting), NamespaceNetwork.congestionControl(for: wanted))
    #expect(algorithm == .reno || (algorithm == .cubic && wanted == .cubic))
    try network.setCongestionControl(algorithm, ofHost: 1)
    #expect(network.run(in: .host(1)) { KernelFile.read(setting) } == algorithm.rawValue + "\n")
    #expect(KernelFile.read(setting) == machine)
  }

  @Test func aHostReachesItselfUnderItsAddress() throws {
    let network = try NamespaceNetwork()
    defer { network.remove() }
    _ = try network.addHosts(2)
    // Only an address of the namespace's own can be bound to.
    func canBind(to address: String) -> Bool {
      let socket = Glibc.socket(AF_INET, Int32(SOCK_DGRAM.rawValue), 0)
      defer { close(socket) }
      var place = sockaddr_in()
      place.sin_family = sa_family_t(AF_INET)
      inet_pton(AF_INET, address, &place.sin_addr)
      return withUnsafePointer(to: &place) { pointer in
        pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
          bind(socket, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
        }
      }
    }
    #expect(network.run(in: .host(2)) { canBind(to: NamespaceNetwork.address(ofHost: 2)) })
    #expect(!network.run(in: .host(1)) { canBind(to: NamespaceNetwork.address(ofHost: 2)) })
  }

  @Test func anErrorPropagatesAndTheOriginalNamespaceIsRestored() throws {
    struct Failure: Error {}
    let network = try NamespaceNetwork()
    defer { network.remove() }
    let home = Self.interfaces()
    #expect(throws: Failure.self) { try network.run(in: .wideArea) { () throws(Failure) in throw Failure() } }
    #expect(Self.interfaces() == home)
  }

  @Test func removingLeavesNothing() throws {
    let network = try NamespaceNetwork()
    _ = try network.addHosts(3)
    #expect(Self.names(of: network).count == 4)
    network.remove()
    #expect(Self.names(of: network) == [])
    network.remove()
    #expect(throws: NamespaceError.removed) { try network.addHosts(1) }
    #expect(network.run(in: .host(9)) { Self.interfaces() } == ["lo"], "who comes too late finds nothing to reach")
  }

  @Test func releasingTheNetworkRemovesIt() throws {
    var network: NamespaceNetwork? = try NamespaceNetwork()
    let name = try #require(network?.name)
    #expect(NamespaceDirectory.names().contains(name + "-wan"))
    network = nil
    #expect(!NamespaceDirectory.names().contains(name + "-wan"))
  }

  @Test func aSweepRemovesOnlyTheNamespacesOfDeadProcesses() throws {
    let living = try NamespaceNetwork()
    defer { living.remove() }
    // Their owner is alive while they are created, because another test may create a network, and sweep, at any time.
    let process = try PipedProcess(["sh", "-c", "cut -d' ' -f1,22 /proc/$$/stat; exec cat"], errors: .shared)
    var lines: [String] = []
    while lines.isEmpty, process.output != nil { lines += process.takeLines() }
    let numbers = try #require(lines.first).split(separator: " ").compactMap { UInt64($0) }
    let owner = ProcessIdentity(number: Int32(numbers[0]), start: numbers[1])
    let left = ["wan", "1"].map { NamespaceName(owner: owner, network: 1, place: $0).text }
    let foreign = "eraft-test-\(getpid())"
    try IPTool.run(batch: (left + [foreign]).map { "netns add \($0)" })
    defer { NamespaceDirectory.remove(foreign) }
    NamespaceNetwork.sweep()
    #expect(Set(NamespaceDirectory.names()).isSuperset(of: left))
    process.end()
    NamespaceNetwork.sweep()
    let names = NamespaceDirectory.names()
    #expect(!names.contains(left[0]) && !names.contains(left[1]))
    #expect(names.contains(living.name + "-wan"))
    #expect(names.contains(foreign))
  }

  @Test func aFailedCreationIsRolledBack() throws {
    let network = try NamespaceNetwork()
    defer { network.remove() }
    // The second host's name is already taken.
    try IPTool.run(batch: ["netns add \(network.name)-2"])
    #expect(throws: NamespaceError.self) { try network.addHosts(2) }
    #expect(Self.names(of: network) == [network.name + "-wan"])
  }

  @Test func anUnprivilegedUserCanUseAUserNamespace() throws {
    // What `ip` can do there is all that a network needs.
    let script = "ip netns add a && ip link add n1 type veth peer name wan0 netns a && ip netns"
    let command = NamespaceNetwork.rootless(["sh", "-c", "PATH=$PATH:/usr/sbin; " + script])
    let asNobody = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--"]
    let result = try #require(Program.output(of: (geteuid() == 0 ? asNobody : []) + command))
    withKnownIssue("this system forbids user namespaces", isIntermittent: true) {
      #expect(result.hasPrefix("a"))
    } when: {
      result.contains("unshare failed")
    }
  }
}

/// Runs programs to completion.
private enum Program {
  /// A program's combined stdout and stderr.
  static func output(of command: [String]) -> String? {
    let quoted = command.map {
      "'" + $0.split(separator: "'", omittingEmptySubsequences: false).joined(separator: "'\\''") + "'"
    }
    guard let pipe = popen(quoted.joined(separator: " ") + " 2>&1", "r") else { return nil }
    defer { pclose(pipe) }
    var bytes = [UInt8](repeating: 0, count: 4_096)
    let count = fread(&bytes, 1, bytes.count, pipe)
    return String(decoding: bytes.prefix(count), as: UTF8.self)
  }
}
