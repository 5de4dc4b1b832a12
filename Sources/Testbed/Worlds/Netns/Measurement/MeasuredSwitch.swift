import Raft
import RaftBase
import RaftNetworkModel

/// Hosts in namespaces, each at its own site, connected by a switch in a separate process.
final class MeasuredSwitch {
  let network: NamespaceNetwork
  let hosts: Range<Int>
  let scheduling: SchedulingClass
  private let process: SwitchProcess

  /// Sets up the hosts and the switch, with zero-delay links.
  init(hosts count: Int, command: [String]) throws(MeasurementFailure) {
    do {
      network = try NamespaceNetwork()
      hosts = try network.addHosts(count)
    } catch {
      throw .namespaces(error)
    }
    do {
      process = try network.run(in: .wideArea) { () throws(SwitchProcess.Failure) in
        try SwitchProcess(command: command)
      }
      process.give(hosts.map { .host(Self.host($0)) })
      process.give(Self.links(among: hosts, LinkModel(delay: .zero)))
      scheduling = try process.go()
    } catch {
      throw .process(error)
    }
  }

  deinit {
    process.stop()
    network.remove()
  }

  /// Sets the same model on all links.
  func setLinks(_ model: LinkModel) throws(MeasurementFailure) { try follow(Self.links(among: hosts, model)) }

  /// Changes the link from one host to another.
  func setLink(from: Int, to: Int, _ model: LinkModel) throws(MeasurementFailure) {
    try follow([.link(from: Self.host(from).site, to: Self.host(to).site, model)])
  }

  /// Cuts or joins two hosts, in one direction.
  func setCut(_ isCut: Bool, from: Int, to: Int) throws(MeasurementFailure) {
    let (source, target) = (Self.host(from).endpoint, Self.host(to).endpoint)
    try follow([isCut ? .cut(from: source, to: target) : .join(from: source, to: target)])
  }

  /// The switch's overall counters.
  func totals() throws(MeasurementFailure) -> SwitchTotals {
    do { return try process.count().totals } catch { throw .process(error) }
  }

  /// Sends control commands, and returns once they are applied.
  private func follow(_ orders: [SwitchCommand]) throws(MeasurementFailure) {
    do {
      process.give(orders)
      _ = try process.count()
    } catch {
      throw .process(error)
    }
  }

  private static func host(_ number: Int) -> SwitchHost {
    SwitchHost(
      number: number, endpoint: EndpointID(UInt32(number)), site: SiteID(UInt16(number - 1)), name: "host-\(number)")
  }

  private static func links(among hosts: Range<Int>, _ model: LinkModel) -> [SwitchCommand] {
    hosts.flatMap { from in hosts.map { .link(from: host(from).site, to: host($0).site, model) } }
  }
}
