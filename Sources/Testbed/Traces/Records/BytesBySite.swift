import RaftBase

/// A count of bytes for each site.
package struct BytesBySite: Hashable, Sendable {
  /// By the site's slot, without trailing zeros, so that equal counts are equal values.
  private var counts: ContiguousArray<Int> = []

  package init() {}

  package var total: Int { counts.reduce(0, +) }

  /// The site with the most bytes; nil if there are none.
  package var largest: SiteID? { counts.indices.max { counts[$0] < counts[$1] }.map { SiteID(UInt16($0)) } }

  @inline(__always)
  package mutating func add(_ bytes: Int, for site: SiteID) {
    while counts.count <= site.slot { counts.append(0) }
    counts[site.slot] += bytes
    while counts.last == 0 { counts.removeLast() }
  }

  mutating func add(_ other: BytesBySite, times factor: Int = 1) {
    for (slot, bytes) in other.counts.enumerated() { add(factor * bytes, for: SiteID(UInt16(slot))) }
  }
}
