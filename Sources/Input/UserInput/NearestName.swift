/// The valid name that a mistyped one probably stands for, by Levenshtein distance over ASCII-folded bytes.
package enum NearestName {
  /// Names longer than this many UTF-8 bytes are not compared, so that a hostile name costs nothing.
  package static let longest = 64

  /// The valid name nearest to `name`, or nil when none is near; the first one wins a tie.
  ///
  /// Near means that at most a third of the longer name (and always one letter) has to change.
  package static func of(_ name: String, among valid: some Sequence<String>) -> String? {
    var best: (name: String, distance: Int)?
    for candidate in valid {
      guard let distance = distance(name, candidate) else { continue }
      let allowed = max(1, max(name.utf8.count, candidate.utf8.count) / 3)
      if distance <= allowed, distance < best?.distance ?? .max { best = (candidate, distance) }
    }
    return best?.name
  }

  /// A `; did you mean …?` suffix for an error message; empty if no valid name is near.
  package static func hint(for name: String, among valid: some Sequence<String>) -> String {
    hint(of(name, among: valid))
  }

  /// A `; did you mean …?` suffix for an error message; empty for nil.
  package static func hint(_ nearest: String?) -> String { nearest.map { "; did you mean \($0)?" } ?? "" }

  /// How many letters must be inserted, removed or replaced to turn one name into the other, ignoring ASCII case; nil
  /// when either is longer than ``longest``.
  package static func distance(_ left: String, _ right: String) -> Int? {
    guard left.utf8.count <= longest, right.utf8.count <= longest else { return nil }
    let from = left.utf8.map(folded)
    let to = right.utf8.map(folded)
    var row = Array(0...to.count)
    for (i, letter) in from.enumerated() {
      var diagonal = row[0]
      row[0] = i + 1
      for (j, other) in to.enumerated() {
        let replaced = diagonal + (letter == other ? 0 : 1)
        diagonal = row[j + 1]
        row[j + 1] = min(replaced, diagonal + 1, row[j] + 1)
      }
    }
    return row[to.count]
  }

  /// Lowercases an ASCII letter, and leaves other bytes unchanged.
  private static func folded(_ byte: UInt8) -> UInt8 {
    (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte) ? byte | 0x20 : byte
  }
}
