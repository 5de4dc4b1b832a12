import Raft
import RaftBase

/// Measured delays between named sites, from which a run selects its ``LatencyMatrix``; pairs may be missing.
///
/// A one-way delay is half of a measured round trip: a ping says nothing about its two halves.
package struct LatencyTable: Hashable, Sendable {
  /// The maximum number of sites in a table.
  package static let mostSites = 512
  /// The longest one-way delay that is accepted: one minute.
  package static let longestDelay = TimeSpan.seconds(60)
  /// The round trip within a site that has no entry in a table: 0.2 ms, typical of one availability zone.
  package static let defaultWithinSite = TimeSpan.microseconds(200)

  /// The user-facing name, such as `aws-2020-06`.
  package let name: String
  /// Who measured what, how and when.
  package let source: String
  /// The sites' names, in the order of the table's rows.
  package let sites: [String]
  /// One-way delays in nanoseconds, row by row; negative means that the pair is missing.
  let oneWay: [Int64]

  /// Creates a table from a complete matrix literal; a test checks that it has `sites.count` squared entries.
  init(name: String, source: String, sites: [String], roundTripMicroseconds: [Int64]) {
    self.init(name: name, source: source, sites: sites, oneWay: roundTripMicroseconds.map { $0 * 500 })
  }

  init(name: String, source: String, sites: [String], oneWay: [Int64]) {
    self.name = name
    self.source = source
    self.sites = sites
    self.oneWay = oneWay
  }

  /// The built-in tables.
  package static let builtIn: [LatencyTable] = [aws2020, aws2022, gcp2020]

  /// The built-in table with this name.
  ///
  /// Throws ``LatencyError/unknownTable(_:nearest:)``.
  package static func named(_ name: String) throws(LatencyError) -> LatencyTable {
    if let table = builtIn.first(where: { $0.name == name }) { return table }
    throw .unknownTable(name, nearest: NearestName.of(name, among: builtIn.map(\.name)))
  }

  /// The one-way delay between two named sites, or nil when a name or the pair is missing.
  package func delay(from: String, to: String) -> TimeSpan? {
    guard let row = sites.firstIndex(of: from), let column = sites.firstIndex(of: to) else { return nil }
    return delay(row, column)
  }

  /// The matrix of the given sites, numbered in the given order.
  ///
  /// Throws ``LatencyError``: no site, a repeated one, an unknown one (with the nearest valid name), a missing pair.
  package func matrix(of names: [String]) throws(LatencyError) -> LatencyMatrix {
    var rows: [Int] = []
    rows.reserveCapacity(min(names.count, Self.mostSites))
    guard names.count <= Self.mostSites else { throw .tooManySites(names.count) }
    for name in names {
      guard let row = sites.firstIndex(of: name) else { throw unknown(name) }
      rows.append(row)
    }
    var delays: [TimeSpan] = []
    delays.reserveCapacity(rows.count * rows.count)
    for from in rows {
      for to in rows {
        guard let delay = delay(from, to) else {
          throw .missingPair(from: sites[from], to: sites[to], table: name)
        }
        delays.append(delay)
      }
    }
    return try LatencyMatrix(sites: names, delays: delays)
  }

  private func delay(_ row: Int, _ column: Int) -> TimeSpan? {
    let nanoseconds = oneWay[row * sites.count + column]
    return nanoseconds < 0 ? nil : TimeSpan(nanoseconds: nanoseconds)
  }

  private func unknown(_ site: String) -> LatencyError {
    let elsewhere = Self.builtIn.filter { $0.name != name && $0.sites.contains(site) }.map(\.name)
    return .unknownSite(
      site, table: name, nearest: NearestName.of(site, among: sites), valid: sites, elsewhere: elsewhere)
  }
}
