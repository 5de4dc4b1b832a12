/// The batch being built: a reusable buffer of sectors, each with space for its prefix.
///
/// Data is copied once, directly into the memory that is written to disk.
struct BatchBuffer: ~Copyable {
  private var memory: UnsafeMutableRawPointer
  private var capacity: Int
  /// Where the next byte goes, prefixes included.
  private var place = Sector.prefix + BatchBuffer.header
  /// The size of the header before the first record in the first sector. It holds the length of the batch's content.
  static let header = 8

  init() {
    capacity = 64 << 10
    memory = .allocate(byteCount: capacity, alignment: 4096)
  }

  deinit { memory.deallocate() }

  var isEmpty: Bool { place == Sector.prefix + BatchBuffer.header }
  /// How many sectors the batch takes.
  var sectors: Int { Sector.count(carrying: content) }
  /// The size of the batch's content in bytes, without sector prefixes.
  private var content: Int {
    let (whole, rest) = place.quotientAndRemainder(dividingBy: Sector.bytes)
    return whole * Sector.capacity + max(0, rest - Sector.prefix)
  }

  mutating func removeAll() { place = Sector.prefix + BatchBuffer.header }

  /// Reserves capacity for `count` more bytes.
  mutating func reserve(_ count: Int) {
    // Reserve extra, since the byte after these may need a new sector prefix.
    let needed = place + (Sector.count(carrying: count) + 2) * Sector.bytes
    guard needed > capacity else { return }
    let larger = UnsafeMutableRawPointer.allocate(byteCount: max(needed, 2 * capacity), alignment: 4096)
    larger.copyMemory(from: memory, byteCount: place)
    memory.deallocate()
    memory = larger
    capacity = max(needed, 2 * capacity)
  }

  /// Appends bytes, for which capacity must have been reserved.
  @inline(__always)
  mutating func put(_ bytes: UnsafeRawBufferPointer) {
    guard var source = bytes.baseAddress else { return }
    var rest = bytes.count
    while true {
      let room = Sector.bytes - place & (Sector.bytes - 1)
      let count = min(rest, room)
      (memory + place).copyMemory(from: source, byteCount: count)
      place += count
      if count == room { place += Sector.prefix }
      rest -= count
      if rest == 0 { return }
      source += count
    }
  }

  /// Appends the records to an array, after ``header`` bytes for the caller to fill in.
  func append(to bytes: inout [UInt8]) {
    var rest = content
    for sector in 0..<sectors {
      let count = min(rest, Sector.capacity)
      bytes.append(
        contentsOf: UnsafeRawBufferPointer(start: memory + sector * Sector.bytes + Sector.prefix, count: count))
      rest -= count
    }
  }

  /// Finishes the batch: writes lengths, padding, prefixes and checksums for its position in the file.
  mutating func seal(batch: UInt64, at first: Int) -> UnsafeRawBufferPointer {
    let (sectors, content) = (sectors, content)
    memory.put(UInt32(truncatingIfNeeded: content), at: Sector.prefix)
    memory.put(UInt32(0), at: Sector.prefix + 4)
    let end = sectors * Sector.bytes
    if place < end { (memory + place).initializeMemory(as: UInt8.self, repeating: 0, count: end - place) }
    for sector in 0..<sectors {
      Sector.seal(memory + sector * Sector.bytes, index: sector, batch: batch, at: first + sector)
    }
    return UnsafeRawBufferPointer(start: memory, count: end)
  }
}
