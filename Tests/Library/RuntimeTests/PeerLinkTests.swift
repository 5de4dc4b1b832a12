import NIOCore
import Raft
import RaftExperiment
import Testing

@testable import RaftRuntime

/// Which address a link dials when peers report different addresses for a node.
@Suite struct PeerLinkTests {
  private let old = NetworkAddress(host: "10.0.0.1", port: 1)
  private let new = NetworkAddress(host: "10.0.0.2", port: 2)

  private func link() -> PeerLink { PeerLink(NodeID(3), allocator: ByteBufferAllocator()) }

  @Test func onlyTheFirstAddressIsNewAndLaterOnesAreTriedInRotation() {
    let link = link()
    #expect(link.learn(old, fromItself: false))
    #expect(!link.learn(old, fromItself: false))
    // Not treated as new, or two nodes with different addresses would update each other forever.
    #expect(!link.learn(new, fromItself: false))
    #expect(link.address == old)
    #expect((0..<4).map { _ in link.nextAddress() } == [new, old, new, old])
  }

  @Test func theAddressThatConnectedBecomesCurrent() {
    let link = link()
    _ = link.learn(old, fromItself: false)
    _ = link.learn(new, fromItself: true)
    #expect(link.nextAddress() == new)
    #expect(link.wasReached())
    #expect(link.address == new)
    #expect(link.elsewhere == old)
    // After a disconnect, that address is tried first, and then the other one too.
    #expect((0..<3).map { _ in link.nextAddress() } == [new, old, new])
    #expect(!link.wasReached())
    #expect(link.nextAddress() == new)
  }

  @Test func anAdministratorsAddressOverridesLearnedOnes() {
    let link = link()
    _ = link.learn(old, fromItself: false)
    _ = link.learn(old, fromItself: true)
    #expect(link.move(to: new))
    #expect(!link.move(to: new))
    #expect(link.address == new)
    #expect(link.elsewhere == nil)
  }
}
