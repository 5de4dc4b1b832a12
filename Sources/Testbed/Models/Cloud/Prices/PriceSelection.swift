import Raft
import RaftBase
import RaftNetworkModel

/// Selects prices from a history. A field may be nil if the history has only one candidate for it.
package struct PriceSelection: Hashable, Sendable {
  package var type: InstanceTypeName?
  package var product: String
  /// The availability zone.
  package var zone: String?
  /// The region of the zone.
  package var region: String?

  package init(
    type: InstanceTypeName? = nil, product: String = PricePool.usualProduct, zone: String? = nil, region: String? = nil
  ) {
    self.type = type
    self.product = product
    self.zone = zone
    self.region = region
  }

  /// The selection in words, such as `c5.large with Linux/UNIX in us-east-1`.
  fileprivate var text: String {
    let place = zone ?? region
    return "\(type?.rawValue ?? "any type") with \(product)" + (place.map { " in \($0)" } ?? "")
  }
}

/// A selection matches no price in a history, or is ambiguous.
package struct PriceSelectionError: Error, Hashable, Sendable {
  /// The part of the selection that must change.
  package enum Part: Hashable, Sendable {
    /// Nothing: the history is empty.
    case none
    case type
    case product
    case zone
  }

  package let part: Part
  private let found: String
  private let holdings: String?

  fileprivate init(_ part: Part, found: String, holdings: String?) {
    self.part = part
    self.found = found
    self.holdings = holdings
  }

  /// The selection and what `file` has instead, such as `found no price of …, expected one that prices.json has: …`.
  package func description(of file: String) -> String {
    guard let holdings else {
      return
        "found no price in \(file), expected one or more: a provider answers so for a region, type, product or time "
        + "of which it has none"
    }
    return "found \(found), expected one that \(file) has: \(holdings)"
  }
}

extension SpotPriceHistory {
  /// The pools of the selected type and product, whatever their zones.
  package func pools(for selection: PriceSelection) throws(PriceSelectionError) -> [PricePool] {
    let pools = Set(records.lazy.map(\.pool)).sorted()
    guard !pools.isEmpty else { throw PriceSelectionError(.none, found: "", holdings: nil) }
    let ofType = pools.filter { selection.type == nil || $0.type == selection.type }
    guard !ofType.isEmpty else { throw error(.type, of: selection, isMissing: true, among: pools) }
    let own = ofType.filter { $0.product == selection.product }
    guard let first = own.first else { throw error(.product, of: selection, isMissing: true, among: ofType) }
    guard own.allSatisfy({ $0.type == first.type }) else {
      throw error(.type, of: selection, isMissing: false, among: own)
    }
    return own
  }

  /// The single pool that matches a selection.
  package func pool(for selection: PriceSelection) throws(PriceSelectionError) -> PricePool {
    let pools = try pools(for: selection)
    let inPlace = pools.filter { pool in
      if let zone = selection.zone { return pool.zone == zone }
      return selection.region == nil || pool.region == selection.region
    }
    guard let pool = inPlace.first else { throw error(.zone, of: selection, isMissing: true, among: pools) }
    guard inPlace.count == 1 else { throw error(.zone, of: selection, isMissing: false, among: inPlace) }
    return pool
  }

  private func error(
    _ part: PriceSelectionError.Part, of selection: PriceSelection, isMissing: Bool, among pools: [PricePool]
  ) -> PriceSelectionError {
    PriceSelectionError(
      part, found: "\(isMissing ? "no price" : "several prices") of \(selection.text)",
      holdings: holdings(of: pools, near: selection))
  }

  /// A summary of the history, such as `types c5.large, m5.large; product Linux/UNIX; zone us-east-1b; from … to …`.
  package var holdings: String { holdings(of: Set(records.lazy.map(\.pool)).sorted(), near: PriceSelection()) }

  private func holdings(of pools: [PricePool], near selection: PriceSelection) -> String {
    let own = Set(pools)
    let times = records.lazy.filter { own.contains($0.pool) }.map(\.time)
    guard let first = times.first, let last = times.last else { return "nothing" }
    return [
      Self.list("type", pools.map(\.type.rawValue), near: selection.type?.rawValue),
      Self.list("product", pools.map(\.product), near: selection.product),
      Self.list("zone", pools.map(\.zone), near: selection.zone ?? selection.region), "from \(first) to \(last)",
    ].joined(separator: "; ")
  }

  /// At most eight names, closest to `wanted` first.
  private static func list(_ kind: String, _ names: [String], near wanted: String?) -> String {
    let distances = Set(names).map { name in (wanted.flatMap { NearestName.distance($0, name) } ?? .max, name) }
    let ordered = distances.sorted(by: <).map(\.1)
    let rest = ordered.count > 8 ? " and \(ordered.count - 8) more" : ""
    return "\(kind)\(ordered.count > 1 ? "s" : "") " + ordered.prefix(8).joined(separator: ", ") + rest
  }
}
