import RaftBase
import RaftPolicies

/// The keys of an item of `group.overrides`.
enum MemberOverrideKeys {
  static let codec = Codec<MemberOverride>.draft(
    { section }, initial: { MemberOverride() },
    finish: { item, node, key, reading in
      guard item.values == MemberOverrides() else { return item }
      reading.refuse(key, at: node.place, "found no property of the members, expected instance, market or priority")
      return nil
    }, start: { $0 })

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
