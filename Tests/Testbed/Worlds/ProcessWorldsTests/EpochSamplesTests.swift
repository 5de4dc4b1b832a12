import Raft
import RaftBase
import RaftRecords
import RaftTraces
import Testing

@testable import RaftNodeHarness
@testable import RaftProcessWorlds

struct EpochSamplesTests {
  private let node = NodeID(0)
  private let site = SiteID(0)
  private let end = Instant.zero + .seconds(2)

  /// The node has replied that it was busy for a second; its clients have not replied.
  private func samples(turns: Int = 0) -> EpochSamples {
    var samples = EpochSamples(epoch: .seconds(2))
    samples.begin([.init(node: node, group: .first, site: site, role: .voter, nic: nil)], clients: [site], at: end)
    let sample = NodeSample(
      at: end, links: [], cpuTime: .seconds(1), role: .leader, last: .zero, commit: .zero, applied: .zero,
      digest: nil, turns: turns, operations: 6_400)
    samples.ingest(sample, of: node, life: 1)
    samples.closeIfComplete(at: end)
    return samples
  }

  @Test(
    "An epoch ends when nodes and clients have replied, and only small batches have slack", arguments: [100, 6_400])
  func replies(turns: Int) {
    var samples = samples(turns: turns)
    #expect(samples.known < end)
    samples.ingest([.init(node: node, framesOut: 6_400, bytesOut: 1, framesIn: 6_400, bytesIn: 9)], ofClientsAt: site)
    samples.closeIfComplete(at: end)
    let counters = samples.counters(of: node, at: end + .seconds(1))
    #expect(samples.known > end && counters.until == end && counters.bytesOut == 9 && counters.cpuBusy == .seconds(1))
    #expect(turns == 100 ? counters.cpuSlack == .zero : counters.cpuSlack > .milliseconds(900))
  }

  @Test func aSilentProcessDelaysTheEpochOnlyUntilTheTimeout() {
    var samples = samples()
    samples.closeIfComplete(at: end + EpochSamples.timeout)
    #expect(samples.known > end && samples.counters(of: node, at: end).cpuBusy == .seconds(1))
  }

  @Test func aNewNodeCountsFromItsLaunch() { #expect(samples().counters(of: NodeID(1), at: end).until == end) }

  @Test func onlyTheBytesUntilANodeIsReadyAreItsTransfer() {
    var samples = EpochSamples(epoch: .seconds(2))
    samples.recordLaunch(of: NodeID(1))
    for (epoch, expected) in [(1, 100), (2, 130), (3, 130)] {
      if epoch == 2 { samples.recordCatchUp(of: NodeID(1), bytes: 130) }
      let now = Instant.zero + .seconds(2 * Int64(epoch))
      let links = [NodeID(1), NodeID(2)].map {
        NodeSample.Link(node: $0, framesOut: epoch, bytesOut: 100 * epoch, framesIn: 0, bytesIn: 0)
      }
      samples.begin([.init(node: node, group: .first, site: site, role: .voter, nic: nil)], clients: [], at: now)
      let sample = NodeSample(
        at: now, links: links, cpuTime: .zero, role: .leader, last: .zero, commit: .zero, applied: .zero,
        digest: nil, turns: 0, operations: 0)
      samples.ingest(sample, of: node, life: 1)
      samples.closeIfComplete(at: now)
      #expect(samples.counters(of: node, at: now).transferBytesOut == expected)
    }
  }
}
