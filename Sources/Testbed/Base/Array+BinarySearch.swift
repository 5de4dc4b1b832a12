extension Array {
  /// The length of the prefix that satisfies a predicate, by binary search. No later element may satisfy it.
  package func prefixLength(while holds: (Element) -> Bool) -> Int {
    var (low, high) = (0, count)
    while low < high {
      let middle = (low + high) / 2
      if holds(self[middle]) { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
