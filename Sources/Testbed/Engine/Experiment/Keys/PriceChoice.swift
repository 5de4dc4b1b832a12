import Raft
import RaftBase
import RaftCloud

/// The contents of a spot price file.
enum RecordedPrices: Hashable, Sendable {
  /// The prices of one market.
  case series(PriceSeries)
  /// The prices of several pools, with wall-clock timestamps.
  case history(SpotPriceHistory)

  /// Reads either format of `eraft import`.
  init(_ bytes: [UInt8]) throws(UserFileError) {
    if let steps = try? InputFormat.prices.trace(in: bytes), let series = PriceSeries(steps) {
      self = .series(series)
    } else {
      self = .history(SpotPriceHistory(try LabelledFormats.priceHistory(in: bytes)))
    }
  }
}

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
    guard let pages = reading.readTrace(paths, fileKey, kind: "prices", RecordedPrices.init) else { return nil }
    for (position, (path, page)) in zip(paths, pages).enumerated() {
      let pathKey = paths.count > 1 ? "\(fileKey)[\(position)]" : fileKey
      switch page {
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
