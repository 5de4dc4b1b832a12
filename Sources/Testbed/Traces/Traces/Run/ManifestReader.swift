import Raft
import RaftBase

extension Manifest {
  /// The maximum size of a manifest in bytes.
  static let sizeLimit = 1 << 26

  /// Reads a run directory's manifest. Parsing is strict, but members may be in any order.
  package init(directory: String) throws(TraceError) {
    var input = try InputBytes(path: "\(directory)/\(Manifest.fileName)", limit: Manifest.sizeLimit)
    while try input.fill() {}
    guard input.isAtEnd else { throw .lineTooLong(file: Manifest.fileName, line: 1, limit: Manifest.sizeLimit) }
    var fields = ManifestFields()
    var reader = JSONReader(strict: input.bytes[input.range])
    var line = 1
    do throws(UserFileError) {
      do throws(UserFileError) {
        try reader.object { reader, key throws(UserFileError) in try fields.read(key, from: &reader) }
        try reader.end()
      } catch {
        line = reader.line
        throw error
      }
      self = try fields.manifest()
    } catch {
      throw .malformed(
        file: Manifest.fileName, line: line, column: fields.member, found: error.found, expected: error.expected)
    }
  }
}

/// The manifest's members parsed so far.
private struct ManifestFields {
  var member = "file"

  private var format: RunFormat?
  private var name: String?
  private var world: String?
  private var seed: UInt64?
  private var isComplete: Bool?
  private var verdict: String??
  private var overruled: String?
  private var congestion: String?
  private var implementation: String?
  private var capacity: (cores: Int?, load: Double?)
  private var duration: TimeSpan?
  private var version: String?
  private var swift: String?
  private var build: String?
  private var system: String?
  private var architecture: String?
  private var remarks: [String]?
  private var typedRemarks: [Remark]?
  private var loadEnd: TimeSpan??
  private var summary: Summary??
  private var files: [FileDigest]?
  private var spec: String?

  mutating func read(_ key: String, from reader: inout JSONReader) throws(UserFileError) {
    member = key
    switch member {
    case "format":
      let number = try reader.unsigned()
      format = RunFormat.allCases.first { UInt64($0.rawValue) == number }
      guard format != nil else {
        let known = RunFormat.allCases.map { "\($0.rawValue)" }.joined(separator: " or ")
        throw .init(found: "format \(number)", expected: "format \(known)")
      }
    case "name": name = try reader.string()
    case "world": world = try reader.string()
    case "seed": seed = try reader.unsigned()
    case "complete": isComplete = try reader.bool()
    case "verdict": verdict = .some(try reader.skipNull() ? nil : reader.string())
    case "overruled": overruled = try reader.string()
    case "congestion": congestion = try reader.string()
    case "implementation": implementation = try reader.string()
    case "duration_s": duration = try reader.seconds()
    case "load_end_s": loadEnd = .some(try reader.skipNull() ? nil : reader.seconds())
    case "summary": summary = .some(try reader.skipNull() ? nil : Summary(from: &reader))
    case "remarks":
      var list: [String] = []
      try reader.array { reader throws(UserFileError) in list.append(try reader.string()) }
      remarks = list
    case "typed_remarks":
      var list: [Remark] = []
      try reader.array { reader throws(UserFileError) in list.append(try Remark(from: &reader)) }
      typedRemarks = list
    case "versions":
      var (eraft, compiler, id) = (version, swift, build)
      try reader.object { reader, key throws(UserFileError) in
        switch key {
        case "eraft": eraft = try reader.string()
        case "swift": compiler = try reader.string()
        case "build": id = try reader.string()
        default: throw reader.error(expected: "eraft, swift or build")
        }
      }
      (version, swift, build) = (eraft, compiler, id)
    case "host":
      var (os, machine, found) = (system, architecture, capacity)
      try reader.object { reader, key throws(UserFileError) in
        switch key {
        case "system": os = try reader.string()
        case "architecture": machine = try reader.string()
        case "cores": found.cores = try reader.count()
        case "load": found.load = try reader.number().double
        default: throw reader.error(expected: "system, architecture, cores or load")
        }
      }
      (system, architecture, capacity) = (os, machine, found)
    case "files":
      var list: [FileDigest] = []
      try reader.array { reader throws(UserFileError) in list.append(try ManifestFields.file(&reader)) }
      files = list
    case "spec": spec = try reader.string()
    case "imported":
      throw .init(found: "an imported run", expected: "one that eraft made; only plot and report read imported runs")
    default: throw .init(found: "the member \"\(member)\"", expected: "a member of manifests")
    }
  }

  private static func file(_ reader: inout JSONReader) throws(UserFileError) -> FileDigest {
    var (name, rows, bytes, crc32) = (String?.none, Int?.none, Int?.none, String?.none)
    try reader.object { reader, key throws(UserFileError) in
      switch key {
      case "name":
        let text = try reader.string()
        guard TraceFile(rawValue: text) != nil else {
          throw .init(found: "the file \"\(text)\"", expected: "the name of a trace file")
        }
        name = text
      case "rows": rows = try reader.count()
      case "bytes": bytes = try reader.count()
      case "crc32": crc32 = try reader.string()
      default: throw reader.error(expected: "name, rows, bytes or crc32")
      }
    }
    guard let name, let rows, let bytes, let crc32 else { throw reader.error(expected: "name, rows, bytes and crc32") }
    return FileDigest(name: name, rows: rows, bytes: bytes, crc32: crc32)
  }

  private mutating func need<Field>(_ field: Field?, _ name: String) throws(UserFileError) -> Field {
    guard let field else {
      member = "file"
      throw .init(found: "no member \"\(name)\"", expected: "one")
    }
    return field
  }

  mutating func manifest() throws(UserFileError) -> Manifest {
    let format = try need(format, "format")
    if format > .first {
      _ = (try need(remarks, "remarks"), try need(loadEnd, "load_end_s"), try need(summary, "summary"))
    }
    if format >= .sixth {
      _ = try need(typedRemarks, "typed_remarks")
    } else if typedRemarks != nil || format == .first && (remarks != nil || loadEnd != nil || summary != nil) {
      member = "format"
      throw .init(found: "format \(format.rawValue)", expected: "a later one, which has all members that are there")
    }
    var manifest = Manifest(
      name: try need(name, "name"), world: try need(world, "world"), seed: try need(seed, "seed"),
      spec: try need(spec, "spec"), version: try need(version, "versions.eraft"),
      host: HostFacts(
        system: try need(system, "host.system"), architecture: try need(architecture, "host.architecture"),
        swift: try need(swift, "versions.swift"), build: build),
      duration: try need(duration, "duration_s"), verdict: try need(verdict, "verdict"), overruled: overruled,
      isComplete: try need(isComplete, "complete"), loadEnd: loadEnd ?? nil, summary: summary ?? nil,
      remarks: typedRemarks ?? (remarks ?? []).map { Remark(.unclassified, ["text": $0]) },
      files: try need(files, "files"))
    manifest.format = format
    manifest.congestion = congestion
    manifest.implementation = implementation
    (manifest.host.cores, manifest.host.load) = capacity
    return manifest
  }
}

extension JSONReader {
  /// Reads a number of seconds with six decimals.
  mutating func seconds() throws(UserFileError) -> TimeSpan {
    let microseconds = try fixed(decimals: 6, expected: "seconds with six decimals")
    let (nanoseconds, overflow) = microseconds.multipliedReportingOverflow(by: 1_000)
    guard !overflow else {
      throw error(found: FixedDecimals.text(microseconds, decimals: 6), expected: "seconds below 292 years")
    }
    return TimeSpan(nanoseconds: nanoseconds)
  }
}
