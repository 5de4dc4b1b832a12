import Raft
import RaftBase
import RaftNetworkModel

/// The network of a simulation: its endpoints, links and partitions, and the TCP connections over them.
struct Transport: ~Copyable {
  private(set) var network: Network
  let usesTCP: Bool
  /// Whether any partition is active; if not, arrivals skip the check.
  private(set) var isPartitioned = false
  private var tcp: TCPNetwork
  private var endpoints = EndpointPool()

  init(_ network: Network, congestion: CongestionControl?) {
    self.network = network
    tcp = TCPNetwork(congestion ?? CongestionControl.none, siteCount: network.siteCount)
    usesTCP = congestion != nil
  }

  // MARK: Endpoints

  mutating func addEndpoint(at site: SiteID) throws(NetworkError) -> EndpointID { try network.addEndpoint(at: site) }

  mutating func addClients(at site: SiteID) throws(NetworkError) -> EndpointID {
    let endpoint = try network.addEndpoint(at: site)
    tcp.addClients(endpoint)
    return endpoint
  }

  /// The endpoint of a released member, or a new one.
  mutating func takeEndpoint(at site: SiteID) throws(NetworkError) -> EndpointID {
    if let free = endpoints.take(at: site) { free } else { try network.addEndpoint(at: site) }
  }

  /// See ``EndpointPool/release(_:at:)``.
  mutating func release(_ endpoint: EndpointID, at site: SiteID) -> EndpointID { endpoints.release(endpoint, at: site) }

  func isPinned(_ endpoint: EndpointID) -> Bool { endpoints.isPinned(endpoint) }

  // MARK: Messages

  /// See ``RaftNetworkModel/TCPNetwork/send(bytes:from:to:turn:at:over:)``.
  @inline(__always)
  mutating func send(bytes: Int, from: EndpointID, to: EndpointID, turn: Instant, at time: Instant)
    -> TCPNetwork.Admission
  {
    usesTCP ? tcp.send(bytes: bytes, from: from, to: to, turn: turn, at: time, over: &network) : .bypass
  }

  /// See ``RaftNetworkModel/TCPNetwork/queueingDelay(from:to:at:over:)``.
  @inline(__always)
  func queueingDelay(from: EndpointID, to: EndpointID, at now: Instant) -> TimeSpan {
    tcp.queueingDelay(from: from, to: to, at: now, over: network)
  }

  /// Sends a message that no connection carries.
  @inline(__always)
  mutating func bypass(bytes: Int, from: EndpointID, to: EndpointID, at time: Instant) -> Delivery {
    network.transmit(from: from, to: to, bytes: bytes, at: time)
  }

  /// See ``RaftNetworkModel/TCPNetwork/prepareBundle(of:bytes:from:to:)``.
  func prepareBundle(of count: Int, bytes: Int, from: EndpointID, to: EndpointID) {
    tcp.prepareBundle(of: count, bytes: bytes, from: from, to: to)
  }

  /// Leaves a message in the event queue's slab until its connection knows when it arrives.
  @inline(never)
  mutating func enqueue(
    _ message: consuming SimulatedEvent, bytes: Int, from: EndpointID, to: EndpointID, at time: Instant, now: Instant,
    in queue: inout EventQueue<SimulatedEvent>
  ) {
    let isUrgent = message.isUrgent
    let token = queue.hold(message)
    tcp.enqueue(token: token, bytes: bytes, isUrgent: isUrgent, from: from, to: to, at: time, now: now)
    scheduleActions(in: &queue)
  }

  mutating func fire(_ timer: TCPNetwork.Timer, at now: Instant, in queue: inout EventQueue<SimulatedEvent>) {
    tcp.fire(timer, at: now, over: &network)
    scheduleActions(in: &queue)
  }

  /// Closes an endpoint's TCP connections: buffered data is lost, and new connections begin with slow start.
  mutating func closeConnections(of endpoint: EndpointID, at now: Instant, in queue: inout EventQueue<SimulatedEvent>) {
    tcp.closeConnections(of: endpoint, at: now, over: network)
    scheduleActions(in: &queue)
  }

  /// New messages that bypass TCP do not queue behind earlier ones.
  mutating func resetConnections(of endpoint: EndpointID) { network.resetConnections(of: endpoint) }

  /// Schedules the deliveries and timers that the connections ask for.
  @inline(never)
  private mutating func scheduleActions(in queue: inout EventQueue<SimulatedEvent>) {
    guard !tcp.actions.isEmpty else { return }
    for index in tcp.actions.indices {
      switch tcp.actions[index] {
      case .deliver(let token, let arrival): queue.schedule(held: token, at: arrival)
      case .drop(let token): _ = queue.remove(token)
      case .setTimer(let timer, let time): queue.schedule(at: time, .tcp(timer))
      }
    }
    tcp.actions.removeAll(keepingCapacity: true)
  }

  // MARK: Faults

  /// Whether what is in flight between two endpoints is lost to a partition.
  @inline(__always)
  func isCut(_ from: EndpointID, _ to: EndpointID) -> Bool { isPartitioned && network.isBlocked(from: from, to: to) }

  mutating func begin(_ partition: Partition) throws(NetworkError) -> PartitionID {
    let id = try change { network throws(NetworkError) in try network.begin(partition) }
    endpoints.pin(namedBy: partition, id)
    return id
  }

  /// Changes links or routes, or ends partitions.
  mutating func change<Result, Failure>(_ body: (inout Network) throws(Failure) -> Result) throws(Failure) -> Result {
    defer {
      endpoints.unpin(except: network.partitionsInForce)
      isPartitioned = !network.partitionsInForce.isEmpty
    }
    return try body(&network)
  }
}
