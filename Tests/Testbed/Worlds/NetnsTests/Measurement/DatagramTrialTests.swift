import Raft
import RaftNetworkModel
import Testing

@testable import RaftNetns

@Suite("Datagram measurements between hosts")
struct DatagramTrialTests {
  @Test(.enabled(if: NamespaceNetwork.refusal() == nil, "this process may not make network namespaces"))
  func withoutASwitchAllAreLost() throws {
    let network = try NamespaceNetwork()
    defer { network.remove() }
    let trial = try DatagramTrial(network, hosts: try network.addHosts(2))
    let times = try trial.run(count: 20, perSecond: 2_000, isPunctual: false, timeout: .milliseconds(50)) { _ in (1, 2)
    }
    #expect(times == Array(repeating: nil, count: 20))
    // A host reaches itself without the emulated WAN, so these times measure only the kernel.
    let own = try trial.run(count: 20, perSecond: 2_000, isPunctual: false, timeout: .seconds(10)) { _ in (2, 2) }
    #expect(own.allSatisfy { $0.map { $0 > .zero } ?? false })
  }
}
