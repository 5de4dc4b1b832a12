import Glibc
import NIOCore
import Raft
import RaftFiles
import RaftNodeConfig
import RaftReplica
import RaftStorage
import RaftSystem
import RaftTransport
import RaftWire

/// A node's startup inputs: its configuration and, for a member, the recovered disk contents.
package final class NodeStartup: @unchecked Sendable {
  let configuration: NodeConfiguration
  let introduction: NodeIntroduction
  let random: RandomSource
  /// The start number. Its lower 24 bits, from which request IDs are made, differ from those of the previous start.
  let start: UInt64
  /// Identifies this run of a member's process; nil for fleet nodes.
  let run: MemberRun?
  /// The start counts in a member's directory; nil for the fleet, and with custom storage.
  private(set) var startCounter: StartCounter?
  /// Nil for the fleet, and with custom storage.
  private(set) var origin: DirectoryOrigin?
  private(set) var knownMembers = KnownMembers()
  /// The free space for a member's directory.
  private var diskBytes = Int.max
  /// Writes the ``RejectionMarker`` to custom storage; nil without it.
  private(set) var markForeignFilesRejected: (@Sendable (String) throws(StorageError) -> Void)?
  let service: any ReplicatedService
  package var observer: (any NodeObserver)?
  /// Makes the shaper of a testbed, if the configuration asks for one.
  package var makeShaper: ShaperFactory?
  /// The custom transport between nodes; nil uses TCP.
  package var transport: (any NodeTransport)?
  private var log: OpenedLog?
  private var recovered: RecoveredStorage?
  /// Where the first group's large snapshots are written; nil where they are kept in memory.
  private let snapshotDirectory: SnapshotDirectory?
  /// The log shared by all groups after the first, and its contents.
  private var groupLog: OpenedLog?
  private var recoveredGroups: RecoveredStorage?

  /// Opens a member's log, on `files` or in the configured directory, optionally with a mutant. The directory must
  /// exist unless `creates` marks a first start: a member that lost its disk must not rejoin as if nothing had
  /// happened.
  package init(
    _ service: any ReplicatedService, _ configuration: NodeConfiguration, creates: Bool, mutant: StorageMutant? = nil,
    files: (any LogFiles)? = nil
  ) throws(NodeStartError) {
    try configuration.checkIsolation()
    self.configuration = configuration
    self.service = service
    var founding: UInt64 = 0
    if configuration.role.isMember, let files {
      guard configuration.groupCount == 1 else {
        throw .configuration(
          "groups: found \(configuration.groupCount) and custom storage, expected 1: custom storage holds the log of one group"
        )
      }
      let opened = try CustomLog.open(files, configuration, creates: creates)
      (log, recovered, snapshotDirectory) = (.foreign(opened.log), opened.recovered, nil)
      start = opened.log.start
      founding = opened.log.founding
      markForeignFilesRejected = opened.log.markRejected
    } else if configuration.role.isMember {
      guard let data = configuration.data else {
        throw .configuration("data: found none, expected a directory: a member has a log")
      }
      let opened = try OpenedLog.open(configuration, in: data, creates: creates)
      (log, recovered, snapshotDirectory) = (opened.log, opened.recovered, opened.log.snapshotDirectory)
      if let mutant { opened.log.play(mutant) }
      let groups = data + "/groups"
      if configuration.groupCount > 1 {
        let opened = try OpenedLog.open(configuration, in: groups, creates: creates)
        (groupLog, recoveredGroups) = (opened.log, opened.recovered)
      } else if access(groups, F_OK) == 0 {
        throw .configuration("groups: found 1, expected more, since there is a log of several in \(groups)")
      }
      let counter = try StartCounter(directory: data)
      (start, startCounter) = (counter.number, counter)
      do throws(StorageError) {
        var files = try DiskFiles(existing: data)
        founding = try Founding.hash(of: opened.recovered.state, in: &files)
        origin = try DirectoryOrigin(files, logs: configuration.groupCount > 1 ? ["log", "groups/log"] : ["log"])
        knownMembers = try KnownMembers(files)
        diskBytes = try files.availableBytes()
      } catch {
        throw .configuration("\(data): \(error)")
      }
    } else {
      snapshotDirectory = nil
      start = configuration.life ?? NodeStartup.clockStart()
    }
    let storage = log?.incarnation
    var system = SystemRandomNumberGenerator()
    random = RandomSource(seed: system.next())
    let announced = startCounter?.announced ?? start
    run = configuration.role.isMember ? MemberRun(start: announced, mark: system.next(), founding: founding) : nil
    introduction = NodeIntroduction(
      node: configuration.node, incarnation: storage ?? start,
      role: configuration.role, locality: configuration.locality(of: configuration.site), site: configuration.site)
  }

  /// Closes the log after a failed start.
  func abandon() { (log, groupLog) = (nil, nil) }

  /// Starts the thread that writes the log; nil for the fleet.
  func openDisk(report: @escaping @Sendable (StorageReport) -> Void) -> StorageWriter? {
    guard let log = log.take() else { return nil }
    return OpenedLog.write(log, report: report)
  }

  /// Starts the groups after the first, and the thread that writes their log; nil if there are none.
  func openGroups<Service>(_ service: Service, for replica: ReplicaHost<Service>) throws(NodeStartError) -> GroupTable<
    Service
  >? {
    guard let recovered = recoveredGroups.take(), let opened = groupLog.take() else { return nil }
    var servers: [ReplicaServer<Service.State>] = []
    var random = random
    let log = try sharedLog(recovered)
    // Thrift would save no message and no write: all these groups share both.
    var raft = configuration.group.settings
    raft.thriftInterval = .zero
    for number in 1..<configuration.groupCount {
      let state: RecoveredStorage
      do throws(StorageError) {
        state = try log.state(of: GroupID(UInt16(number)), bootstrap: configuration.bootstrap)
      } catch {
        throw .storage(error)
      }
      servers.append(
        try server(state, settings(service, mayUseDisk: false), RandomSource(seed: random.next()), raft: raft))
    }
    return GroupTable(replica, opened, log: log, servers: servers)
  }

  private func sharedLog(_ recovered: RecoveredStorage) throws(NodeStartError) -> SharedLog {
    do throws(StorageError) {
      return try SharedLog(recovered, groups: configuration.groupCount)
    } catch {
      throw .storage(error)
    }
  }

  /// Starts the replica.
  func process<Service: ReplicatedService>(_ service: Service) throws(NodeStartError) -> ReplicaProcess<Service.State> {
    let now = MonotonicClock.now
    switch configuration.role {
    case .voter, .learner:
      var settings = try settings(service, mayUseDisk: true)
      settings.snapshotDirectory = snapshotDirectory
      if snapshotDirectory != nil {
        settings.maximumSnapshotBytes = ReplicaSettings<Service.State>.largestStoredSnapshot
      }
      var member = try server(recovered.take()!, settings, random)
      if let priority = configuration.priority { member.setPriority(UInt8(clamping: priority)) }
      return .member(member)
    case .secretary:
      var settings = SecretarySettings(locality: introduction.locality)
      if let capacity = configuration.secretaryCapacity { settings.capacity = UInt16(clamping: capacity) }
      let raft = configuration.group.settings
      settings.enlistmentInterval = min(raft.heartbeatInterval, raft.relayTimeout / 3)
      settings.longestHold = raft.electionTimeout.lowerBound / 2
      settings.feedExpiry = raft.feedExpiry
      return .secretary(
        ReplicaSecretary(
          id: configuration.node, incarnation: Incarnation(start), settings: settings,
          contacts: configuration.members, now: now))
    case .observer:
      var observer = ObserverSettings()
      observer.feed = configuration.feed
      observer.readIndex = configuration.readIndex ?? .leader
      if self.observer?.isExperiment == true {
        observer.requestInterval = configuration.group.raft.heartbeatInterval
        observer.sourceTimeout = configuration.group.raft.heartbeatInterval * 4
      }
      var settings = try settings(service, mayUseDisk: false)
      settings.maximumSnapshotBytes = ReplicaSettings<Service.State>.largestStoredSnapshot
      return .observer(
        ReplicaObserver(
          id: configuration.node, incarnation: Incarnation(start), observer: observer,
          settings: settings, raft: configuration.group.settings(at: configuration.site),
          sources: configuration.members, random: random, now: now))
    }
  }

  /// The server of a member.
  private func server<State>(
    _ recovered: RecoveredStorage, _ settings: ReplicaSettings<State>, _ random: RandomSource, raft: Settings? = nil
  ) throws(NodeStartError) -> ReplicaServer<State> {
    var raft = raft ?? configuration.group.settings(at: configuration.site)
    raft.witnessLogBytes = configuration.group.witnessLog(
      disk: diskBytes, memory: MemoryLimit.bytes)
    do throws(ServerStartError) {
      var server = try ReplicaServer(
        id: configuration.node, state: recovered.state, snapshot: recovered.snapshot, raft: raft, settings: settings,
        random: random, incarnation: start, now: MonotonicClock.now)
      server.isProvisional = origin?.isCopy == true
      return server
    } catch {
      throw .server(error)
    }
  }

  private func settings<Service: ReplicatedService>(_ service: Service, mayUseDisk: Bool) throws(NodeStartError)
    -> ReplicaSettings<Service.State>
  {
    var settings = ReplicaSettings<Service.State>(try service.setup(for: configuration, mayUseDisk: mayUseDisk))
    let group = configuration.group
    settings.snapshotEvery = group.snapshotEvery ?? 0
    settings.keepEntries = group.keepEntries
    settings.maximumRetainedBytes = group.maximumRetainedBytes
    settings.boundedAge = group.boundedAge
    settings.maximumQueueing = group.maximumQueueing
    settings.readIndexInterval = group.readIndexInterval
    settings.servesFollowerReads = configuration.followerReads
    settings.reportsApplied = observer?.reportsApplied == true
    return settings
  }

  /// The wall clock in seconds, truncated to the 24 bits of a start number. A start that is lower than the previous
  /// one, because the clock was set back or wrapped after half a year, is rejected only while the earlier one is still
  /// connected.
  private static func clockStart() -> UInt64 {
    UInt64(MonotonicClock.timeOfDay.nanoseconds / 1_000_000_000) & 0xFF_FFFF
  }
}

extension NodeConfiguration {
  /// The members that are known from the start.
  var members: [NodeID] { nodes.filter { $0.role.isMember && $0.node != node }.map(\.node) }
}
