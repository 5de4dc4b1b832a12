/// One value for all sites, or one per site.
package enum PerSite<Value: Hashable & Sendable>: Hashable, Sendable {
  /// One site's value.
  package struct Entry: Hashable, Sendable {
    package var site: String
    package var value: Value
  }

  /// The same at all sites.
  case everywhere(Value)
  /// One value per site, in spec order.
  case bySite([Entry])

  /// The value at a site; nil when it has none.
  package subscript(site: String) -> Value? {
    switch self {
    case .everywhere(let value): value
    case .bySite(let entries): entries.first { $0.site == site }?.value
    }
  }

  /// All values.
  var values: [Value] {
    switch self {
    case .everywhere(let value): [value]
    case .bySite(let entries): entries.map(\.value)
    }
  }

  /// The sites that have a value of their own.
  var names: [String] {
    if case .bySite(let entries) = self { entries.map(\.site) } else { [] }
  }

  /// Transforms each value, given its site; nil if any transform returns nil.
  func map<Other>(_ make: (_ site: String?, Value) -> Other?) -> PerSite<Other>? {
    switch self {
    case .everywhere(let value): return make(nil, value).map { .everywhere($0) }
    case .bySite(let entries):
      let made = entries.compactMap { entry in
        make(entry.site, entry.value).map { PerSite<Other>.Entry(site: entry.site, value: $0) }
      }
      return made.count == entries.count ? .bySite(made) : nil
    }
  }

  /// A copy restricted to the given sites.
  func only(_ sites: [String]) -> PerSite {
    guard case .bySite(let entries) = self else { return self }
    return .bySite(entries.filter { sites.contains($0.site) })
  }
}
