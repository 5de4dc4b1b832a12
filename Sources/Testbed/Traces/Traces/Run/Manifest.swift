import Raft
import RaftBase

/// A run directory's metadata, in `manifest.json`.
package struct Manifest: Hashable, Sendable {
  /// The file's name.
  package static let fileName = "manifest.json"

  /// The directory's format: the current one, or the older one that it was written in.
  package internal(set) var format = RunFormat.current
  /// The spec's name.
  package var name: String
  /// The world, such as `simulated`.
  package var world: String
  package var seed: UInt64
  /// The spec as it was run, defaults and overrides included.
  package var spec: String
  /// The version of eraft.
  package var version: String
  /// The machine and the compiler.
  package var host: HostFacts
  /// The TCP congestion control that the netns world set in its namespaces; nil in other worlds.
  package var congestion: String?
  /// The name and version of the system that an adapter ran; nil for eraft's nodes.
  package var implementation: String?
  /// How long the run lasted on its own clock.
  package var duration: TimeSpan
  /// The result of the checks; nil if they were not run.
  package var verdict: String?
  /// The original verdict, if it was overruled because the links did not match the spec; otherwise nil.
  package private(set) var overruled: String?
  /// Whether the run ran to completion.
  package var isComplete: Bool
  /// When the load ended, on the run's own clock; nil during the run, and in the first format.
  package var loadEnd: TimeSpan?
  /// The run's results; nil during the run, and in the first format.
  package var summary: Summary?
  /// Most serious first.
  package var remarks: [Remark]
  /// The trace files, in the order of ``TraceFile``; empty during the run.
  package var files: [FileDigest]

  /// Makes the initial manifest of a run.
  package init(
    name: String, world: String, seed: UInt64, spec: String, version: String, host: HostFacts = .current,
    duration: TimeSpan = .zero, verdict: String? = nil, overruled: String? = nil, isComplete: Bool = false,
    loadEnd: TimeSpan? = nil, summary: Summary? = nil, remarks: [Remark] = [], files: [FileDigest] = []
  ) {
    self.name = name
    self.world = world
    self.seed = seed
    self.spec = spec
    self.version = version
    self.host = host
    self.duration = duration
    self.verdict = verdict
    self.overruled = overruled
    self.isComplete = isComplete
    self.loadEnd = loadEnd
    self.summary = summary
    self.remarks = remarks
    self.files = files
  }

  /// The verdict on a run whose links did not match the spec, so that its metrics are meaningless.
  package static let invalid = "invalid"
  /// The verdict that is never overruled: clients saw incorrect results, regardless of the links.
  private static let fail = "fail"

  /// Sets the verdict to ``invalid``, or restores the original one if the links turn out to be as configured.
  package mutating func judge(linksAreAsConfigured: Bool) {
    if linksAreAsConfigured {
      guard verdict == Manifest.invalid else { return }
      verdict = overruled
      overruled = nil
    } else if verdict != Manifest.invalid, verdict != Manifest.fail {
      overruled = verdict
      verdict = Manifest.invalid
    }
  }

  /// The description of the file.
  static let reference = """
    One JSON object, with its members in this order. It contains no dates or wall-clock times, so two runs of the \
    same spec and seed with the same binary produce identical bytes.

    | member | value |
    | --- | --- |
    | `format` | the format of the directory: \(RunFormat.current.rawValue) |
    | `name`, `world`, `seed` | the spec's name, the world it ran in, the seed |
    | `complete` | `false` during the run, and if it was interrupted |
    | `verdict` | the result of the checks; `null` if they did not run; since format 6, never `pass` unless the run is complete; `invalid` if a capture shows that the links \
    did not behave as configured |
    | `overruled` | the original verdict, if it was changed to `invalid`; otherwise absent |
    | `remarks` | the texts of the run's [remarks](remarks.md), most serious first; since format 2 |
    | `typed_remarks` | the same remarks, each with `code`, `severity`, `fields` and `text`; since format 6 |
    | `duration_s` | how long the run lasted on its own clock, in seconds |
    | `load_end_s` | when the load ended on that clock; `null` during the run; since format 2 |
    | `versions` | `eraft`, the `swift` compiler and, since format 3, the binary's `build` ID |
    | `host` | `system` and `architecture`; with real processes and since format 5, also the driver's `cores` and \
    its machine's highest one-minute `load` average |
    | `implementation` | the name and version that an [adapter](../guides/adapters.md) gave; otherwise absent |
    | `congestion` | with `world: netns`, the TCP congestion control in use; otherwise absent |
    | `files` | per trace file: `name`, `rows` (header not counted), `bytes`, `crc32` (as in zlib and gzip, eight \
    hexadecimal digits); empty during the run |
    | `summary` | the summary printed at the end of the run, see below; `null` during the run; since format 2 |
    | `spec` | the spec as it was run; since format 4 its long traces are \
    [files in `inputs/`](../guides/recorded-traces.md#stored-inputs) |

    \(Summary.reference)
    """

  /// The file's text.
  package var json: String {
    var json = JSONWriter(isSpaced: true)
    json.object(lined: true) { json in
      json.integer("format", format.rawValue)
      json.string("name", name)
      json.string("world", world)
      json.integer("seed", seed)
      json.bool("complete", isComplete)
      json.string("verdict", verdict)
      if let overruled { json.string("overruled", overruled) }
      if format > .first { json.array("remarks", lined: true, remarks) { $0.string(nil, $1.text) } }
      if format >= .sixth { json.array("typed_remarks", lined: true, remarks) { $1.write(to: &$0) } }
      json.fixed("duration_s", Fixed.microseconds(duration.nanoseconds), decimals: 6)
      if format > .first {
        json.fixed("load_end_s", loadEnd.map { Fixed.microseconds($0.nanoseconds) }, decimals: 6)
      }
      json.object("versions") { json in
        json.string("eraft", version)
        json.string("swift", host.swift)
        if let build = host.build { json.string("build", build) }
      }
      json.object("host") { json in
        json.string("system", host.system)
        json.string("architecture", host.architecture)
        if let cores = host.cores { json.integer("cores", cores) }
        if let load = host.load { json.number("load", load) }
      }
      if let implementation { json.string("implementation", implementation) }
      if let congestion { json.string("congestion", congestion) }
      json.array("files", lined: true, files) { json, file in
        json.object { json in
          json.string("name", file.name)
          json.integer("rows", file.rows)
          json.integer("bytes", file.bytes)
          json.string("crc32", file.crc32)
        }
      }
      if format > .first {
        if let summary { summary.write(to: &json) } else { json.string("summary", nil) }
      }
      json.string("spec", spec)
    }
    return String(decoding: json.bytes, as: UTF8.self) + "\n"
  }
}
