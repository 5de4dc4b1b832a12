import RaftBase

/// The role of an added node.
package enum Membership: String, Hashable, Sendable, CaseIterable { case voter, learner }

private let membership = FaultParameter<Membership>(
  "as", .words(), default: .voter, fallback: "`voter`", "The role of an added node.")
private let market = FaultParameter<Purchase>(
  "market", .words(), fallback: "`group.market`", "The market for an added node's instance.")

extension FaultType {
  static let add = FaultType(
    "add", Codec<String>.siteOrZone, .group,
    "a new node joins the group at a site or in a zone, once its machine has launched and booted",
    syntax: " At a site, a voter goes to the zone with the fewest voters that run and stay.",
    parameters: [membership, market], changesMembers: true, validate: { $2.requirePlace($0, $1) },
    inject: { place, fault, injector in injector.addMember(at: place, as: fault[membership]!, on: fault[market]) })
}

extension Fault {
  /// The node of an `add` fault; nil for other kinds.
  package var addedMember: (place: String, membership: Membership, market: Purchase?)? {
    arguments[Arguments.Key<String>(name: "add")].map { ($0, self[membership]!, self[market]) }
  }
}
