import Raft
import RaftBase

/// The link models of a network: one for every ordered pair of sites, including each site with itself.
package struct LinkTable: Hashable, Sendable {
  package let siteCount: Int
  private(set) var models: [LinkModel]

  /// Makes links whose delays come from `matrix` and all else from `between` (different sites) and `within` (one site).
  package init(
    _ matrix: LatencyMatrix, between: LinkModel = LinkModel(delay: .zero), within: LinkModel = LinkModel(delay: .zero)
  ) {
    siteCount = matrix.sites.count
    models = []
    models.reserveCapacity(siteCount * siteCount)
    for from in 0..<siteCount {
      for to in 0..<siteCount {
        var model = from == to ? within : between
        model.delay = matrix.delay(from: SiteID(UInt16(from)), to: SiteID(UInt16(to)))
        models.append(model)
      }
    }
  }

  /// The link in one direction; both sites must exist. Setting one direction leaves the other as it is.
  package subscript(from: SiteID, to: SiteID) -> LinkModel {
    get { models[slot(from, to)] }
    set { models[slot(from, to)] = newValue }
  }

  private func slot(_ from: SiteID, _ to: SiteID) -> Int {
    precondition(from.slot < siteCount && to.slot < siteCount, "site index out of range")
    return from.slot * siteCount + to.slot
  }
}
