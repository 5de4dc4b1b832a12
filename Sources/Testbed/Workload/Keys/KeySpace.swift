import RaftKeyValue

/// The existing keys: the initial ones, numbered from 0, and those that each site inserts. Sites interleave their key
/// numbers, so they need no coordination. An inserted key is eligible only once its insert is acknowledged.
struct KeySpace: Sendable {
  /// Where this site stands among all sites with clients.
  var place: SitePlace
  /// The number from which on inserted keys are counted: above the keys of every phase.
  var firstInserted: Int
  /// How many keys this site has begun to insert.
  private var begun = 0
  /// Which of them are there, in the order in which their inserts were acknowledged.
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

  /// Begins to insert a new key: the how manieth it is of this site.
  mutating func insert() -> Int {
    defer { begun += 1 }
    return begun
  }

  /// Counts a key that was inserted among those that are there.
  mutating func reveal(_ insert: Int) { revealed.append(Int32(truncatingIfNeeded: insert)) }
}

/// Where a site stands among the sites with clients: the work is divided evenly among them.
package struct SitePlace: Hashable, Sendable {
  /// The site's rank, from 0.
  package var index: Int
  /// How many sites there are.
  package var count: Int
  /// Creates a place.
  package init(index: Int, of count: Int) {
    self.index = index
    self.count = count
  }
}

/// The names of the keys that workloads use.
package enum WorkloadKey {
  /// What a key holds.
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
