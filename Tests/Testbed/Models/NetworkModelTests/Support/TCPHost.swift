import Raft
import RaftNetworkModel

/// Drives a `TCPNetwork` as the simulator does. Endpoints 0 and 2 are at site `a`, 1 and 3 at site `b`.
final class TCPHost {
  var network: Network
  private var tcp: TCPNetwork
  private(set) var now = Instant.zero
  /// When each message arrives, by the number that `send` returned.
  private(set) var arrivals: [Int: Instant] = [:]
  private(set) var dropped: [Int] = []
  private(set) var sent = 0
  private(set) var timersFired = 0
  private var timers: [(at: Instant, timer: TCPNetwork.Timer)] = []

  init(
    _ algorithm: CongestionControl, roundTrip: TimeSpan = .milliseconds(100), seed: UInt64 = 1, isClient: Bool = false,
    _ edit: (inout LinkModel) -> Void = { _ in }
  ) throws {
    var table = LinkTable(try LatencyMatrix(sites: ["a", "b"], roundTrip: roundTrip, within: .zero))
    edit(&table[a, b])
    network = try Network(table, endpoints: [a, b, a, b], seed: seed)
    tcp = TCPNetwork(algorithm, siteCount: 2)
    if isClient { tcp.addClients(0) }
  }

  var window: Int? { tcp.window(from: 0, to: 1) }

  @discardableResult
  func send(_ bytes: Int, from: EndpointID = 0, to: EndpointID = 1, isUrgent: Bool = false) -> Int {
    let token = sent
    sent += 1
    switch tcp.send(bytes: bytes, from: from, to: to, turn: now, at: now, over: &network) {
    case .deliver(let arrival): arrivals[token] = arrival
    case .enqueue: tcp.enqueue(token: token, bytes: bytes, isUrgent: isUrgent, from: from, to: to, at: now, now: now)
    case .bypass: dropped.append(token)
    }
    executeActions()
    return token
  }

  /// Sends a message of this many full segments.
  @discardableResult
  func send(segments: Int) -> Int { send(segments * TCPSegment.payloadBytes) }

  func run(until end: Instant) {
    while let next = timers.indices.min(by: { timers[$0].at < timers[$1].at }), timers[next].at <= end {
      let due = timers.remove(at: next)
      precondition(due.at >= now, "a timer was set in the past")
      now = due.at
      timersFired += 1
      tcp.fire(due.timer, at: now, over: &network)
      executeActions()
    }
    now = end
  }

  /// Changes the link from `a` to `b`, or the reverse link.
  func change(_ effect: LinkEffect, back: Bool = false) throws {
    try network.apply(LinkChange(back ? .from([b], to: [a]) : .from([a], to: [b]), effect), at: now)
  }

  /// Sends one segment that is lost.
  func sendLostSegment() throws -> Int {
    try change(.setLoss(1))
    let token = send(segments: 1)
    run(until: now)
    try change(.setLoss(0))
    return token
  }

  func close(_ endpoint: EndpointID) {
    tcp.closeConnections(of: endpoint, at: now, over: network)
    executeActions()
  }

  /// Keeps the connection from 0 to 1 saturated for this many seconds, and returns its goodput in Mbit/s.
  func saturate(seconds: Int64) -> Double {
    let (bytes, start, first) = (16_384, now, sent)
    let end = start + .seconds(seconds)
    var unfinished = first
    while now < end {
      while let arrival = arrivals[unfinished], arrival <= now { unfinished += 1 }
      while sent - unfinished < 256 { send(bytes) }
      run(until: now + .milliseconds(50))
    }
    let arrived = (first..<sent).count { (arrivals[$0] ?? .distantFuture) <= end }
    return Double(arrived * bytes * 8) / Double(seconds) / 1e6
  }

  private func executeActions() {
    for action in tcp.actions {
      switch action {
      case .deliver(let token, let arrival):
        precondition(arrival >= now && arrivals[token] == nil, "a message arrived twice or in the past")
        arrivals[token] = arrival
      case .drop(let token): dropped.append(token)
      case .setTimer(let timer, let time): timers.append((time, timer))
      }
    }
    tcp.actions.removeAll()
  }
}
