import RaftKeyValue

/// The existing keys: the initial ones, numbered from 0, and those that each site inserts. Sites interleave their key
/// numbers, so they need no coordination. An inserted key is eligible only once its insert is acknowledged.
struct KeySpace: Sendable {
  /// This site's index among the sites with clients.
  var place: SitePlace
  /// The first number for inserted keys, above the keys of every phase.
  var firstInserted: Int
  /// How many keys this site has begun to insert.
  private var begun = 0
  /// The completed inserts, in the order in which they were acknowledged.
  private var revealed: ContiguousArray<Int32> = []

  init(place: SitePlace, firstInserted: Int) {
    self.place = place
    self.firstInserted = firstInserted
  }

  /// How many keys this site knows when `initial` existed at the start.
  func count(initial: Int) -> Int { initial + revealed.count }

  /// The number of the key that this site knows as its `position`-th, oldest first.
  func number(at position: Int, initial: Int) -> Int {
    position < initial ? position : number(ofInsert: Int(revealed[position - initial]))
  }

  /// The number of the key that this site inserts as its `insert`-th.
  func number(ofInsert insert: Int) -> Int { firstInserted + insert * place.count + place.index }

  /// Begins an insert, and returns its ordinal among this site's inserts.
  mutating func insert() -> Int {
    defer { begun += 1 }
    return begun
  }

  /// Marks an inserted key as existing.
  mutating func reveal(_ insert: Int) { revealed.append(Int32(truncatingIfNeeded: insert)) }
}

/// A site's index among the sites with clients, which share the load evenly.
package struct SitePlace: Hashable, Sendable {
  /// The site's rank, from 0.
  package var index: Int
  /// How many sites there are.
  package var count: Int
  package init(index: Int, of count: Int) {
    self.index = index
    self.count = count
  }
}

/// The names of the keys that workloads use.
package enum WorkloadKey {
  /// The kind of value that a key holds.
  package enum Family: String, Sendable {
    /// Any bytes: `user0`, `user1`, ...
    case record = "user"
    /// A decimal integer: `count0`, `count1`, ...
    case counter = "count"
  }

  /// The key with a number, which is not negative.
  package static func key(_ number: Int, family: Family = .record) -> Key {
    var prefix = family.rawValue
    return prefix.withUTF8 { Key($0, UInt64(number)) }
  }
}
