import RaftBase
import RaftPolicies

/// The keys of an item of `group.overrides` and `fleet.overrides`.
enum MemberOverrideKeys {
  static let codec = item(section, "the members, expected instance, market or priority")
  static let fleetCodec = item(fleetSection, "the nodes, expected instance or market")

  private static func item(_ section: Section<MemberOverride>, _ expectation: String) -> Codec<MemberOverride> {
    .draft(
      { section }, initial: { MemberOverride() },
      finish: { item, node, key, reading in
        guard item.values == MemberOverrides() else { return item }
        reading.refuse(key, at: node.place, "found no property of \(expectation)")
        return nil
      }, start: { $0 })
  }

  private static var fleetSection: Section<MemberOverride> {
    Section(fields: [
      Field(
        "nodes", nodes, \.nodes, isRequired: true, "Sites, or nodes by name, such as `us-east-1.s0` or `us-east-1.o0`."),
      Field(
        "instance", InstanceTypeKeys.reference.optional(), \.values.instance, fallback: "`fleet.instance`",
        "Their instance type, which `spot.pools` must offer."),
      Field(
        "market", Codec<Purchase>.words().optional(), \.values.market, fallback: "`fleet.market`",
        "How their instances are bought."),
    ])
  }

  private static var section: Section<MemberOverride> {
    Section(fields: [
      Field(
        "nodes", nodes, \.nodes, isRequired: true,
        "Sites, or members by name, such as `us-east-1.0`. A site also selects the members that are added there later."),
      Field(
        "instance", InstanceTypeKeys.reference.optional(), \.values.instance, fallback: "`resources`",
        "Their instance type."),
      Field(
        "market", Codec<Purchase>.words().optional(), \.values.market, fallback: "`group.market`",
        "How their instances are bought."),
      Field(
        "priority", Codec<Int>.integer(0...255).optional(), \.values.priority, fallback: "`1`",
        "Leadership moves to the healthy voter with the highest priority. A voter with `0` leads only until another can."
      ),
    ])
  }

  private static let nodes = Codec<[String]>(
    type: "name, or a list of words",
    read: { node, key, reading in
      if node.items == nil { return Codec<String>.word.read(node, key, reading).map { [$0] } }
      return Codec<String>.word.list("list of words", of: "sites or nodes").read(node, key, reading)
    },
    write: { .list($0.map(SpecNode.text)) })
}
