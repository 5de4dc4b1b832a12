import Foundation
import Raft
import RaftBase

extension Manifest {
  /// The maximum size of a manifest in bytes.
  static let sizeLimit = 1 << 26

  /// Reads a run directory's manifest.
  package init(directory: String) throws(TraceError) {
    var input = try InputBytes(path: "\(directory)/\(Manifest.fileName)", limit: Manifest.sizeLimit)
    while try input.fill() {}
    guard input.isAtEnd else { throw .lineTooLong(file: Manifest.fileName, line: 1, limit: Manifest.sizeLimit) }
    let json = Data(input.bytes[input.range])
    do throws(JSONProblem) {
      let format = try ManifestHead(json: json).runFormat
      self = try StoredManifest(json: json).manifest(in: format)
    } catch {
      throw .invalid(file: Manifest.fileName, error)
    }
  }
}

/// The members that say whether the others can be read.
private struct ManifestHead: Decodable {
  struct Import: Decodable {}

  var format: Int
  var imported: Import?

  var runFormat: RunFormat {
    get throws(JSONProblem) {
      guard imported == nil else {
        throw JSONProblem(
          "found an imported run, expected one that eraft made; only plot and report read imported runs")
      }
      guard let known = RunFormat(rawValue: format) else {
        throw JSONProblem("format: found format \(format), expected format 1 to \(RunFormat.current.rawValue)")
      }
      return known
    }
  }
}

/// The members of `manifest.json`, in any format.
private struct StoredManifest: Decodable {
  struct Versions: Decodable {
    var eraft, swift: String
    var build: String?
  }

  struct Host: Decodable {
    var system, architecture: String
    var cores: Int?
    var load: Double?
  }

  var name, world, spec: String
  var seed: UInt64
  var complete: Bool
  var verdict, overruled, implementation, congestion: String?
  var remarks: [String]?
  var typedRemarks: [Remark]?
  var durationS: Seconds
  var loadEndS: Seconds?
  var versions: Versions
  var host: Host
  var files: [FileDigest]
  var summary: StoredSummary?

  func manifest(in format: RunFormat) throws(JSONProblem) -> Manifest {
    for (member, isPresent, since) in [
      ("remarks", remarks != nil, RunFormat.second), ("typed_remarks", typedRemarks != nil, .sixth),
    ] where isPresent != (format >= since) {
      let problem = isPresent ? "found a list, expected none" : "found nothing, expected a list"
      throw JSONProblem("\(member): \(problem) in format \(format.rawValue)")
    }
    // The names become paths.
    if let other = files.first(where: { TraceFile(rawValue: $0.name) == nil }) {
      throw JSONProblem("files: found the file \"\(other.name)\", expected the name of a trace file")
    }
    var facts = HostFacts(
      system: host.system, architecture: host.architecture, swift: versions.swift, build: versions.build)
    facts.cores = host.cores
    facts.load = host.load
    var manifest = Manifest(
      name: name, world: world, seed: seed, spec: spec, version: versions.eraft, host: facts, duration: durationS.span,
      verdict: verdict, overruled: overruled, isComplete: complete, loadEnd: loadEndS?.span, summary: summary?.summary,
      remarks: typedRemarks ?? (remarks ?? []).map { Remark(.unclassified, ["text": $0]) }, files: files)
    manifest.format = format
    manifest.congestion = congestion
    manifest.implementation = implementation
    return manifest
  }
}

private typealias Seconds = FixedPoint<9>
private typealias Milliseconds = FixedPoint<6>

extension FixedPoint {
  /// For a number whose last decimal counts nanoseconds.
  fileprivate var span: TimeSpan { .nanoseconds(units) }
}

/// The members of `summary`; see ``Summary/reference``.
private struct StoredSummary: Decodable {
  struct Line: Decodable {
    var site, operation: String
    var ok, failed, unknown, good: Int
    var shed, samples: Int?
    var p50Ms, p90Ms, p95Ms, p99Ms, p999Ms, maxMs: Milliseconds?

    var line: Summary.Line {
      var line = Summary.Line(
        site: site, operation: operation, ok: ok, failed: failed, unknown: unknown, good: good, shed: shed,
        samples: samples)
      guard let p50Ms, let p90Ms, let p95Ms, let p99Ms, let p999Ms, let maxMs else { return line }
      line.latencies = .init(
        p50: p50Ms.span, p90: p90Ms.span, p95: p95Ms.span, p99: p99Ms.span, p999: p999Ms.span, max: maxMs.span)
      return line
    }
  }

  struct Site: Decodable {
    var site: String
    var unavailableMs, readsUnavailableMs, writesUnavailableMs, aloneMs: Milliseconds
  }

  struct Tolerance: Decodable {
    var lowest, final: Int
    var noSpareMs, noQuorumMs: Milliseconds
    var endsWithoutQuorum: Bool?
  }

  struct Straggler: Decodable {
    var node: String
    var appliedIndex, committedIndex: UInt64
  }

  struct Interval: Decodable { var low, high: FixedPoint<6> }

  var warmupS, loadS, lengthS: Seconds
  var elections, late: Int
  var leaderlessMs, unavailableMs, readsUnavailableMs, writesUnavailableMs: Milliseconds
  var sites: [Site]?
  var faultTolerance: Tolerance?
  var simulatedS: Seconds?
  var standardErrors: [String: FixedPoint<6>?]?
  var intervals: [String: Interval]?
  var readWeight, writeWeight: Int?
  var resolutionMs: Milliseconds?
  var readsFoundValues: Bool
  var stragglers: [Straggler]
  var operations: [Line]

  var summary: Summary {
    var summary = Summary(
      start: .zero + warmupS.span, loadEnd: .zero + loadS.span, end: .zero + lengthS.span,
      lines: operations.map(\.line), elections: elections, leaderless: leaderlessMs.span,
      readsUnavailable: readsUnavailableMs.span, writesUnavailable: writesUnavailableMs.span,
      unavailable: unavailableMs.span, late: late, readsFoundValues: readsFoundValues,
      stragglers: stragglers.map {
        .init(node: $0.node, applied: LogIndex($0.appliedIndex), committed: LogIndex($0.committedIndex))
      }, sampling: sampling)
    summary.sites = (sites ?? []).map {
      let unavailable = Summary.Unavailability(
        reads: $0.readsUnavailableMs.span, writes: $0.writesUnavailableMs.span, any: $0.unavailableMs.span)
      return Summary.Site(name: $0.site, unavailable: unavailable, alone: $0.aloneMs.span)
    }
    summary.tolerance = faultTolerance.map {
      Summary.Tolerance(
        lowest: $0.lowest, final: $0.final, noSpare: $0.noSpareMs.span, noQuorum: $0.noQuorumMs.span,
        endsWithoutQuorum: $0.endsWithoutQuorum ?? false)
    }
    if let readWeight, let writeWeight, let resolutionMs {
      summary.weights = Summary.Weights(read: readWeight, write: writeWeight, resolution: resolutionMs.span)
    }
    return summary
  }

  private var sampling: Summary.Sampling? {
    guard let simulatedS else { return nil }
    var sampling = Summary.Sampling(simulated: simulatedS.span)
    for metric in EstimatedMetric.allCases {
      sampling.standardErrors[metric] = standardErrors?[metric.rawValue]??.units
      guard let interval = intervals?[metric.rawValue], interval.low.units <= interval.high.units else { continue }
      sampling.intervals[metric] = interval.low.units...interval.high.units
    }
    return sampling
  }
}
