import Glibc

/// The values that one key's operations demand, sorted by their bytes. Only prefixes of these values matter.
///
/// On a key that is appended to, a text needs to be distinguished only while it is a prefix of a demanded value. All
/// values with that prefix are adjacent, so the text is represented by their range and its own length.
struct DemandedValues {
  /// A prefix of at least one of the values.
  struct Prefix: Hashable {
    /// The values that begin with it.
    var low: Int32
    var high: Int32
    /// Its length in bytes.
    var length: Int
  }

  /// The values, sorted and unique.
  private var values: ContiguousArray<[UInt8]> = []

  init() {}

  /// `values` must be sorted and unique.
  init(sorted values: ContiguousArray<[UInt8]>) { self.values = values }

  /// The empty text; nil when no value at all is demanded.
  var start: Prefix? { values.isEmpty ? nil : Prefix(low: 0, high: Int32(values.count), length: 0) }

  /// A text's bytes.
  func text(_ prefix: Prefix) -> ArraySlice<UInt8> { values[Int(prefix.low)][..<prefix.length] }

  /// The prefix with `piece` appended; nil if no value begins with the result.
  func extend(_ prefix: Prefix, by piece: [UInt8]) -> Prefix? {
    let low = first(in: prefix) { DemandedValues.compare(values[$0], from: prefix.length, with: piece) >= 0 }
    var rest = prefix
    rest.low = Int32(low)
    let high = first(in: rest) { DemandedValues.compare(values[$0], from: prefix.length, with: piece) > 0 }
    return low < high ? Prefix(low: Int32(low), high: Int32(high), length: prefix.length + piece.count) : nil
  }

  /// Binary search for the first value in the range for which the condition holds.
  private func first(in prefix: Prefix, where holds: (Int) -> Bool) -> Int {
    var (low, high) = (Int(prefix.low), Int(prefix.high))
    while low < high {
      let middle = (low + high) / 2
      if holds(middle) { high = middle } else { low = middle + 1 }
    }
    return low
  }

  /// Whether a value comes before another.
  static func precedes(_ left: [UInt8], _ right: [UInt8]) -> Bool {
    let order = compare(left, from: 0, with: right)
    return order < 0 || (order == 0 && left.count < right.count)
  }

  /// Compares a value's bytes from `offset` on with `piece`: 0 if they begin with it, negative if they sort before it,
  /// which includes ending early.
  private static func compare(_ value: [UInt8], from offset: Int, with piece: [UInt8]) -> Int {
    let count = min(value.count - offset, piece.count)
    let order = value.withUnsafeBytes { bytes in
      piece.withUnsafeBytes { piece in
        guard let left = bytes.baseAddress, let right = piece.baseAddress else { return 0 }
        return Int(memcmp(left + offset, right, count))
      }
    }
    if order != 0 { return order }
    return count < piece.count ? -1 : 0
  }
}
