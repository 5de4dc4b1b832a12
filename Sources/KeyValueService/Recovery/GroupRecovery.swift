import Foundation
import Raft
import RaftKeyValue
import RaftNodeFiles
import RaftStorage
import RaftWire

/// Disaster recovery for a group that has permanently lost its majority: the survivors form a new group from the most
/// up-to-date log.
///
/// The new group has its own cluster ID. The handshake rejects the old one regardless of term and log, which fences off
/// returning members, messages in flight and fleets. A survivor's old storage stays in place, but its node file, which
/// is replaced atomically, no longer refers to it.
package struct GroupRecovery: Sendable {
  /// The surviving members that have a state, ordered by node ID. A witness can only contribute its log.
  package let survivors: [Survivor]
  /// The surviving witnesses, which are not in the new group.
  package let witnesses: [Survivor]
  /// The survivor whose log the new group begins with.
  package let best: Survivor
  /// The old group's configuration according to that log.
  package let former: Configuration
  /// The new group's cluster ID.
  package let cluster: ClusterID
  /// Members that are excluded although their storage still exists.
  package let leftOut: ExcludedMembers
  /// Distinguishes this recovery's files from those of others.
  package var mark: String { String(cluster.description.prefix(8)) }
  private let state: FrozenState
  private let format: any NodeFileFormat.Type

  /// Plans a recovery and changes nothing. `files` are those of the survivors' nodes, `answers` the statuses of running nodes.
  /// `format` must know every key in the files, because they are rewritten.
  ///
  /// Throws ``GroupRecoveryError`` if the recovery would be unsafe.
  package init(files: [String], answers: [NodeStatus], format: any NodeFileFormat.Type) throws(GroupRecoveryError) {
    self.format = format
    let configurations = try GroupRecovery.oneGroup(files, format: format)
    for status in answers { try GroupRecovery.expectNoQuorum(status.configuration, answers) }
    var survivors: [Survivor] = []
    for file in files { survivors.append(try Survivor(file: file, format: format)) }
    survivors.sort { $0.node < $1.node }
    let best = survivors.max { ($0.last, $0.isWitness ? 0 : 1) < ($1.last, $1.isWitness ? 0 : 1) }!
    witnesses = survivors.filter(\.isWitness)
    survivors.removeAll(where: \.isWitness)
    let (base, recovered) = try GroupRecovery.storage(endingWith: best, among: survivors)
    let state: FrozenState?
    do throws(ServerStartError) {
      state = try FrozenState.replaying(recovered, of: base)
    } catch {
      throw .refused("node \(base.rawValue) could not start from its disk: \(error)")
    }
    guard let state else { throw .refused("no survivor has any entry: make a new group with `eraft admin new`") }
    let former = state.description.configuration
    try GroupRecovery.expectNoQuorum(former, answers)
    try GroupRecovery.expectNoMember(of: former, in: answers)
    leftOut = try GroupRecovery.leftOut(beside: files, of: configurations[0].cluster, best, format: format)
    (self.survivors, self.best, self.state, self.former) = (survivors, best, state, former)
    cluster = ClusterID(high: .random(in: .min ... .max), low: .random(in: .min ... .max))
  }

  /// The storage of the best survivor. If that is a witness, its log continues the state of another.
  private static func storage(endingWith best: Survivor, among full: [Survivor]) throws(GroupRecoveryError) -> (
    NodeID, RecoveredStorage
  ) {
    guard best.isWitness else { return (best.node, best.storage.recovered) }
    for survivor in full {
      if let recovered = survivor.storage(continuedBy: best) { return (survivor.node, recovered) }
    }
    let problem =
      full.isEmpty
      ? "no survivor has a state: name a full member too, or use `eraft admin restore`"
      : "it has dropped entries that the others lack: move its file to another folder to recover without its writes"
    throw .refused("node \(best.node.rawValue) has the most up to date log, but is a witness, and \(problem)")
  }

  /// The members of the old group that did not survive.
  package var lost: [NodeID] {
    Set(former.voters + former.outgoing + former.learners).subtracting((survivors + witnesses).map(\.node)).sorted()
  }

  /// Creates the new group. After a failure at any point, each survivor has either its old or its new node file, and
  /// the storage that the file refers to is complete.
  ///
  /// Throws ``GroupRecoveryError`` when a disk fails.
  package func carryOut() throws(GroupRecoveryError) {
    // Encoded in memory, so a failure can only be due to the state itself.
    guard let save = try? state.encoded() else {
      throw .refused("the state of node \(best.node.rawValue) cannot be read")
    }
    let description = SnapshotDescription(
      last: save.description.last, configuration: Configuration(voters: survivors.map(\.node)))
    let term = survivors.map(\.term).reduce(best.term, max)
    var members: [SuccessorLog<DiskFiles>] = []
    do throws(StorageError) {
      for survivor in survivors {
        var (member, content) = (try successorLog(of: survivor), StateInMemory(save.content))
        try member.prepare(description, term: term, &content, settings: StorageSettings())
        keepOwner(of: survivor)
        members.append(member)
      }
    } catch {
      for survivor in survivors { clearAway(survivor) }
      throw .refused("\(error); nothing has changed")
    }
    do throws(StorageError) {
      for place in members.indices { try members[place].commit() }
    } catch {
      throw .refused("\(error); some nodes may have their new files by now: repeat the command to continue")
    }
  }

  private func successorLog(of survivor: Survivor) throws(StorageError) -> SuccessorLog<DiskFiles> {
    let file = URL(fileURLWithPath: survivor.file)
    var configuration = survivor.written
    (configuration.cluster, configuration.role, configuration.nodes) = (cluster, .voter, nodes)
    configuration.commitQuorum = nil
    configuration.data! += "/" + newDirectory
    return SuccessorLog(
      folder: try DiskFiles(existing: file.deletingLastPathComponent().path),
      log: try MemberCreation.makeDirectories(at: survivor.data + "/" + newDirectory),
      FileReplacement(file.lastPathComponent, mark: mark), text: format.yaml(configuration),
      identity: MemberCreation.newIdentity(of: survivor.node, in: cluster))
  }

  /// The members of the new group, and the nodes of the fleet that the old files know.
  private var nodes: [KnownNode] {
    let known = survivors.flatMap(\.written.nodes)
    let members = survivors.map { survivor in
      let own = survivor.written
      // Others may reach it at other addresses than those it listens on.
      let place = known.first { $0.node == own.node }
      return KnownNode(
        node: own.node, role: .voter, site: own.site, address: place?.address ?? own.listen,
        clients: place?.clients ?? own.clients)
    }
    var fleet: [KnownNode] = []
    for node in known where !node.role.isMember && !fleet.contains(where: { $0.node == node.node }) {
      fleet.append(node)
    }
    return members + fleet
  }

  // MARK: Files

  /// Inside the old directory, which may be a separate file system and is owned by the node's user.
  private var newDirectory: String { "recovered-\(mark)" }

  /// Copies the ownership and permissions of the old files to the new ones.
  private func keepOwner(of survivor: Survivor) {
    let files = FileManager.default
    func attributes(_ path: String, _ keys: Set<FileAttributeKey>) -> [FileAttributeKey: Any] {
      ((try? files.attributesOfItem(atPath: path)) ?? [:]).filter { keys.contains($0.key) }
    }
    let owner: Set<FileAttributeKey> = [.ownerAccountID, .groupOwnerAccountID]
    let replacement = FileReplacement(survivor.file, mark: mark)
    let ofFile = attributes(survivor.file, owner.union([.posixPermissions]))
    for path in [replacement.newName, replacement.keptName] { try? files.setAttributes(ofFile, ofItemAtPath: path) }
    let ofData = attributes(survivor.data, owner)
    let new = survivor.data + "/" + newDirectory
    for path in [""] + (files.subpaths(atPath: new) ?? []).map({ "/" + $0 }) {
      try? files.setAttributes(ofData, ofItemAtPath: new + path)
    }
  }

  /// Removes a survivor's uncommitted files.
  private func clearAway(_ survivor: Survivor) {
    let replacement = FileReplacement(survivor.file, mark: mark)
    for path in [replacement.newName, replacement.keptName, survivor.data + "/" + newDirectory] {
      try? FileManager.default.removeItem(atPath: path)
    }
  }
}
