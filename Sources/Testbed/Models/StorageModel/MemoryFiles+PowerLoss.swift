import Raft
import RaftStorage

extension MemoryFiles {
  /// Which unsynced changes survive a power loss.
  package enum Survival: Hashable, Sendable {
    /// None.
    case none
    /// All: as if only the process had been killed.
    case all
    /// A random selection of sectors, and a random prefix of the directory operations.
    case drawn
  }

  /// The state after a power loss or process crash, with power restored and no faults scheduled.
  package func afterPowerLoss(_ survival: Survival, _ random: inout RandomSource) -> MemoryFiles {
    var result = MemoryFiles()
    result.path = path
    result.capacity = capacity
    switch survival {
    case .none: result.names = durableNames
    case .all: result.names = names
    case .drawn:
      // Directory operations persist in order, so a prefix of them has reached the medium.
      let states = [durableNames] + pendingNames
      result.names = states[Int(random.next(below: UInt64(states.count)))]
    }
    result.durableNames = survival == .all ? durableNames : result.names
    if survival == .all { result.pendingNames = pendingNames }
    // Unlinked files are gone; only their numbers stay taken.
    result.files = Array(repeating: MemoryFile(), count: files.count)
    for names in [result.names, result.durableNames] + result.pendingNames {
      for place in names.numbers { result.files[place] = files[place] }
    }
    for place in result.files.indices { result.files[place].losePower(survival, &random) }
    return result
  }

  /// A file's current bytes; nil if it does not exist.
  package func content(of name: String) -> [UInt8]? { names[name].map { files[$0].content } }

  /// Flips bits of one byte of a file, as a failing medium does.
  package mutating func damage(_ name: String, at offset: Int, flipping bits: UInt8) {
    guard let number = names[name] else { return }
    files[number].damage(at: offset, flipping: bits)
  }

  /// Flips one bit of a file that recovery reads, preferably in written data. Returns the file's name, or nil if there
  /// is no such file.
  package mutating func damageAnything(_ random: inout RandomSource) -> String? {
    let candidates = names.all.filter { FileName.isRead($0) && !files[names[$0]!].content.isEmpty }
    guard !candidates.isEmpty else { return nil }
    let name = candidates[Int(random.next(below: UInt64(candidates.count)))]
    let content = files[names[name]!].content
    // Segments are mostly preallocated space, where a bit flip tests little.
    let written = content.indices.filter { content[$0] != 0 }
    let isWritten = !written.isEmpty && random.nextBool(probability: 0.9)
    let offset =
      isWritten
      ? written[Int(random.next(below: UInt64(written.count)))] : Int(random.next(below: UInt64(content.count)))
    damage(name, at: offset, flipping: 1 << UInt8(random.next(below: 8)))
    return name
  }
}

/// The directory entries: sorted names and their file numbers.
struct MemoryNames: Hashable, Sendable {
  private var entries: [Entry] = []

  private struct Entry: Hashable, Sendable {
    var name: String
    var number: Int
  }

  var all: [String] { entries.map(\.name) }
  var numbers: [Int] { entries.map(\.number) }

  subscript(name: String) -> Int? {
    get { entries.first { $0.name == name }?.number }
    set {
      entries.removeAll { $0.name == name }
      guard let newValue else { return }
      let place = entries.firstIndex { $0.name > name } ?? entries.count
      entries.insert(Entry(name: name, number: newValue), at: place)
    }
  }
}

/// A file's visible content, its content on the medium, and the dirty sectors in which the two may differ.
struct MemoryFile: Hashable, Sendable {
  private(set) var content: [UInt8] = []
  private var medium: [UInt8] = []
  /// The sectors written since the last fsync, sorted.
  private var changed: [Int] = []

  mutating func grow(to count: Int) {
    content.append(contentsOf: repeatElement(0, count: count - content.count))
  }

  mutating func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) {
    guard !bytes.isEmpty else { return }
    let end = offset + bytes.count
    if end > content.count { grow(to: end) }
    content.withUnsafeMutableBytes {
      $0.baseAddress!.advanced(by: offset).copyMemory(from: bytes.baseAddress!, byteCount: bytes.count)
    }
    for sector in offset / Sector.bytes...(end - 1) / Sector.bytes {
      let place = changed.firstIndex { $0 >= sector } ?? changed.count
      if place == changed.count || changed[place] != sector { changed.insert(sector, at: place) }
    }
  }

  mutating func synchronize() {
    if medium.count < content.count {
      medium.append(contentsOf: repeatElement(0, count: content.count - medium.count))
    }
    for sector in changed { copy(sector) }
    changed.removeAll()
  }

  /// After a failed fsync, the kernel marks dirty pages as clean although they may not have been written.
  mutating func forgetChanges() { changed.removeAll() }

  mutating func damage(at offset: Int, flipping bits: UInt8) {
    content[offset] ^= bits
    if offset < medium.count { medium[offset] ^= bits }
  }

  mutating func losePower(_ survival: MemoryFiles.Survival, _ random: inout RandomSource) {
    switch survival {
    case .all: return
    case .none: break
    case .drawn:
      if content.count > medium.count, random.nextBool(probability: 0.5) {
        medium.append(contentsOf: repeatElement(0, count: content.count - medium.count))
      }
      // Often all or nothing survives; otherwise each sector is drawn independently.
      let probability = [0, 0.2, 0.5, 0.8, 1][Int(random.next(below: 5))]
      for sector in changed where random.nextBool(probability: probability) { copy(sector) }
    }
    content = medium
    changed.removeAll()
  }

  private mutating func copy(_ sector: Int) {
    let start = sector * Sector.bytes
    let end = min(start + Sector.bytes, content.count, medium.count)
    guard start < end else { return }
    medium.replaceSubrange(start..<end, with: content[start..<end])
  }
}

extension FileName {
  /// Whether recovery reads the file.
  static func isRead(_ name: String) -> Bool {
    name == identity || SegmentHeader.number(name) != nil || SnapshotFile.number(name) != nil
  }
}
