import Raft
import RaftNodeHarness

/// Supervises the adapter of one life of a member: its silence, and its requests in flight. Sans-I/O.
struct AdapterSession {
  typealias Completion = (_ error: String?) -> Void

  /// One request of each kind can be in flight.
  enum RequestKind { case change, transfer }

  /// When the world learnt that it runs.
  var readyAt = Instant.zero
  /// Whether it has been told to start its server.
  var hasServer = false
  /// The fsyncs before the run.
  var initialSyncs = (count: 0, time: TimeSpan.zero)
  /// The time for which it has been supervised, which excludes pauses.
  private var age = TimeSpan.zero
  private var heardAt = AdapterFault.startUp
  private var requests: [RequestKind: (id: Int, sentAt: TimeSpan, completion: Completion)] = [:]
  private var lastID = 0

  var silence: TimeSpan { age - heardAt }
  var isChanging: Bool { requests[.change] != nil }

  /// Throws if a line is overdue.
  mutating func advance(by elapsed: TimeSpan) throws(AdapterFault) {
    age = age + elapsed
    if silence > AdapterFault.patience { throw .silence }
    if let late = requests.values.first(where: { age - $0.sentAt > ProcessWorld.timeout }) {
      throw AdapterFault("did not reply to request \(late.id)")
    }
  }

  mutating func recordLine() { heardAt = age }

  /// The ID of a new request; nil while one of its kind is in flight.
  mutating func beginRequest(_ kind: RequestKind, completion: @escaping Completion) -> Int? {
    guard requests[kind] == nil else { return nil }
    lastID += 1
    requests[kind] = (lastID, age, completion)
    return lastID
  }

  mutating func endRequest(_ id: Int) throws(AdapterFault) -> Completion {
    guard let (kind, request) = requests.first(where: { $0.value.id == id }) else {
      throw AdapterFault("replied to request \(id), which is not in flight")
    }
    requests[kind] = nil
    return request.completion
  }
}
