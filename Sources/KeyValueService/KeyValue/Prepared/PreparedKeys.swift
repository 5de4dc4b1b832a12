import Raft

/// Keys that a group's state holds before the first command of its log, each with a value that follows from the key.
///
/// A key is a prefix and a number in decimal digits. Replicas know its value by this rule instead of by data, so that a
/// million keys cost no memory until they are changed. A text value is the key and a semicolon, then dots, cut to its size.
package final class PreparedKeys: Hashable, Sendable {
  /// Keys that differ in nothing but their numbers.
  package struct Run: Hashable, Sendable {
    /// What their values are.
    package enum Content: Hashable, Sendable {
      /// Text of a size in bytes between two bounds, which the number decides.
      case text(ClosedRange<Int>)
      /// The integer 0.
      case zero
    }

    /// What the keys begin with.
    package var prefix: [UInt8]
    /// Their numbers, from 0 or above.
    package var numbers: Range<Int>
    /// What their values are.
    package var content: Content

    /// Makes a run.
    package init(prefix: String, numbers: Range<Int>, content: Content) {
      self.prefix = Array(prefix.utf8)
      self.numbers = numbers
      self.content = content
    }

    fileprivate func key(_ number: Int) -> Key { prefix.withUnsafeBufferPointer { Key($0, UInt64(number)) } }

    /// The number of one of its keys; nil for other bytes.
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

    /// The bytes of all its keys and values, with values of their mean length.
    fileprivate var byteCount: Int {
      var bytes = numbers.count * (prefix.count + 1)
      // Each power of ten adds a digit to the numbers from there on.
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
      // `Value(repeating:count:)` asks the runtime for the array's type each time, which costs more than all the rest.
      return Value(unsafeUninitializedCapacity: size) { value, count in
        UnsafeMutableBufferPointer(rebasing: value[..<size]).initialize(repeating: UInt8(ascii: "."))
        count = size
        key.withBytes { _ = value.update(fromContentsOf: UnsafeBufferPointer(rebasing: $0[..<mark])) }
        if size > mark { value[mark] = UInt8(ascii: ";") }
      }
    }
  }

  /// One group's part of the keys.
  private struct Share: Hashable, Sendable {
    var group: GroupID
    var router: KeyRouter
  }

  /// How many keys there are.
  package let count: Int
  /// The bytes of all keys and values; an expected value where lengths vary.
  let byteCount: Int
  private let runs: [Run]
  /// Which of the keys of the runs there are; nil for all.
  private let share: Share?

  /// Makes the keys of some runs, none of which has a key of another one.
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

  /// Those of all keys that a group has by a routing.
  package func share(of group: GroupID, by router: KeyRouter) -> PreparedKeys {
    PreparedKeys(runs, Share(group: group, router: router))
  }

  /// The value of a key; nil when it is none of these.
  package func value(of key: Key) -> Value? { find(key).map { runs[$0.run].value($0.number, of: key) } }

  /// The length of a key's value in bytes; nil when it is none of these.
  package func length(of key: Key) -> Int? { find(key).map { runs[$0.run].length($0.number) } }

  /// Whether a key is one of these.
  package func contains(_ key: Key) -> Bool { find(key) != nil }

  /// A key's place among all keys of the runs, from 0 on; nil when it is none of these.
  package func place(of key: Key) -> Int? {
    guard let found = find(key) else { return nil }
    let before = runs[..<found.run].reduce(0) { $0 + $1.numbers.count }
    return before + found.number - runs[found.run].numbers.lowerBound
  }

  /// The key at a place among all keys of the runs, with its value.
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

  /// All keys, in no order that means anything.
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

  /// Hashes the runs.
  package func hash(into hasher: inout Hasher) { hasher.combine(runs) }
}
