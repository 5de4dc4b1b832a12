import RaftBase

/// The role of an added node.
package enum Membership: String, Hashable, Sendable, CaseIterable { case voter, learner }

private let membership = FaultParameter<Membership>(
  "as", .words(), default: .voter, fallback: "`voter`", "The role of an added node.")
private let market = FaultParameter<Purchase>(
  "market", .words(), fallback: "`group.market`", "The market for an added node's instance.")

extension FaultType {
  static let add = FaultType(
    "add", Codec<String>.siteName, .group,
    "a new node joins the group at a site, once its machine has launched and booted",
    parameters: [membership, market], changesMembers: true, validate: { _ = $2.requireSite($0, $1) },
    inject: { site, fault, injector in injector.addMember(at: site, as: fault[membership]!, on: fault[market]) })
}

extension Fault {
  /// The node of an `add` fault; nil for other kinds.
  var addedMember: (site: String, membership: Membership, market: Purchase?)? {
    arguments[Arguments.Key<String>(name: "add")].map { ($0, self[membership]!, self[market]) }
  }
}
