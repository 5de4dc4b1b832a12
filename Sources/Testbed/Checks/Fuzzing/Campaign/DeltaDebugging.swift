/// Shrinks a list while it still reproduces a failure (Zeller, Hildebrandt: Simplifying and Isolating Failure-Inducing
/// Input, 2002).
package enum DeltaDebugging {
  /// Removes large chunks first, then smaller ones, until no single element can be removed.
  package static func reduce<Element>(
    _ list: [Element], while shows: ([Element]) throws -> Bool
  ) rethrows -> [Element] {
    var list = list
    var parts = 2
    while list.count >= 2 {
      let size = (list.count + parts - 1) / parts
      var isReduced = false
      for begin in stride(from: 0, to: list.count, by: size) {
        var smaller = list
        smaller.removeSubrange(begin..<min(begin + size, list.count))
        if try shows(smaller) {
          list = smaller
          isReduced = true
          break
        }
      }
      if isReduced {
        parts = max(2, parts - 1)
      } else if size == 1 {
        break
      } else {
        parts = min(list.count, parts * 2)
      }
    }
    return list
  }
}
