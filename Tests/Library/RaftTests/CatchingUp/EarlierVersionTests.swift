import Testing

@testable import Raft

/// Nodes of release d637354 send one chunk per response, accept chunks only in order, and do not acknowledge the last
/// one until the snapshot is installed. Either side may be such a node.
@Suite struct EarlierVersionTests {
  private static let chunk = 4
  private static let description = SnapshotDescription(
    last: at(5, 1), configuration: Configuration(voters: [n(0), n(1)]))

  private func received(_ sent: [Envelope]) -> [SnapshotReceived.Progress] {
    sent.compactMap { if case .snapshotReceived(let message) = $0.message { message.progress } else { nil } }
  }

  @Test(arguments: [1, 4, 11, 12]) func aFollowerIsServedByAnEarlierLeader(size: Int) throws {
    var follower = Solo(0, voters: 2)
    var (offset, sent) = (0, 0)
    // Emulates how an earlier leader handles a response.
    func ask(_ follower: inout Solo) {
      let bytes = [UInt8](repeating: 7, count: max(0, min(Self.chunk, size - offset)))
      sent += 1
      let answers = received(
        follower.receive(
          .installSnapshot(
            InstallSnapshot(
              term: Term(1), round: Round(1), snapshot: Self.description, offset: offset, bytes: bytes,
              isLast: offset + bytes.count >= size))))
      for case .wanted(let wanted) in answers where wanted != offset || wanted == 0 {
        offset = wanted
        ask(&follower)
      }
    }
    ask(&follower)
    #expect(follower.chunks.map(\.offset) == Array(stride(from: 0, to: size, by: Self.chunk)))
    // At most one extra chunk, to which the follower does not respond.
    #expect(sent <= follower.chunks.count + 1)
    let done = follower.turn { node, now in node.snapshotInstalled(Self.description, at: now) }
    #expect(received(done) == [.installed])
  }

  @Test func aLeaderServesAnEarlierFollower() throws {
    var leader = Solo(0, voters: 3, terms: [1, 1, 1]) { $0.snapshotChunkBytes = Self.chunk }
    leader.lead()
    leader.receive(accepted(leader.node.term.rawValue, 4, round: 1), from: 2)
    let last = leader.node.appliedIndex
    leader.turn { node, _ in node.compact(snapshotAt: last, keepingFrom: last.next) }
    var inbox = leader.receive(rejected(leader.node.term.rawValue, 3, hint: .zero), from: 1)
    var staged = 0
    var isInstalled = false
    for _ in 0..<200 where !isInstalled {
      var chunks: [InstallSnapshot] = []
      repeat {
        inbox += serve(&leader, size: 41)
        for envelope in inbox where envelope.to == n(1) {
          if case .installSnapshot(let message) = envelope.message { chunks.append(message) }
        }
        inbox = []
      } while !leader.chunkRequests.isEmpty
      // Every third chunk gets lost.
      for (place, message) in chunks.enumerated() where place % 3 != 2 {
        if message.offset == staged {
          staged += message.bytes.count
          isInstalled = message.isLast
        }
        let progress: SnapshotReceived.Progress = isInstalled ? .installed : .wanted(offset: staged)
        inbox += leader.receive(
          .snapshotReceived(
            SnapshotReceived(term: leader.node.term, round: message.round, last: last, progress: progress)))
        if isInstalled { break }
      }
      leader.wait(.milliseconds(150))
      inbox += leader.receive(beaten(leader.node.term.rawValue, round: leader.node.state.round.rawValue))
      inbox += leader.receive(beaten(leader.node.term.rawValue, round: leader.node.state.round.rawValue), from: 2)
    }
    #expect(isInstalled && staged == 41)
    #expect(leader.node.matchIndex(of: n(1)) == last)
  }

  private func serve(_ leader: inout Solo, size: Int) -> [Envelope] {
    var sent: [Envelope] = []
    let requests = leader.chunkRequests
    leader.chunkRequests = []
    for request in requests {
      let count = max(0, min(request.limit, size - request.offset))
      sent += leader.turn { node, now in
        node.supplySnapshotChunk(
          request, bytes: [UInt8](repeating: 1, count: count), isLast: request.offset + count >= size, at: now)
      }
    }
    return sent
  }
}
