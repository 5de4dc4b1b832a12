import Raft
import RaftBase
import RaftCloud

/// A spec's selection from its price history files.
struct PriceChoice {
  var type: String?
  var product: String?
  var zones: PerSite<String>?
  var from: CalendarTime?
  /// The parent key of this selection's keys.
  var key: String

  /// Reads and merges the files. Multiple files are treated as pages of one history.
  func read(_ paths: [String], _ fileKey: String, _ reading: SpecReading) -> RecordedPrices? {
    var records: [SpotPriceRecord] = []
    var contradictions: [SpotPriceHistory.Contradiction] = []
    var pages: [PricePage] = []
    for (position, path) in paths.enumerated() {
      let pathKey = paths.count > 1 ? "\(fileKey)[\(position)]" : fileKey
      let page = reading.readTable(path, pathKey) { bytes, noting throws(UserFileError) in
        try PricePage(bytes, noting: noting)
      }
      guard let page else { return nil }
      pages.append(page)
      switch page.prices {
      case .series(let series):
        if type != nil || product != nil || zones != nil || from != nil {
          reading.warn(pathKey, "found one series in \(path), for which instance, product, zones and from are not used")
        }
        if paths.count == 1 { return reading.bounded(series, path, fileKey).map { .series($0) } }
        reading.refuse(pathKey, "found prices without zones in \(path), expected pages of one price history")
        return nil
      case .history(let history):
        records += history.records
        contradictions += history.contradictions
      }
    }
    do throws(UserFileError) {
      records += try PricePage.machinePrices(in: pages) { reading.warn(fileKey, $0.description(of: name(of: paths))) }
    } catch {
      reading.refuse(fileKey, "found \(error.found) in \(name(of: paths)), expected \(error.expected)")
      return nil
    }
    let history = SpotPriceHistory(records)
    contradictions += history.contradictions
    if let contradiction = contradictions.first {
      let more = contradictions.count - 1
      reading.warn(
        fileKey,
        "found two prices of \(contradiction)\(more > 0 ? " and \(more) such more" : ""), expected one; the first counts"
      )
    }
    return .history(history)
  }

  /// Splits one history by site: each site gets the prices of its zone.
  func series(
    in history: SpotPriceHistory, _ paths: [String], _ fileKey: String, _ reading: SpecReading
  ) -> PerSite<PriceSeries>? {
    switch zones {
    case .everywhere: return series(at: nil, in: history, paths, fileKey, reading).map { .everywhere($0) }
    case .bySite(let entries):
      return PerSite.bySite(entries).map { site, _ in series(at: site, in: history, paths, fileKey, reading) }
    case nil:
      guard
        let pools = choose(
          paths, fileKey, reading, { selection throws(PriceSelectionError) in try history.pools(for: selection) })
      else { return nil }
      reading.recordContents(key, has: "\(name(of: paths)) has \(history.holdings)")
      return PerSite.bySite(Set(pools.map(\.region)).sorted().map { .init(site: $0, value: $0) })
        .map { _, site in series(at: site, in: history, paths, fileKey, reading) }
    }
  }

  /// A site's prices: those of the zone that the spec selects, or else of the site's only zone in the history.
  func series(
    at site: String?, in history: SpotPriceHistory, _ paths: [String], _ fileKey: String, _ reading: SpecReading
  ) -> PriceSeries? {
    let zone = zones?[site ?? ""]
    let pool = choose(paths, fileKey, reading) { selection throws(PriceSelectionError) in
      var selection = selection
      (selection.zone, selection.region) = (zone, site)
      return try history.pool(for: selection)
    }
    guard let pool else { return nil }
    // All sites share one time origin: the earliest price at any of them.
    let first = history.records.first { $0.pool.type == pool.type && $0.pool.product == pool.product }?.time
    return history.series(of: pool, from: from ?? first).flatMap { reading.bounded($0, name(of: paths), fileKey) }
  }

  private func choose<Choice>(
    _ paths: [String], _ fileKey: String, _ reading: SpecReading,
    _ choose: (PriceSelection) throws(PriceSelectionError) -> Choice
  ) -> Choice? {
    let selection = PriceSelection(type: type.map { InstanceTypeName($0) }, product: product ?? PricePool.usualProduct)
    do throws(PriceSelectionError) {
      return try choose(selection)
    } catch {
      let blamed =
        switch error.part {
        case .none: fileKey
        case .type: "\(key).instance"
        case .product: "\(key).product"
        case .zone: "\(key).zones"
        }
      reading.refuse(blamed, error.description(of: name(of: paths)))
      return nil
    }
  }

  private func name(of paths: [String]) -> String { paths.joined(separator: ", ") }
}
