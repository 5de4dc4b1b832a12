import RaftBase

/// A run's output directory: created or reused at the start, and locked until the end.
///
/// A directory is a run directory if it is empty, new, or has a manifest of eraft's. An earlier run in it is set aside with its
/// ``DerivedOutputs``, as ``ResultFolder`` describes. The manifest says `"complete": false` until the run has ended.
package final class RunDirectory {
  /// What the remote world records next to the traces.
  package static let (machinesFile, roundTripsFile) = ("machines.csv", "measured-links.csv")
  /// What a policy saw, replied and printed.
  package static let (observationsFile, repliesFile, policyLogFile) = (
    "observations.jsonl", "replies.jsonl", "policy.log"
  )
  /// Says which task of a sweep the run is.
  package static let taskFile = "task.json"
  /// All that a run may write, except its manifest and its inputs.
  private static let contents =
    TraceFile.allCases.map(\.name) + [
      machinesFile, roundTripsFile, observationsFile, repliesFile, policyLogFile, taskFile, "capture", "processes",
    ]

  package let path: String
  /// Held open for the lock on it.
  private let lock: OpenFile<TraceError>
  /// Directories made for this run, outermost first: removed again when the start fails.
  private var created: [String] = []
  private var written: [String] = []
  /// Where the earlier run is kept.
  private var earlier: String?

  /// The name of a run's directory; throws ``TraceError/badName(_:)`` if a part is not a plain file name.
  package static func name(spec: String, world: String, seed: UInt64) throws(TraceError) -> String {
    for part in [spec, world] {
      let isPlain = part.utf8.allSatisfy { byte in
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
          UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "_"), UInt8(ascii: "-"):
          true
        default: false
        }
      }
      guard isPlain, let first = part.first, first != ".", first != "-", part.utf8.count <= 100 else {
        throw .badName(part)
      }
    }
    return "\(spec)-\(world)-\(seed)"
  }

  /// Creates the directory with its parents, or sets an earlier run aside, and writes an initial manifest.
  package init(path: String, manifest: Manifest) throws(TraceError) {
    self.path = path
    created = try POSIX.makeDirectories(path)
    lock = try OpenFile<TraceError>.open(path)
    guard try lock.tryLock() else { throw TraceError.inUse(path: path) }
    do {
      try begin(manifest)
    } catch {
      abandon()
      throw error
    }
  }

  private func begin(_ manifest: Manifest) throws(TraceError) {
    let folder = try ResultFolder(path)
    defer { folder.close() }
    if try !folder.isEmpty {
      guard let old = try? Manifest(directory: path) else { throw .notARunDirectory(path: path) }
      let names = try DerivedOutputs.names(in: path) + Self.contents
      earlier = try folder.keep(names + [Manifest.fileName, "inputs"])
      // While its files disappear, the earlier run must pass neither for whole nor for a run of the new spec.
      var leaving = Manifest(name: old.name, world: old.world, seed: old.seed, spec: old.spec, version: old.version)
      leaving.format = old.format
      try folder.put(Array(leaving.json.utf8), as: Manifest.fileName)
      try folder.remove(names)
    } else {
      written.append("\(path)/\(Manifest.fileName)")
    }
    try folder.put(Array(manifest.json.utf8), as: Manifest.fileName)
  }

  /// Opens the directory of a finished run, to add to it; throws ``TraceError/inUse(path:)`` if the run is in progress.
  package init(ended path: String) throws(TraceError) {
    self.path = path
    let open = try OpenFile<TraceError>.open(path)
    guard POSIX.isFile("\(path)/\(Manifest.fileName)") else { throw TraceError.notARunDirectory(path: path) }
    guard try open.tryLock() else { throw TraceError.inUse(path: path) }
    lock = open
  }

  /// Returns the path of a trace file, and marks the file as this run's.
  func claim(_ file: TraceFile) -> String {
    let path = "\(path)/\(file.name)"
    written.append(path)
    return path
  }

  /// Registers the spec's input files for removal by ``abandon()``. Paths are relative.
  package func claim(inputs: [String], subdirectory: String) {
    written += inputs.map { "\(path)/\($0)" }
    created.append("\(path)/\(subdirectory)")
  }

  /// Replaces the manifest atomically. If it shows that the earlier run has been repeated exactly, one copy is enough.
  package func replace(manifest: Manifest) throws(TraceError) {
    let folder = try ResultFolder(path)
    defer { folder.close() }
    try folder.put(Array(manifest.json.utf8), as: Manifest.fileName)
    if let kept = earlier.take() { try folder.discardIfRepeated(kept, marker: Manifest.fileName) }
  }

  /// Undoes a start that failed: removes this run's files and the directories that were made for it, and puts an earlier run back.
  package func abandon() {
    // The start's own error is the one to report. After one here, the earlier run is still kept.
    for file in written { try? POSIX.removeFile(file) }
    created.reversed().forEach(POSIX.removeEmptyDirectory)
    created = []
    written = []
    guard let kept = earlier.take(), let folder = try? ResultFolder(path) else { return }
    defer { folder.close() }
    try? folder.restore(kept, marker: Manifest.fileName)
  }
}

extension RunDirectory {
  /// A file that does not match the manifest.
  package enum Discrepancy: Hashable, Sendable, CustomStringConvertible {
    /// The file cannot be read.
    case unreadable(name: String, error: TraceError)
    /// The file has the wrong length.
    case length(name: String, found: Int, expected: Int)
    /// The file has the right length and the wrong checksum.
    case checksum(name: String, found: String, expected: String)

    /// A one-line message.
    package var description: String {
      switch self {
      case .unreadable(let name, let error): "\(name): \(error)"
      case .length(let name, let found, let expected): "\(name): \(found) bytes, the manifest says \(expected)"
      case .checksum(let name, let found, let expected): "\(name): CRC-32 \(found), the manifest says \(expected)"
      }
    }
  }

  /// Compares the files of a run directory with its manifest. An empty result means that all are unchanged, or have the
  /// same content after a spreadsheet saved them again.
  package static func verify(_ path: String) throws(TraceError) -> [Discrepancy] {
    var found: [Discrepancy] = []
    for file in try Manifest(directory: path).files {
      do throws(TraceError) {
        var input = try InputBytes.table(
          path: "\(path)/\(file.name)", schema: TraceFile(rawValue: file.name)?.schema, limit: 1 << 20)
        var (crc, length) = (CRC32(), 0)
        repeat {
          input.bytes.withUnsafeBytes { crc.update(UnsafeRawBufferPointer(rebasing: $0[input.range])) }
          length += input.range.count
          input.consume(input.range.count)
        } while try input.fill()
        if length != file.bytes {
          found.append(.length(name: file.name, found: length, expected: file.bytes))
        } else if crc.hexadecimal != file.crc32 {
          found.append(.checksum(name: file.name, found: crc.hexadecimal, expected: file.crc32))
        }
      } catch {
        found.append(.unreadable(name: file.name, error: error))
      }
    }
    return found
  }
}
