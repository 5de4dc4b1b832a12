extension RandomAccessCollection where Index == Int {
  /// The length of the prefix that satisfies a predicate, by binary search. No later element may satisfy it.
  @inline(__always)
  package func prefixLength(while holds: (Element) -> Bool) -> Int {
    var (low, high) = (0, count)
    while low < high {
      let middle = (low + high) / 2
      if holds(self[startIndex + middle]) { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
