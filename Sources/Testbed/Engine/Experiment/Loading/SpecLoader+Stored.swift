import Foundation

extension SpecLoader {
  /// The size limit of a sweep, and of a spec that eraft wrote. Releases up to 0.3.0 inline traces of any length.
  static let storedByteLimit = 1 << 26

  /// Reads the spec of a manifest or sweep task, whose input files are below `directory`. It may name no other files.
  package static func parse(
    stored text: String, in directory: String, source: String, policies: [String] = []
  ) throws(SpecError) -> LoadedSpec {
    let file = SpecFile(source: source, bytes: Array(text.utf8)) { path in
      guard InputFile.isNamed(by: path), path.split(separator: "/").count == 2 else {
        return .failure(CompanionFileError(reason: "a stored spec can name only the files in its inputs/"))
      }
      return BoundedFile.read("\(directory)/\(path)", limit: InputFile.byteLimit)
    }
    return try parse(file, overrides: [], seed: nil, policies: policies, isStored: true)
  }

  /// A stored spec lists every key of its release. For those that came later, this adds the values that its run had.
  static func withFormerDefaults(_ root: SpecNode, _ reading: SpecReading) -> SpecNode {
    func value(_ key: String) -> SpecNode? { root.entries?.first { $0.key == key }?.value }
    var settings = value("start") == nil ? ["start=cold"] : []
    if let resources = value("resources"), resources.entries != nil, ResourceKeys.presetName(in: resources) == nil {
      settings.append("resources.preset=ideal")
    }
    var root = root
    for setting in settings { _ = SpecOverride(setting, reading: reading)?.apply(to: &root, reading: reading) }
    return root
  }

  /// Reads a spec file. Sweeps, stored specs and their input files have a higher size limit than other files.
  static func file(at path: String) throws(SpecError) -> SpecFile {
    let bytes: [UInt8]
    do {
      bytes = try SpecFile(path: path).bytes
    } catch {
      guard case .success(let whole) = BoundedFile.read(path, limit: storedByteLimit), mayExceedLimit(whole)
      else { throw error }
      bytes = whole
    }
    let folder = URL(fileURLWithPath: path).deletingLastPathComponent()
    return SpecFile(source: path, bytes: bytes) { name in
      BoundedFile.read(
        URL(fileURLWithPath: name, relativeTo: folder).path,
        limit: InputFile.isNamed(by: name) ? InputFile.byteLimit : TableFile.byteLimit)
    }
  }

  /// The top-level mapping of a spec; nil after reporting why there is none.
  static func root(of bytes: [UInt8], _ reading: SpecReading) -> SpecNode? {
    guard mayExceedLimit(bytes) else { return SpecDocument.root(of: bytes, reading) }
    return SpecDocument.read(String(decoding: bytes, as: UTF8.self), reading: reading) {
      .line(reading.source, line: $0, column: $1)
    }
  }

  /// Whether a spec above the usual limit is a sweep, or exceeds it only because of inlined load traces, which eraft
  /// writes on their phase's line.
  private static func mayExceedLimit(_ bytes: [UInt8]) -> Bool {
    guard bytes.count > SpecDocument.byteLimit, bytes.count <= storedByteLimit else { return false }
    let data = Data(bytes)
    if ["sweep:", "\"sweep\":"].contains(where: { data.range(of: Data($0.utf8)) != nil }) { return true }
    let others = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).lazy
      .filter { !$0.starts(with: "  - {from: ".utf8) }
    return others.reduce(0) { $0 + $1.count + 1 } <= SpecDocument.byteLimit
  }
}
