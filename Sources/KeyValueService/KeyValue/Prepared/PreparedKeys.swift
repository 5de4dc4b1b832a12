import Raft

/// Preloaded keys: a group's state holds them before its first command, each with a value derived from the key.
///
/// A key is a prefix and a decimal number. Replicas compute its value instead of storing it, so a million keys cost no
/// memory until they are changed. A text value is the key, a semicolon and then dots, truncated to its size.
package final class PreparedKeys: Hashable, Sendable {
  /// Keys that differ only in their numbers.
  package struct Run: Hashable, Sendable {
    /// The kind of value that the keys hold.
    package enum Content: Hashable, Sendable {
      /// Text whose size in bytes lies in the range and is determined by the key's number.
      case text(ClosedRange<Int>)
      /// The integer 0.
      case zero
    }

    package var prefix: [UInt8]
    /// The keys' numbers, which are not negative.
    package var numbers: Range<Int>
    package var content: Content

    package init(prefix: String, numbers: Range<Int>, content: Content) {
      self.prefix = Array(prefix.utf8)
      self.numbers = numbers
      self.content = content
    }

    fileprivate func key(_ number: Int) -> Key { prefix.withUnsafeBufferPointer { Key($0, UInt64(number)) } }

    /// Parses the number of a key in this run; nil for any other bytes.
    @inline(__always)
    fileprivate func number(of key: UnsafeBufferPointer<UInt8>) -> Int? {
      let digits = key.count - prefix.count
      guard (1...18).contains(digits) else { return nil }
      for place in prefix.indices where key[place] != prefix[place] { return nil }
      if digits > 1, key[prefix.count] == UInt8(ascii: "0") { return nil }
      var number = 0
      for place in prefix.count..<key.count {
        let digit = key[place] &- UInt8(ascii: "0")
        guard digit < 10 else { return nil }
        number = number * 10 + Int(digit)
      }
      return numbers.contains(number) ? number : nil
    }

    fileprivate func length(_ number: Int) -> Int {
      switch content {
      case .zero: 1
      case .text(let sizes):
        sizes.count == 1
          ? sizes.lowerBound : sizes.lowerBound + Int(RandomSource.mix(UInt64(number)) % UInt64(sizes.count))
      }
    }

    /// The total size of its keys and values in bytes, assuming the mean value length.
    fileprivate var byteCount: Int {
      var bytes = numbers.count * (prefix.count + 1)
      // Numbers at or above each power of ten have one more digit.
      var power = 10
      while power < numbers.upperBound {
        bytes += numbers.upperBound - max(power, numbers.lowerBound)
        power *= 10
      }
      guard case .text(let sizes) = content else { return bytes + numbers.count }
      return bytes + numbers.count * (sizes.lowerBound + sizes.upperBound) / 2
    }

    fileprivate func value(_ number: Int, of key: Key) -> Value {
      if case .zero = content { return [UInt8(ascii: "0")] }
      let size = length(number)
      let mark = min(key.count, size)
      // `Value(repeating:count:)` looks up the array's type metadata on each call, which costs more than all the rest.
      return Value(unsafeUninitializedCapacity: size) { value, count in
        UnsafeMutableBufferPointer(rebasing: value[..<size]).initialize(repeating: UInt8(ascii: "."))
        count = size
        key.withBytes { _ = value.update(fromContentsOf: UnsafeBufferPointer(rebasing: $0[..<mark])) }
        if size > mark { value[mark] = UInt8(ascii: ";") }
      }
    }
  }

  /// One group's shard of the keys.
  private struct Share: Hashable, Sendable {
    var group: GroupID
    var router: KeyRouter
  }

  package let count: Int
  /// The total size of keys and values in bytes; the expected size if lengths vary.
  let byteCount: Int
  private let runs: [Run]
  /// The subset of the runs' keys that exists; nil for all.
  private let share: Share?

  /// The runs must be disjoint.
  package init(_ runs: [Run]) {
    self.runs = runs
    share = nil
    count = runs.reduce(0) { $0 + $1.numbers.count }
    byteCount = runs.reduce(0) { $0 + $1.byteCount }
  }

  private init(_ runs: [Run], _ share: Share) {
    self.runs = runs
    self.share = share
    var (count, byteCount) = (0, 0)
    for run in runs {
      for number in run.numbers {
        let key = run.key(number)
        guard share.router.group(of: key) == share.group else { continue }
        count += 1
        byteCount += key.count + run.length(number)
      }
    }
    (self.count, self.byteCount) = (count, byteCount)
  }

  /// The keys that a router assigns to a group.
  package func share(of group: GroupID, by router: KeyRouter) -> PreparedKeys {
    PreparedKeys(runs, Share(group: group, router: router))
  }

  /// The value of a key; nil if it is not a prepared key.
  package func value(of key: Key) -> Value? { find(key).map { runs[$0.run].value($0.number, of: key) } }

  /// The length of a key's value in bytes; nil if it is not a prepared key.
  package func length(of key: Key) -> Int? { find(key).map { runs[$0.run].length($0.number) } }

  package func contains(_ key: Key) -> Bool { find(key) != nil }

  /// A key's zero-based index among all keys of the runs; nil if it is not a prepared key.
  package func place(of key: Key) -> Int? {
    guard let found = find(key) else { return nil }
    let before = runs[..<found.run].reduce(0) { $0 + $1.numbers.count }
    return before + found.number - runs[found.run].numbers.lowerBound
  }

  /// The key at an index among all keys of the runs, with its value.
  package func entry(at place: Int) -> KeyedValue {
    var left = place
    for run in runs {
      if left < run.numbers.count {
        let number = run.numbers.lowerBound + left
        let key = run.key(number)
        return KeyedValue(key, run.value(number, of: key))
      }
      left -= run.numbers.count
    }
    preconditionFailure("there is no key at index \(place)")
  }

  /// All keys, in unspecified order.
  var all: some Sequence<Key> {
    runs.lazy.flatMap { run in run.numbers.lazy.map { run.key($0) } }.filter { [share] key in
      share.map { $0.router.group(of: key) == $0.group } ?? true
    }
  }

  private func find(_ key: Key) -> (run: Int, number: Int)? {
    for place in runs.indices {
      guard let number = key.withBytes({ runs[place].number(of: $0) }) else { continue }
      if let share, share.router.group(of: key) != share.group { return nil }
      return (place, number)
    }
    return nil
  }

  /// Two sets of keys are equal when they have the same keys with the same values, made of the same runs.
  package static func == (left: PreparedKeys, right: PreparedKeys) -> Bool {
    left === right || (left.runs == right.runs && left.share == right.share)
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(runs) }
}
