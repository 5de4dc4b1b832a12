import Raft
import RaftRecovery
import RaftRuntime

extension Render {
  /// What a recovery will do, and what it risks.
  static func plan(_ recovery: GroupRecovery) -> String {
    var table = TextTable([
      .right("survivor"), .right("last index"), .right("last term"), .right("known committed"), .left("file"),
    ])
    for survivor in recovery.survivors + recovery.witnesses {
      table.add([
        "\(survivor.node.rawValue)", "\(survivor.last.index)", "\(survivor.last.term)", "\(survivor.commit)",
        survivor.file,
      ])
    }
    let best = recovery.best
    func quorum(_ kind: Quorum.Kind) -> Int {
      recovery.former.commitQuorum.size(kind, of: recovery.former.voters.count)
    }
    let end = GroupRecovery.words(best.last)
    var lines = [
      "the old group: \(text(recovery.former)); lost: \(list(recovery.lost))", table.text, "",
      "The new group begins with the log of node \(best.node.rawValue), the most up to date of these, which ends at \(end).",
      "AT RISK: writes after that entry, which only lost members acknowledged, are gone.",
    ]
    if best.last.index > best.commit {
      lines.append(
        "Its disk does not say whether entries \(best.commit.next) to \(best.last.index) were committed. They now count as "
          + "committed: a write whose client got no reply may have taken effect.")
    }
    if recovery.former.isExtended {
      lines.append("The new group has no witness, and commits with a majority. Add witnesses as new nodes.")
    }
    for other in recovery.leftOut.readable {
      lines.append("Node \(other.node.rawValue) is left out; its log ends at \(GroupRecovery.words(other.last)).")
    }
    for reason in recovery.leftOut.unreadable { lines.append("Left out, since its disk cannot be used: \(reason)") }
    lines += [
      "", "The new group is cluster \(recovery.cluster) with voters \(list(recovery.survivors.map(\.node))).",
      "It rejects all nodes of the old one. Even so, make sure that the lost members stay down: \(quorum(.commit)) of its "
        + "voters can go on acknowledging writes under their leader, and \(quorum(.election)) can elect another.",
      "Nothing is removed: each old file stays as <file>.before-\(recovery.mark), and still names the old directory.",
    ]
    return lines.joined(separator: "\n")
  }

  /// The remaining steps of an interrupted recovery.
  static func plan(_ recovery: InterruptedRecovery) -> String {
    """
    A recovery was interrupted after some nodes had become members of the new group, cluster \(recovery.cluster).
    These files are still the old ones, and will be replaced by the staged files next to them: \
    \(recovery.files.joined(separator: ", "))
    """
  }

  /// The administrator's next steps after a recovery.
  static func nextSteps(cluster: ClusterID) -> String {
    """
    Done. Start the survivors' nodes with their files, as before. Then replace the lost members: `eraft admin add` takes \
    nodes with empty directories, whose files say cluster \(cluster).
    """
  }

  private static func list(_ nodes: [NodeID]) -> String {
    nodes.isEmpty ? "none" : nodes.map { "\($0.rawValue)" }.joined(separator: " ")
  }
}
