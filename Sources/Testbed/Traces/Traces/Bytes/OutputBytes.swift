import RaftKeyValue

/// An append-only output buffer that is flushed as a whole.
///
/// Rows are formatted here byte by byte, so it owns raw memory instead of an array, which saves a uniqueness
/// check per byte. Capacity is reserved before every store.
struct OutputBytes: ~Copyable, @unchecked Sendable {
  private var base: UnsafeMutablePointer<UInt8>
  private var capacity: Int
  private(set) var count = 0

  init(capacity: Int) {
    self.capacity = max(capacity, 64)
    base = .allocate(capacity: self.capacity)
  }

  deinit { base.deallocate() }

  /// Calls a closure with the bytes, which are valid only during the call.
  func withBytes<Result, Failure: Error>(
    _ body: (UnsafeRawBufferPointer) throws(Failure) -> Result
  ) throws(Failure) -> Result {
    try body(UnsafeRawBufferPointer(start: base, count: count))
  }

  mutating func removeAll() { count = 0 }

  /// Removes the last byte; used to complete a line that ends in one separator too many.
  mutating func removeLast() { count -= 1 }

  @inline(__always)
  private mutating func reserve(_ extra: Int) {
    if count + extra > capacity { grow(extra) }
  }

  @inline(never)
  private mutating func grow(_ extra: Int) {
    let larger = max(capacity * 2, count + extra)
    let new = UnsafeMutablePointer<UInt8>.allocate(capacity: larger)
    new.update(from: base, count: count)
    base.deallocate()
    base = new
    capacity = larger
  }

  @inline(__always)
  mutating func append(_ byte: UInt8) {
    reserve(1)
    base[count] = byte
    count += 1
  }

  @inline(__always)
  mutating func append(_ text: StaticString) {
    append(UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  @inline(__always)
  mutating func append(_ bytes: UnsafeBufferPointer<UInt8>) {
    guard let source = bytes.baseAddress else { return }
    reserve(bytes.count)
    (base + count).update(from: source, count: bytes.count)
    count += bytes.count
  }

  @inline(__always)
  mutating func append(text: consuming String) {
    text.withUTF8 { append($0) }
  }

  /// Appends a number in decimal.
  @inline(__always)
  mutating func append(decimal value: UInt64) {
    reserve(20)
    let digits = DecimalDigits.count(of: value)
    DecimalDigits.write(value, digits: digits, to: base + count)
    count += digits
  }

  /// Appends a number in decimal.
  @inline(__always)
  mutating func append(decimal value: Int64) {
    if value < 0 { append(UInt8(ascii: "-")) }
    append(decimal: value.magnitude)
  }

  /// Appends `value / 10^decimals` with exactly `decimals` decimals.
  @inline(__always)
  mutating func append(_ value: Int64, decimals: Int) {
    if value < 0 { append(UInt8(ascii: "-")) }
    let scale: UInt64 = decimals == 3 ? 1_000 : decimals == 6 ? 1_000_000 : 1_000_000_000
    let (whole, fraction) = value.magnitude.quotientAndRemainder(dividingBy: scale)
    append(decimal: whole)
    reserve(10)
    base[count] = UInt8(ascii: ".")
    DecimalDigits.write(fraction, digits: decimals, to: base + count + 1)
    count += decimals + 1
  }
}
