extension UnsafeMutableBufferPointer where Element: BitwiseCopyable {
  /// An LSD radix sort by one word of each element, a byte per pass. It takes linear time, and a temporary buffer as
  /// large as the input.
  @inline(__always)
  func sort(byWord word: (Element) -> UInt64) {
    var source = self
    // Below a few hundred elements, a comparison sort is faster than counting for every byte.
    guard count > 256 else { return source.sort { word($0) < word($1) } }
    let spare = UnsafeMutableBufferPointer.allocate(capacity: count)
    defer { spare.deallocate() }
    var target = spare
    let differing = reduce(0) { $0 | (word($1) ^ word(self[0])) }
    for shift in stride(from: 0, to: 64, by: 8) where differing >> shift & 0xFF != 0 {
      var next = ContiguousArray(repeating: 0, count: 256)
      next.withUnsafeMutableBufferPointer { next in
        for element in source { next[Int(word(element) &>> shift & 0xFF)] += 1 }
        var start = 0
        for byte in next.indices { (next[byte], start) = (start, start + next[byte]) }
        for element in source {
          let byte = Int(word(element) &>> shift & 0xFF)
          target.initializeElement(at: next[byte], to: element)
          next[byte] += 1
        }
      }
      swap(&source, &target)
    }
    if source.baseAddress != baseAddress { _ = update(fromContentsOf: source) }
  }
}
