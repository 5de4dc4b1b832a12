import Foundation
import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import RaftPolicies
import RaftWorkload

/// A spec whose group may be unspecified, with the prices, machines and links that `eraft design` chooses from.
///
/// The search is written in Python. It reads this as JSON, so that there is one parser and one catalog.
package struct DesignQuestion: Encodable {
  /// Times are in seconds, bandwidths in bytes per second, and prices in USD per hour, by site.
  private struct Machine: Encodable {
    var name: String
    var memory: Int?
    var egress, diskThroughput: Double?
    var cpuPerTurn, cpuPerMessage, cpuPerKib, cpuPerOperation: Double
    var onDemand, spot: [Double]
    var cpuBaseline: Double?
  }

  private struct Link: Encodable {
    var delay: Double
    var bandwidth: Double?
    /// Within a site, between its zones.
    var usdPerByte: Double
  }

  /// As YAML: the spec as its author wrote it, and with every default filled in.
  private let written, resolved: String
  /// The files that `resolved` names, by path.
  private let inputs: [String: String]
  private let warnings: [String]
  private let zones: [[String]]
  private let links: [[Link]]
  private let machines: [Machine]
  private let diskPrices: [Double]
  private let stateBytes: Double
  /// Of a CPU-hour of surplus credits.
  private let creditPrice = CPUCredits.price.usdPerHour
  /// The share of each kind of operation, by phase.
  private let mixes: [[String: Double]]

  /// Reads a spec like ``SpecLoader``, but needs no `name`, `duration` or `group`. A `sweep` is not expanded.
  package init(path: String, overrides: [String]) throws {
    let file = try SpecLoader.file(at: path)
    let reading = file.reading()
    let root = SpecLoader.tree(file.bytes, overrides: overrides, seed: nil, reading)
    let spec = TableCache.$current.withValue(TableCache()) {
      root.flatMap { SpecLoader.spec(of: Self.completed($0), reading) }
    }
    if let spec { Self.check(spec, reading) }
    guard let root, let spec, !reading.hasErrors else {
      throw SpecError(problems: reading.sortedProblems.filter { $0.severity == .error })
    }
    let stored = StoredSpec(spec)
    (written, resolved) = (YAMLText.document(root), stored.yaml)
    inputs = Dictionary(
      uniqueKeysWithValues: stored.inputs.map { ($0.path, String(decoding: $0.bytes, as: UTF8.self)) })
    // Other warnings depend on the design.
    warnings = reading.sortedProblems.filter { $0.key.hasPrefix("workload") }.map(\.description)
    zones = spec.sites.map { site in spec.zones(at: site).map { $0 ?? site } }
    links = try Self.links(of: spec)
    machines = try Self.machines(of: spec)
    diskPrices = spec.sites.map(spec.diskUSDPerHour)
    stateBytes = spec.stateBytes
    mixes = spec.workload.map(\.load.mix).map { mix in
      Dictionary(mix.weights.map { ($0.kind.rawValue, mix.share(of: [$0.kind])) }) { first, _ in first }
    }
  }

  /// Fills in the keys that a run requires but `eraft design` does not.
  private static func completed(_ root: SpecNode) -> SpecNode {
    func value(_ key: String, in node: SpecNode?) -> SpecNode? { node?.entries?.first { $0.key == key }?.value }
    func adding(_ defaults: [(String, SpecNode)], to node: SpecNode) -> SpecNode {
      guard let entries = node.entries else { return node }
      let missing = SpecNode.mapping(defaults.filter { value($0.0, in: node) == nil }).entries ?? []
      return SpecNode(content: .mapping(entries + missing), place: node.place)
    }
    let group = value("group", in: root)
    let hosts = value("machines", in: group)?.entries?.map(\.key)
    let isSharded =
      hosts != nil || value("count", in: group)?.text ?? "1" != "1"
      || value("name", in: value("policy", in: root))?.text == "multi-raft"
    let hasFleet = ["secretaries", "observers"].contains { value($0, in: value("fleet", in: root)) != nil }
    let system: SystemKind = isSharded ? .multiRaft : hasFleet ? .geoRaft : .raft
    let type = value("instance_types", in: root)?.items?.first.flatMap { value("name", in: $0) }
    let whole = adding(
      [
        ("name", .text("design")), ("duration", .text("24h")), ("system", .text(system.rawValue)),
        ("sampling", .text("auto")), ("group", .mapping([])), ("costs", .mapping([])),
        ("resources", type ?? .text("m5.large")),
      ], to: root)
    guard var entries = whole.entries?.filter({ $0.key != "sweep" }) else { return root }
    let sites = hosts ?? value("sites", in: root)?.items?.compactMap(\.text) ?? []
    for index in entries.indices where entries[index].key == "group" {
      entries[index].value = adding([("voters", .mapping(sites.map { ($0, .text("1")) }))], to: entries[index].value)
    }
    return SpecNode(content: .mapping(entries), place: root.place)
  }

  private static func check(_ spec: ExperimentSpec, _ reading: SpecReading) {
    if spec.objectives.read == nil, spec.objectives.write == nil {
      reading.refuse("slo", "found no limit, expected one such as {read: 200ms, write: 400ms}")
    }
    if spec.costs == nil { reading.refuse("costs", "found none, expected a bill to minimise") }
    if spec.world.isReal { reading.refuse("world", "found \(spec.world.rawValue), expected simulated") }
    for (index, phase) in spec.workload.enumerated() where phase.isClosedLoop {
      reading.refuse(
        "workload[\(index)].clients",
        "found a closed loop, whose load depends on the design; expected a rate or a trace")
    }
  }

  private static func links(of spec: ExperimentSpec) throws -> [[Link]] {
    let table = try spec.links.table(sites: spec.sites)
    return spec.sites.enumerated().map { from, source in
      spec.sites.enumerated().map { to, destination in
        let link = table[SiteID(UInt16(from)), SiteID(UInt16(to))]
        return Link(
          delay: link.delay.seconds, bandwidth: bytesPerSecond(link.bandwidth),
          usdPerByte: spec.transferUSDPerByte(from: source, to: destination))
      }
    }
  }

  /// The types that have a price at every site; that of `resources` comes first.
  private static func machines(of spec: ExperimentSpec) throws -> [Machine] {
    let others = (spec.instanceTypes.map(\.name) + InstanceCatalog.all.map(\.name)).filter { type in
      type != spec.memberType && spec.sites.allSatisfy { spec.onDemandQuote(of: type, at: $0) != nil }
    }
    return try ([spec.memberType] + others).map { type in
      var offered = spec
      (offered.system, offered.fleet.instance) = (.geoRaft, type)
      let (model, pools) = (spec.machine(of: type), offered.pools.filter { $0.id.type == type })
      return Machine(
        name: type.rawValue, memory: spec.memoryBytes(of: type), egress: bytesPerSecond(model.egress),
        diskThroughput: bytesPerSecond(model.diskThroughput), cpuPerTurn: model.cpuPerTurn.seconds,
        cpuPerMessage: model.cpuPerMessage.seconds, cpuPerKib: model.cpuPerKibibyte.seconds,
        cpuPerOperation: model.cpuPerOperation.seconds,
        onDemand: spec.sites.map { spec.onDemandPrice(of: type, at: $0).usdPerHour },
        spot: try spec.sites.map { site in
          try pools.filter { $0.site == site }.map { try spec.spotPrices(of: $0).value(at: .zero).usdPerHour }.min()
            ?? 0
        }, cpuBaseline: spec.cpuBaseline(of: type))
    }
  }

  private static func bytesPerSecond(_ bandwidth: Bandwidth?) -> Double? {
    bandwidth.map { Double($0.bitsPerSecond) / 8 }
  }
}
