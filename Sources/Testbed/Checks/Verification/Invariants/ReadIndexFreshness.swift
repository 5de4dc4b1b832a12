import Raft

/// A read index covers everything that was committed when its request was sent (thesis, 6.4).
///
/// A stale index shows in a history only if the requester also lags, which is too rare for a fuzzer to rely on.
struct ReadIndexFreshness: Sendable {
  private struct Request: Hashable {
    var from: NodeID
    var id: ReadID
  }

  /// Requests may never be answered, so the older of two generations is dropped when the newer has this many.
  private static let generation = 4_096

  private var floors: [Request: LogIndex] = [:]
  private var olderFloors: [Request: LogIndex] = [:]

  /// Checks a message as it leaves its sender, when the group has committed through `committed`.
  mutating func check(_ envelope: Envelope, committed: LogIndex) -> InvariantViolation? {
    switch envelope.message {
    case .readIndexRequest(let request):
      if floors.count == Self.generation { olderFloors = exchange(&floors, with: [:]) }
      floors[Request(from: envelope.from, id: request.id)] = committed
    case .readIndexResponse(let response):
      let request = Request(from: envelope.to, id: response.id)
      guard let index = response.index, let floor = floors[request] ?? olderFloors[request], index < floor else {
        break
      }
      return InvariantViolation(
        .freshReadIndex, nodes: [envelope.from, envelope.to], index: index, term: response.term,
        "\(envelope.from) gave \(envelope.to) the read index \(index), and \(floor) was committed before it asked")
    default: break
    }
    return nil
  }
}
