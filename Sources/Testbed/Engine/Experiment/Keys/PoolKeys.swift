import RaftBase
import RaftCloud

/// The keys of `zones` and `spot.pools`.
enum PoolKeys {
  /// Zones are named by the letters a to z.
  static let zoneLimit = 26

  static let zones = Codec<ZonePlan>(
    type: "a whole number, or a list of zones", limit: "at most \(zoneLimit)",
    read: { node, key, reading in
      guard node.items != nil else {
        return Codec<Int>.integer(1...zoneLimit).read(node, key, reading).map { .count($0) }
      }
      return zoneNames.read(node, key, reading).map { .named($0) }
    },
    write: { zones in
      switch zones {
      case .count(let count): .text(String(count))
      case .named(let names): zoneNames.write(names)
      }
    }
  ).perSite()

  static let pools = Codec<PoolOverride>.section({ section }, initial: { PoolOverride() })
    .list("a list of mappings", of: "pools", allowsEmpty: true)

  static let capacity = Codec<Int>.integer(0...1_000_000)

  private static let zone = Codec<String>.plain("a zone", such: "us-east-1b").filtered("a zone's name") { !$0.isEmpty }
  private static let zoneNames = zone.list("a list of zones", of: "zones")
    .filtered("at most \(zoneLimit) zones") { $0.count <= zoneLimit }

  private static var section: Section<PoolOverride> {
    Section(fields: [
      Field("site", Codec<String>.siteName.optional(), \.site, fallback: "all sites", "Selects the pools of a site."),
      Field("zone", zone.optional(), \.zone, fallback: "all zones", "Selects the pools of a zone."),
      Field(
        "instance", InstanceTypeKeys.reference.optional(), \.instance, fallback: "all types",
        "Selects the pools of an instance type, and makes that type available in the selected zones."),
      Field(
        "price", documentedElsewhere(PriceKeys.codec).optional(), \.price, fallback: "`spot.price`",
        "The spot price in these pools: a mapping like `spot.price`."),
      Field(
        "revocation", documentedElsewhere(revocation).optional(), \.revocation, fallback: "`spot.revocation`",
        "The revocation model of these pools: a mapping like `spot.revocation`. `spot.shocks` still apply, "
          + "unless the model is `correlated`."),
      Field(
        "capacity", capacity.optional(), \.capacity, fallback: "`spot.capacity`",
        "The maximum number of concurrent spot instances in each of these pools."),
    ])
  }

  /// Also writes the shocks. For `spot.revocation` they are written under `spot.shocks`, but a pool has no such key.
  private static let revocation = {
    var codec = RevocationKeys.codec
    codec.write = { plan in
      guard let shocks = plan.shocks.flatMap(SpotKeys.shocks.write), let base = RevocationKeys.codec.write(plan) else {
        return RevocationKeys.codec.write(plan)
      }
      return .mapping([("model", .text("correlated")), ("base", base), ("shocks", shocks)])
    }
    return codec
  }()

  private static func documentedElsewhere<Value>(_ codec: Codec<Value>) -> Codec<Value> {
    Codec(type: codec.type, read: codec.read, write: codec.write)
  }
}
