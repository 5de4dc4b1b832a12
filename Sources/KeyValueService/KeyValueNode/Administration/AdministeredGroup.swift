import Raft
import RaftKeyValue
import RaftNodeConfig
import RaftRuntime
import RaftWire
import Synchronization

/// A real group as its administrator sees it.
///
/// Discovery starts with the nodes in a file. Each node that responds reports the members, their addresses and the
/// leader, and those nodes are queried in turn. Nodes of the first version report no addresses; then only those in the
/// file are found.
package final class AdministeredGroup: Sendable {
  /// The configuration in the node file.
  package let configuration: NodeConfiguration
  /// The file's path.
  let file: String
  private let administrator: Administrator
  private let directory: Mutex<GroupDirectory>

  /// The timeout for a change to take effect, and for a node that stalls while catching up.
  let timeout: Duration
  /// How long to wait for a leader.
  static let election = Duration.seconds(5)
  private static let pause = Duration.milliseconds(100)

  /// Creates the group that a node file describes; `tls` names the administrator's own TLS files.
  ///
  /// Throws ``TLSFilesError`` when those cannot be used.
  package init(
    _ configuration: NodeConfiguration, file: String, tls: TLSFiles?, timeout: Duration = .seconds(30)
  ) throws(TLSFilesError) {
    self.configuration = configuration
    self.file = file
    self.timeout = timeout
    administrator = try Administrator(of: configuration.cluster, tls: tls)
    directory = Mutex(GroupDirectory(configuration))
  }

  /// A node that responded.
  package struct NodeWithStatus: Sendable {
    package var node: KnownNode
    package var status: NodeStatus
  }

  // MARK: Asking nodes

  /// Sends a request to a node, after verifying that the peer at its address is that node.
  package func ask(_ order: AdminOperation, of node: KnownNode) async throws(AdministrationError) -> AdminResponse {
    try await administrator.ask(order, of: node.address, expecting: node.node)
  }

  /// Has a node execute a control command; `what` names it in errors.
  package func carryOut(_ order: AdminOperation, by node: KnownNode, called what: String) async throws {
    let answer = try await ask(order, of: node)
    guard case .done = answer else { throw refusal(answer, what) }
  }

  /// Copies the state of a member, see ``Administrator/copyState(of:_:)``.
  package func copyState(
    of node: KnownNode, _ take: @escaping @Sendable (StatePart) throws -> Void
  ) async throws -> LogPosition {
    try await administrator.copyState(of: node.address, take)
  }

  /// A node's status.
  package func status(of node: KnownNode) async throws -> NodeStatus {
    let answer = try await ask(.status, of: node)
    guard case .status(let status) = answer else { throw refusal(answer, "status") }
    directory.withLock { $0.learn(from: status) }
    return status
  }

  func refusal(_ answer: AdminResponse, _ what: String) -> GroupProblem {
    if case .refused(let refusal) = answer { return .refused(what, refusal) }
    return .misunderstood(what)
  }

  // MARK: Finding nodes

  /// All nodes that the file knows, its own included.
  package var nodes: [KnownNode] { configuration.cast }

  /// Queries all nodes in the file and all discovered members concurrently, until one response is sufficient.
  private func survey(until isEnough: (NodeWithStatus) -> Bool) async -> (
    standing: [NodeWithStatus], silence: AdministrationError?
  ) {
    await withTaskGroup(of: Result<NodeWithStatus, any Error>.self) { tasks in
      var (asked, standing, silence) = (0, [NodeWithStatus](), AdministrationError?.none)
      while true {
        let places = directory.withLock { directory in
          directory.places.indices.map { (node: directory.places[$0], isOwn: directory.isOwn($0)) }
        }
        for place in places[asked...] where place.isOwn || place.node.role.isMember {
          let node = place.node
          tasks.addTask {
            do { return .success(NodeWithStatus(node: node, status: try await self.status(of: node))) } catch {
              return .failure(error)
            }
          }
        }
        asked = places.count
        guard let answer = await tasks.next() else { break }
        switch answer {
        case .success(let node):
          standing.append(node)
          if isEnough(node) {
            // The others need not be waited for.
            tasks.cancelAll()
            return (standing, silence)
          }
        case .failure(let error): silence = silence ?? error as? AdministrationError
        }
      }
      return (standing, silence)
    }
  }

  /// Every node that the file or a responding node knows, the fleet included.
  package func roster() async -> GroupRoster {
    let found = await survey { _ in false }.standing
    // With a shorter timeout: nodes remember the fleet's addresses long after its machines are gone.
    let unasked = directory.withLock { Set($0.places.filter { !$0.role.isMember }.map(\.node)) }
    let fleet = await standings(of: unasked.subtracting(found.map(\.node.node)).sorted())
    return GroupRoster(places: directory.withLock { $0.places }, inFile: nodes.map(\.node), responses: found + fleet)
  }

  /// The leader and its status.
  package func leader() async throws -> (node: KnownNode, status: NodeStatus) {
    let (found, silence) = await survey { $0.status.part == .leader }
    if let leader = found.last, leader.status.part == .leader { return (leader.node, leader.status) }
    if found.isEmpty, let silence { throw GroupProblem.nobodyAnswers(silence) }
    let newest = found.filter { $0.status.leader != nil }.max { $0.status.term < $1.status.term }
    guard let hint = newest?.status.leader else { throw GroupProblem.nobodyLeads }
    let isPlaced = directory.withLock { !$0.places(of: hint).isEmpty }
    throw isPlaced ? GroupProblem.leaderSilent(hint) : .leaderNowhere(hint)
  }

  /// A later term that the node leads, according to itself or others; nil if there is none.
  func term(ledBy node: NodeID, after term: Term) async -> Term? {
    func isLed(_ status: NodeStatus) -> Bool { status.leader == node && status.term > term }
    return await survey { isLed($0.status) }.standing.last { isLed($0.status) }?.status.term
  }

  /// The node that leads, once the group has elected one.
  func electedLeader() async throws -> (node: KnownNode, status: NodeStatus) {
    let end = ContinuousClock.now + AdministeredGroup.election
    while true {
      do { return try await leader() } catch let problem as GroupProblem {
        guard problem.isForNow, ContinuousClock.now < end else { throw problem }
        try await Task.sleep(for: AdministeredGroup.pause)
      }
    }
  }

  /// A node known from the file or from another node, at the address where it responds.
  package func known(_ node: NodeID) async throws -> KnownNode {
    var silence: AdministrationError?
    var tried = 0
    // Others are asked only when the file does not help.
    for isLast in [false, true] {
      let places = directory.withLock { $0.places(of: node) }
      for place in places[tried...] {
        do {
          _ = try await ask(.status, of: place)
          return place
        } catch { silence = silence ?? error }
      }
      tried = places.count
      if !isLast { _ = await survey { _ in self.directory.withLock { $0.places(of: node).count > tried } } }
    }
    if let silence { throw GroupProblem.silent(node, silence) }
    let others = directory.withLock { Set($0.places.map(\.node)).sorted() }
    throw GroupProblem.unknownNode(node, known: others)
  }

  /// Those of the nodes that reply within two seconds.
  func standings(of nodes: [NodeID]) async -> [NodeWithStatus] {
    enum Outcome { case status(KnownNode, NodeStatus?), timeout }
    let places = directory.withLock { directory in nodes.flatMap { directory.places(of: $0) } }
    return await withTaskGroup(of: Outcome.self) { tasks in
      for place in places { tasks.addTask { .status(place, try? await self.status(of: place)) } }
      tasks.addTask {
        try? await Task.sleep(for: .seconds(2))
        return .timeout
      }
      var (found, outstanding) = ([NodeWithStatus](), places.count)
      while outstanding > 0, found.count < nodes.count, case .status(let place, let status) = await tasks.next() {
        outstanding -= 1
        if let status { found.append(NodeWithStatus(node: place, status: status)) }
      }
      tasks.cancelAll()
      return found
    }
  }

  /// The storage incarnation that other nodes have recorded for a member; nil if none reports one.
  func storage(of node: NodeID) -> UInt64? { directory.withLock { $0.storage(of: node) } }

  /// Announces a node's address to every node that responds; they gossip it to the others. Returns whether a member has it.
  @discardableResult
  package func introduce(_ newcomer: KnownNode) async -> Bool {
    var isKnown = false
    let address = PeerAddress(
      node: configuration.introduction(of: newcomer), host: newcomer.address.host, port: newcomer.address.port)
    for standing in await survey(until: { _ in false }).standing where standing.node.node != newcomer.node {
      let answer = try? await ask(.introduce([address]), of: standing.node)
      if answer == .done, standing.status.node.role.isMember, !standing.status.isRemoved { isKnown = true }
    }
    return isKnown
  }

  // MARK: Waiting

  /// Polls until there is a result; nil on timeout.
  func poll<Found>(until end: ContinuousClock.Instant, _ look: () async -> Found?) async throws -> Found? {
    while ContinuousClock.now < end {
      if let found = await look() { return found }
      try await Task.sleep(for: AdministeredGroup.pause)
    }
    return nil
  }

  /// Has the leader execute a control command, and retries transient rejections.
  func order(
    _ order: AdminOperation, called what: String
  ) async throws -> (leader: KnownNode, answer: AdminResponse) {
    let end = ContinuousClock.now + timeout
    while true {
      let leader = try await electedLeader().node
      let answer = try await ask(order, of: leader)
      guard case .refused(let refusal) = answer else { return (leader, answer) }
      guard refusal.isForNow, ContinuousClock.now < end else { throw GroupProblem.refused(what, refusal) }
      try await Task.sleep(for: AdministeredGroup.pause)
    }
  }
}

extension AdminRejection {
  /// Whether a rejection is transient: this leader may accept the command later, or another one now.
  fileprivate var isForNow: Bool {
    if case .transfer(.notLeader) = self { true } else { false }
  }
}
