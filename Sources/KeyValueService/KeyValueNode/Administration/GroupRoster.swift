import Raft
import RaftKeyValue
import RaftNodeConfig
import RaftWire

/// All known nodes of a real group, and what they report.
package struct GroupRoster: Sendable {
  package struct Entry: Sendable {
    /// The node with its current role, at the address where it responded, or else at the first one known.
    package var place: KnownNode
    /// Nil if it does not respond.
    package var status: NodeStatus?
    /// Whether it is in the newest configuration.
    package var isMember: Bool
    /// Whether the administrator's file names it.
    package var isInFile: Bool

    package var node: NodeID { place.node }
  }

  /// Ordered by node ID. Nodes that have left are included for as long as another node remembers them.
  package let entries: [Entry]
  /// The newest configuration that a node reports; nil if no member responds.
  package let configuration: Configuration?
  /// The status of the leader with the highest term.
  package let leader: NodeStatus?

  init(places: [KnownNode], inFile: [NodeID], responses: [AdministeredGroup.NodeWithStatus]) {
    let statuses = responses.map(\.status)
    let newest = statuses.filter { $0.configuration?.voters.isEmpty == false && !$0.isRemoved }
      .max { $0.appliedIndex < $1.appliedIndex }?.configuration
    configuration = newest
    leader = statuses.filter { $0.part == .leader }.max { $0.term < $1.term }
    entries = Dictionary(grouping: places, by: \.node).sorted { $0.key < $1.key }.map { node, places in
      let responses = responses.filter { $0.node.node == node }
      // A wildcard address responds on the node's own machine, and is useless elsewhere.
      let usable = places.filter { !$0.address.isUnspecified }
      var place = usable.first(where: responses.map(\.node).contains) ?? usable.first ?? places[0]
      let status = responses.first?.status
      if let status { (place.role, place.site) = (status.node.role, status.node.site) }
      let isMember = newest?.members.contains(node) == true
      if isMember { place.role = newest?.isVoter(node) == true ? .voter : .learner }
      return Entry(place: place, status: status, isMember: isMember, isInFile: inFile.contains(node))
    }
  }

  /// The nodes that respond or are expected to: the members, and those in the file.
  package var current: [Entry] { entries.filter { $0.status != nil || $0.isMember || $0.isInFile } }

  /// The other secretaries and observers. The group does not record whether they failed or were stopped on purpose.
  package var absentFleet: [Entry] { entries.filter { $0.status == nil && !$0.isInFile && !$0.place.role.isMember } }
}
