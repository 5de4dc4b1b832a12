import Raft
import RaftKeyValue
import RaftRuntime

/// A node's reports to its driver, one line of text each; times are on the machine's monotonic clock.
package enum NodeReport: Sendable, Hashable {
  /// The process is running and waits for the start command.
  case up
  /// The node listens.
  case ready(at: Instant)
  /// It has a connection to every peer, as the driver requested.
  case connected
  /// It has caught up for the first time, after receiving this many bytes from its peers.
  case caughtUp(bytesReceived: Int, at: Instant)
  /// It could not start, or stopped to protect committed data.
  case failed(String)
  /// Its role changed.
  case role(Role, term: Term, at: Instant)
  /// It campaigns.
  case campaign(Campaign, term: Term, at: Instant)
  /// A configuration took effect.
  case configuration(Configuration, index: LogIndex, at: Instant)
  /// It is the leader, and has enlisted a secretary.
  case hired(NodeID, at: Instant)
  /// It is the leader, and has released a secretary.
  case lost(NodeID, at: Instant)
  /// It took a snapshot that replaces a prefix of its log.
  case snapshot(last: LogIndex, at: Instant)
  /// A command had an effect on its state.
  case applied(AppliedCommand)
  /// Its machine's metadata service announced an interruption after this time.
  case notice(timeLeft: TimeSpan, at: Instant)
  /// Its counters so far, on the driver's request.
  case sample(NodeSample)
  /// It was blocked for this long because the driver did not read its reports.
  case stalled(TimeSpan)
}

/// A node's counters since it started, and its log indexes.
package struct NodeSample: Sendable, Hashable {
  /// When the sample was taken.
  package var at: Instant
  /// The traffic to and from each other node.
  package var links: [Link]
  /// The CPU time of its process.
  package var cpuTime: TimeSpan
  /// Its role in the term; nil for nodes of the fleet.
  package var role: Role?
  /// The last entry of its log.
  package var last: LogIndex
  /// Its commit index.
  package var commit: LogIndex
  /// Its applied index.
  package var applied: LogIndex
  /// A digest of its state; nil for nodes that have none.
  package var digest: UInt64?
  /// Turns of its event loop.
  package var turns = 0
  /// Client operations that it executed.
  package var operations = 0
  /// Empty unless it leads.
  package var leaseHolders: [NodeID] = []
  package var relayRoutes: [NodeID: NodeID] = [:]
  /// Nil unless it is an observer.
  package var feedSource: NodeID?
  /// Its log's fsyncs, and their total time.
  package var syncs = 0
  package var syncTime = TimeSpan.zero
  /// The size of a snapshot of its state; zero unless it is a member.
  package var stateBytes = 0

  /// The traffic to and from one peer.
  package struct Link: Sendable, Hashable {
    package var node: NodeID
    package var framesOut: Int
    package var bytesOut: Int
    package var framesIn: Int
    package var bytesIn: Int

    package init(node: NodeID, framesOut: Int, bytesOut: Int, framesIn: Int, bytesIn: Int) {
      (self.node, self.framesOut, self.bytesOut) = (node, framesOut, bytesOut)
      (self.framesIn, self.bytesIn) = (framesIn, bytesIn)
    }
  }
}

extension NodeSample {
  /// The sample of a node that tells only the index that it has applied.
  package init(at: Instant, links: [Link], cpuTime: TimeSpan, role: Role, applied: LogIndex) {
    self.init(at: at, links: links, cpuTime: cpuTime, role: role, last: applied, commit: applied, applied: applied)
  }
}

extension NodeReport {
  /// Appends the report as a line.
  func write(to line: inout ReportLine) {
    switch self {
    case .up: line.word("up")
    case .connected: line.word("connected")
    case .ready(let at):
      line.word("ready")
      line.number(at.nanoseconds)
    case .caughtUp(let bytes, let at): NodeReport.write("caught-up", bytes, at, &line)
    case .failed(let reason):
      line.word("failed")
      line.sentence(reason)
    case .role(let role, let term, let at):
      line.word("role")
      line.number(at.nanoseconds)
      line.text(role.reportWord)
      line.number(term.rawValue)
    case .campaign(let campaign, let term, let at):
      line.word("campaign")
      line.number(at.nanoseconds)
      line.text(campaign.reportWord)
      line.number(term.rawValue)
    case .configuration(let configuration, let index, let at):
      line.word("configuration")
      line.number(at.nanoseconds)
      line.number(index.rawValue)
      line.text(NodeReport.list(configuration.voters))
      line.text(NodeReport.list(configuration.learners))
      line.text(NodeReport.list(configuration.outgoing))
      guard configuration.isExtended else { break }
      line.text(NodeReport.list(configuration.witnesses))
      for quorum in [configuration.commitQuorum, configuration.outgoingCommitQuorum] { line.text(quorum.description) }
    case .hired(let node, let at): NodeReport.write("hired", node.rawValue, at, &line)
    case .lost(let node, let at): NodeReport.write("lost", node.rawValue, at, &line)
    case .snapshot(let last, let at): NodeReport.write("snapshot", last.rawValue, at, &line)
    case .applied(let command):
      line.word("applied")
      line.number(command.client.rawValue)
      line.number(command.sequence.rawValue)
      line.number(command.index.rawValue)
    case .notice(let timeLeft, let at): NodeReport.write("notice", timeLeft.nanoseconds, at, &line)
    case .sample(let sample): sample.write(to: &line)
    case .stalled(let span):
      line.word("stalled")
      line.number(span.nanoseconds)
    }
    line.end()
  }

  private static func write<Number: BinaryInteger>(
    _ word: StaticString, _ number: Number, _ at: Instant, _ line: inout ReportLine
  ) {
    line.word(word)
    line.number(at.nanoseconds)
    line.number(number)
  }

  fileprivate static func list(_ nodes: [NodeID]) -> String {
    nodes.isEmpty ? "-" : nodes.map { "\($0.rawValue)" }.joined(separator: ",")
  }

  /// Parses a line; nil if it is not a report. Its times are converted to this machine's clock by subtracting the
  /// reporter's offset.
  package init?(line: String, clockAhead: TimeSpan = .zero) {
    var words = ReportWords(line, clockAhead: clockAhead)
    switch words.next() {
    case "up": self = .up
    case "connected": self = .connected
    case "failed": self = .failed(words.rest)
    case "ready":
      guard let at = words.instant() else { return nil }
      self = .ready(at: at)
    case "caught-up":
      guard let at = words.instant(), let bytes = words.number() else { return nil }
      self = .caughtUp(bytesReceived: Int(clamping: bytes), at: at)
    case "role":
      guard let at = words.instant(), let role = words.next().flatMap(Role.init(reportWord:)), let term = words.number()
      else { return nil }
      self = .role(role, term: Term(term), at: at)
    case "campaign":
      guard let at = words.instant(), let campaign = words.next().flatMap(Campaign.init(reportWord:)),
        let term = words.number()
      else { return nil }
      self = .campaign(campaign, term: Term(term), at: at)
    case "configuration":
      guard let at = words.instant(), let index = words.number(), let voters = words.nodes(),
        let learners = words.nodes(), let outgoing = words.nodes()
      else { return nil }
      let witnesses = words.nodes() ?? []
      let quorums = (0..<2).map { _ in words.next().flatMap { CommitQuorum(String($0)) } ?? .majority }
      let configuration = Configuration(
        voters: voters, outgoing: outgoing, learners: learners, learnersNext: [], leavesAutomatically: true,
        witnesses: witnesses, commitQuorums: (quorums[0], quorums[1]))
      self = .configuration(configuration, index: LogIndex(index), at: at)
    case "hired", "lost", "snapshot":
      guard let at = words.instant(), let number = words.number() else { return nil }
      switch line.first {
      case "h": self = .hired(NodeID(UInt32(clamping: number)), at: at)
      case "l": self = .lost(NodeID(UInt32(clamping: number)), at: at)
      default: self = .snapshot(last: LogIndex(number), at: at)
      }
    case "applied":
      guard let client = words.number(), let sequence = words.number(), let index = words.number() else { return nil }
      self = .applied(
        AppliedCommand(client: ClientID(client), sequence: SequenceNumber(sequence), index: LogIndex(index)))
    case "notice":
      guard let at = words.instant(), let timeLeft = words.number() else { return nil }
      self = .notice(timeLeft: .nanoseconds(Int64(clamping: timeLeft)), at: at)
    case "stalled":
      guard let span = words.number() else { return nil }
      self = .stalled(.nanoseconds(Int64(clamping: span)))
    case "sample":
      guard let sample = NodeSample(&words) else { return nil }
      self = .sample(sample)
    default: return nil
    }
  }
}

extension NodeSample {
  fileprivate func write(to line: inout ReportLine) {
    line.word("sample")
    line.number(at.nanoseconds)
    line.number(cpuTime.nanoseconds)
    line.text(role?.reportWord ?? "-")
    line.number(last.rawValue)
    line.number(commit.rawValue)
    line.number(applied.rawValue)
    line.text(digest.map { "\($0)" } ?? "-")
    line.number(turns)
    line.number(operations)
    line.text(NodeReport.list(leaseHolders))
    let routes = relayRoutes.sorted { $0.key < $1.key }
    for nodes in [routes.map(\.key), routes.map(\.value), feedSource.map { [$0] } ?? []] {
      line.text(NodeReport.list(nodes))
    }
    for count in [syncs, Int(syncTime.nanoseconds), stateBytes] { line.number(count) }
    for link in links { link.write(to: &line) }
  }

  fileprivate init?(_ words: inout ReportWords) {
    guard let at = words.instant(), let cpuTime = words.number(), let role = words.next(), let last = words.number(),
      let commit = words.number(), let applied = words.number(), let digest = words.next(),
      let turns = words.number(), let operations = words.number(), let holders = words.nodes(),
      let relayed = words.nodes(), let relays = words.nodes(), let source = words.nodes(),
      let syncs = words.number(), let syncTime = words.number(), let stateBytes = words.number(),
      let links = Link.all(&words)
    else { return nil }
    self.init(
      at: at, links: links, cpuTime: TimeSpan(nanoseconds: Int64(clamping: cpuTime)),
      role: Role(reportWord: role), last: LogIndex(last), commit: LogIndex(commit), applied: LogIndex(applied),
      digest: UInt64(digest), turns: Int(clamping: turns), operations: Int(clamping: operations), leaseHolders: holders,
      relayRoutes: Dictionary(zip(relayed, relays)) { $1 }, feedSource: source.first, syncs: Int(clamping: syncs),
      syncTime: .nanoseconds(Int64(clamping: syncTime)), stateBytes: Int(clamping: stateBytes)
    )
  }
}

extension NodeSample.Link {
  func write(to line: inout ReportLine) {
    line.number(node.rawValue)
    for count in [framesOut, bytesOut, framesIn, bytesIn] { line.number(count) }
  }

  /// Parses the rest of a line as links; nil if it contains anything else.
  static func all(_ words: inout ReportWords) -> [NodeSample.Link]? {
    var links: [NodeSample.Link] = []
    while let node = words.number() {
      let counts = (0..<4).compactMap { _ in words.number().map { Int(clamping: $0) } }
      guard counts.count == 4 else { return nil }
      links.append(
        NodeSample.Link(
          node: NodeID(UInt32(clamping: node)), framesOut: counts[0], bytesOut: counts[1], framesIn: counts[2],
          bytesIn: counts[3]))
    }
    return links
  }
}
