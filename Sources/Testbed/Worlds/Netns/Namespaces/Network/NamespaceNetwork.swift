import Glibc
import PacketIntrinsics
import RaftBase
import Synchronization

/// Hosts in separate network namespaces, each connected by a veth pair to a shared wide-area namespace.
///
/// Host `h` has the interface `wan0` with the address ``address(ofHost:)``; its peer is the interface `n<h>` in the
/// wide-area namespace. No packet passes between hosts unless a program in the wide-area namespace forwards it.
///
/// The namespaces are named, so that `ip netns` lists them and they can be cleaned up after a process is killed. They
/// are deleted when the network is removed or deinitialized, and by a watchdog shell when this process exits for any
/// reason. Any leftovers are deleted when the next network is created on the machine. A namespace in which processes
/// still run persists, without its name, until they exit.
package final class NamespaceNetwork: Sendable {
  /// A namespace to run code in.
  package enum Place: Hashable, Sendable {
    /// The namespace in which all veth pairs end.
    case wideArea
    /// A host's namespace.
    case host(Int)
  }

  /// The highest number of a host.
  package static let mostHosts = 65_534

  /// The prefix of this network's namespace names, which is followed by `-`.
  package let name: String

  private let identity: (owner: ProcessIdentity, network: Int)
  private let state: Mutex<State>
  private static let networksMade = Atomic<Int>(0)

  /// The namespaces by their descriptors: the wide area, and the hosts from number 1 on.
  private struct State {
    var wideArea: Int32
    var hosts: [Int32] = []
    var isRemoved = false
    let cleaner: NamespaceCleaner?
  }

  /// Removes stale namespaces, and creates the wide-area namespace.
  package init() throws(NamespaceError) {
    if let refusal = Self.reason() { throw refusal }
    Self.sweep()
    let owner = ProcessIdentity.own
    let network = Self.networksMade.add(1, ordering: .relaxed).newValue
    identity = (owner, network)
    name = NamespaceName.prefix(owner: owner, network: network)
    let wideArea = NamespaceName(owner: owner, network: network, place: "wan").text
    do throws(NamespaceError) {
      try IPTool.run(batch: ["netns add \(wideArea)"])
      let descriptor = try Self.descriptor(of: wideArea)
      state = Mutex(State(wideArea: descriptor, cleaner: NamespaceCleaner(prefix: name)))
      try Self.inside(descriptor, HostSettings.applyToWideArea)
    } catch {
      NamespaceDirectory.remove(wideArea)
      throw error
    }
  }

  deinit { remove() }

  /// Why this process cannot make namespaces, in one line; nil when it can.
  package static func refusal() -> String? { reason()?.description }

  private static func reason() -> NamespaceError? {
    if IPTool.path == nil { return .noTool }
    if !ThreadNamespace.canBeMade() { return .noPrivilege }
    return NamespaceDirectory.canBeWritten ? nil : .noDirectory(NamespaceDirectory.path)
  }

  /// Removes only the namespaces that dead processes left behind, and returns their names.
  @discardableResult
  package static func sweep() -> [String] {
    NamespaceDirectory.names().filter { name in
      guard let owner = NamespaceName(name)?.owner, !owner.isAlive else { return false }
      return NamespaceDirectory.remove(name)
    }
  }

  /// The IPv4 address of a host; its network is 10.77.0.0/16.
  package static func address(ofHost number: Int) -> String { "10.77.\(number >> 8).\(number & 255)" }

  /// The hardware address of a host's interface.
  package static func macAddress(ofHost number: Int) -> String {
    "02:4e:00:00:"
      + [number >> 8, number & 255].map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined(separator: ":")
  }

  /// Adds hosts in one batch and returns their numbers, which are consecutive from 1. If it throws, none was added.
  package func addHosts(_ count: Int) throws(NamespaceError) -> Range<Int> {
    precondition(count >= 0, "a negative number of hosts was asked for")
    return try state.withLock { state throws(NamespaceError) in
      guard !state.isRemoved else { throw .removed }
      let first = state.hosts.count + 1
      guard count <= Self.mostHosts - state.hosts.count else { throw .tooManyHosts }
      let numbers = first..<first + count
      var made: [Int32] = []
      do throws(NamespaceError) {
        try Self.inside(state.wideArea) { () throws(NamespaceError) in
          try IPTool.run(batch: numbers.flatMap { self.orders(forHost: $0) })
        }
        for number in numbers {
          made.append(try Self.descriptor(of: hostName(number)))
          try Self.inside(made[made.count - 1]) { () throws(NamespaceError) in
            try HostSettings.apply(toHost: number)
          }
        }
      } catch {
        for descriptor in made { close(descriptor) }
        for number in numbers { NamespaceDirectory.remove(hostName(number)) }
        throw error
      }
      state.hosts += made
      return numbers
    }
  }

  /// Runs `body` with this thread in a namespace. Processes and sockets that it creates stay in that namespace.
  ///
  /// The host must have been added. After ``remove()`` the body runs in an empty namespace that reaches nothing, so a
  /// late call is harmless.
  package func run<Value, Failure: Error>(
    in place: Place, _ body: () throws(Failure) -> Value
  ) throws(Failure) -> Value {
    let target = state.withLock { state -> ThreadNamespace? in
      if state.isRemoved { return nil }
      guard case .host(let number) = place else { return ThreadNamespace(copying: state.wideArea) }
      precondition(state.hosts.indices.contains(number - 1), "there is no host \(number)")
      return ThreadNamespace(copying: state.hosts[number - 1])
    }
    guard let home = ThreadNamespace() else { preconditionFailure("no descriptor is left for a network namespace") }
    let isThere = target?.enter() ?? (network_namespace_make() == 0)
    precondition(isThere, "a network namespace cannot be entered: \(SystemError.reason())")
    defer { precondition(home.enter(), "a thread cannot leave a network namespace: \(SystemError.reason())") }
    return try body()
  }

  /// Removes all namespaces and their contents. Idempotent.
  package func remove() {
    state.withLock { state in
      guard !state.isRemoved else { return }
      state.isRemoved = true
      for number in 1...max(1, state.hosts.count) { NamespaceDirectory.remove(hostName(number)) }
      NamespaceDirectory.remove("\(name)-wan")
      for descriptor in state.hosts + [state.wideArea] { close(descriptor) }
      state.hosts = []
      state.cleaner?.dismiss()
    }
  }

  private func hostName(_ number: Int) -> String { "\(name)-\(number)" }

  /// The `ip` commands that create a host and its veth pair, to be run in the wide-area namespace.
  private func orders(forHost number: Int) -> [String] {
    [
      "netns add \(hostName(number))",
      "link add n\(number) type veth peer name \(HostSettings.interface) address \(Self.macAddress(ofHost: number)) "
        + "netns \(hostName(number))",
      "link set n\(number) mtu 1500 arp off up",
    ]
  }

  private static func descriptor(of name: String) throws(NamespaceError) -> Int32 {
    let descriptor = open("\(NamespaceDirectory.path)/\(name)", O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw .stepFailed("the namespace \(name) is not there: \(SystemError.reason())") }
    return descriptor
  }

  /// Runs `body` in the namespace behind a descriptor.
  private static func inside(
    _ descriptor: Int32, _ body: () throws(NamespaceError) -> Void
  ) throws(NamespaceError) {
    guard let home = ThreadNamespace(), network_namespace_enter(descriptor) == 0 else { throw .noPrivilege }
    defer { precondition(home.enter(), "a thread cannot leave a network namespace: \(SystemError.reason())") }
    try body()
  }
}
