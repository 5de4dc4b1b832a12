import Foundation
import Raft
import RaftNodeFiles
import RaftWire

/// The preconditions of a recovery.
extension GroupRecovery {
  /// Loads the node files, which must belong to one group and to distinct nodes.
  static func oneGroup(_ files: [String], format: any NodeFileFormat.Type) throws(GroupRecoveryError)
    -> [NodeConfiguration]
  {
    var configurations: [NodeConfiguration] = []
    for file in files {
      let configuration = try Survivor.configuration(in: file, format: format)
      if let first = configurations.first, first.cluster != configuration.cluster {
        throw .unusable(
          "\(file): found cluster \(configuration.cluster), expected \(first.cluster), as \(files[0]) says")
      }
      guard !configurations.contains(where: { $0.node == configuration.node }) else {
        throw .unusable("\(file): found node \(configuration.node.rawValue) twice, expected each survivor once")
      }
      configurations.append(configuration)
    }
    guard !configurations.isEmpty else { throw .unusable("found no file, expected those of the survivors' nodes") }
    return configurations
  }

  /// A group that can elect a leader with the state needs no recovery, and would be split by one.
  static func expectNoQuorum(_ configuration: Configuration?, _ answers: [NodeStatus]) throws(GroupRecoveryError) {
    guard let configuration else { return }
    let voters = answers.filter { configuration.isVoter($0.node.node) }
    let answering = voters.map(\.node.node).sorted()
    let full = voters.filter { !configuration.isWitness($0.node.node) }
    // A witness that has dropped what every full voter lacks wins each election, and can bring none of them up to date.
    guard configuration.isQuorum(where: answering.contains), let longest = full.map(\.lastIndex).max(),
      voters.allSatisfy({ $0.lastIndex <= longest })
        || voters.contains(where: { $0.lastIndex > longest && $0.firstIndex <= longest.next })
    else { return }
    let troubles = voters.compactMap { status in status.diskTrouble.map { "\nnode \(status.node.node.rawValue): \($0)" }
    }
    throw .refused(
      """
      a quorum of the group responds, nodes \(list(answering)) of \(list(configuration.voters)): it can continue without \
      recovery; replace lost members with `eraft admin remove` and `add`\(troubles.joined())
      """)
  }

  /// Throws if a member is still running: it may have entries that no survivor has, and would stay in the old group.
  static func expectNoMember(of former: Configuration, in answers: [NodeStatus]) throws(GroupRecoveryError) {
    let running = answers.filter { status in
      let node = status.node.node
      return [former, status.configuration].contains { configuration in
        guard let configuration else { return false }
        return (configuration.voters + configuration.outgoing + configuration.learners).contains(node)
      }
    }
    guard let first = running.first else { return }
    throw .refused(
      """
      node \(first.node.node.rawValue) responds and is not among the survivors; its log ends at \(first.lastIndex) in term \
      \(first.term): stop it, and name its file, too
      """)
  }

  /// The other members with storage whose files are in the survivors' folders. None may be running or have a newer log.
  static func leftOut(
    beside files: [String], of cluster: ClusterID, _ best: Survivor, format: any NodeFileFormat.Type
  ) throws(GroupRecoveryError) -> ExcludedMembers {
    var found = ExcludedMembers()
    for (file, configuration) in Survivor.filesBeside(files, format: format)
    where configuration.cluster == cluster && configuration.role.isMember {
      guard let data = configuration.data, FileManager.default.fileExists(atPath: data + "/log/IDENTITY") else {
        continue
      }
      let survivor: Survivor
      do throws(GroupRecoveryError) {
        survivor = try Survivor(file: file, format: format)
      } catch {
        if case .running = error { throw error }
        // A corrupt disk counts as lost and does not block the recovery.
        found.unreadable.append("\(error)")
        continue
      }
      guard survivor.last <= best.last else {
        throw .refused(
          """
          node \(survivor.node.rawValue) is left out, and its log is more up to date than that of any survivor: it ends at \
          \(words(survivor.last)), theirs at \(words(best.last)); name \(file), too
          """)
      }
      found.readable.append(survivor)
    }
    return found
  }

  /// Formats a log position for an operator.
  package static func words(_ position: LogPosition) -> String {
    "index \(position.index) of term \(position.term)"
  }

  private static func list(_ nodes: [NodeID]) -> String { nodes.map { "\($0.rawValue)" }.joined(separator: " ") }
}

/// Members that are excluded from the new group although their storage still exists.
package struct ExcludedMembers: Sendable {
  /// Those whose logs are no newer than the best survivor's.
  package var readable: [Survivor] = []
  /// What is wrong with the disks of the others.
  package var unreadable: [String] = []
}
