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
    do throws(JSONProblem) {
      self = try ManifestFile(json: Data(input.bytes[input.range])).manifest
    } catch {
      throw .invalid(file: Manifest.fileName, error)
    }
  }
}

/// A manifest whose format is known, and which has the members of that format.
private struct ManifestFile: Decodable {
  private enum Member: CodingKey {
    case format, imported, verdict, remarks, loadEndS, summary, typedRemarks
  }

  /// The first format of each member for which an optional cannot tell null from missing.
  private static let introductions: [(Member, RunFormat)] = [
    (.verdict, .first), (.remarks, .second), (.loadEndS, .second), (.summary, .second), (.typedRemarks, .sixth),
  ]

  let manifest: Manifest

  init(from decoder: any Decoder) throws {
    let members = try decoder.container(keyedBy: Member.self)
    guard !members.contains(.imported) else {
      throw JSONProblem("found an imported run, expected one that eraft made; only plot and report read imported runs")
    }
    let number = try members.decode(Int.self, forKey: .format)
    guard let format = RunFormat(rawValue: number) else {
      throw JSONProblem("format: found format \(number), expected format 1 to \(RunFormat.current.rawValue)")
    }
    for (member, first) in Self.introductions where members.contains(member) != (format >= first) {
      let problem = format >= first ? "found nothing, expected a value" : "found a value, expected none"
      throw JSONProblem("\(problem) in format \(number)", at: [member])
    }
    manifest = try StoredManifest(from: decoder).manifest(in: format)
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
    var cores: Count?
    var load: Double?
  }

  struct File: Decodable {
    var name, crc32: String
    var rows, bytes: Count

    var digest: FileDigest { FileDigest(name: name, rows: rows.count, bytes: bytes.count, crc32: crc32) }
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
  var files: [File]
  var summary: StoredSummary?

  func manifest(in format: RunFormat) throws -> Manifest {
    // The names become paths.
    if let other = files.first(where: { TraceFile(rawValue: $0.name) == nil }) {
      throw JSONProblem("files: found the file \"\(other.name)\", expected the name of a trace file")
    }
    var facts = HostFacts(
      system: host.system, architecture: host.architecture, swift: versions.swift, build: versions.build)
    facts.cores = host.cores?.count
    facts.load = host.load
    var manifest = try Manifest(
      name: name, world: world, seed: seed, spec: spec, version: versions.eraft, host: facts, duration: durationS.span,
      verdict: verdict, overruled: overruled, isComplete: complete, loadEnd: loadEndS?.span,
      summary: summary?.summary(),
      remarks: typedRemarks ?? (remarks ?? []).map { Remark(.unclassified, ["text": $0]) }, files: files.map(\.digest))
    manifest.format = format
    manifest.congestion = congestion
    manifest.implementation = implementation
    return manifest
  }
}

private typealias Count = FixedPoint<0>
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
    var ok, failed, unknown, good: Count
    var shed, samples: Count?
    var p50Ms, p90Ms, p95Ms, p99Ms, p999Ms, maxMs: Milliseconds?

    var line: Summary.Line {
      get throws(JSONProblem) {
        var line = Summary.Line(
          site: site, operation: operation, ok: ok.count, failed: failed.count, unknown: unknown.count,
          good: good.count, shed: shed?.count, samples: samples?.count)
        if let p50Ms, let p90Ms, let p95Ms, let p99Ms, let p999Ms, let maxMs {
          line.latencies = .init(
            p50: p50Ms.span, p90: p90Ms.span, p95: p95Ms.span, p99: p99Ms.span, p999: p999Ms.span, max: maxMs.span)
        } else if [p50Ms, p90Ms, p95Ms, p99Ms, p999Ms, maxMs].contains(where: { $0 != nil }) {
          throw JSONProblem("summary.operations: found some latencies of \(operation) at \(site), expected all or none")
        }
        return line
      }
    }
  }

  struct Site: Decodable {
    var site: String
    var unavailableMs, readsUnavailableMs, writesUnavailableMs, aloneMs: Milliseconds
  }

  struct Tolerance: Decodable {
    var lowest, final: Count
    var noSpareMs, noQuorumMs: Milliseconds
    var endsWithoutQuorum: Bool?
  }

  struct Straggler: Decodable {
    var node: String
    var appliedIndex, committedIndex: UInt64
  }

  struct Interval: Decodable { var low, high: FixedPoint<6> }

  var warmupS, loadS, lengthS: Seconds
  var elections, late: Count
  var leaderlessMs, unavailableMs, readsUnavailableMs, writesUnavailableMs: Milliseconds
  var sites: [Site]?
  var faultTolerance: Tolerance?
  var simulatedS: Seconds?
  var standardErrors: [String: FixedPoint<6>?]?
  var intervals: [String: Interval]?
  var readWeight, writeWeight: Count?
  var resolutionMs: Milliseconds?
  var readsFoundValues: Bool
  var stragglers: [Straggler]
  var operations: [Line]

  func summary() throws -> Summary {
    var summary = try Summary(
      start: .zero + warmupS.span, loadEnd: .zero + loadS.span, end: .zero + lengthS.span,
      lines: operations.map { try $0.line }, elections: elections.count, leaderless: leaderlessMs.span,
      readsUnavailable: readsUnavailableMs.span, writesUnavailable: writesUnavailableMs.span,
      unavailable: unavailableMs.span, late: late.count, readsFoundValues: readsFoundValues,
      stragglers: stragglers.map {
        .init(node: $0.node, applied: LogIndex($0.appliedIndex), committed: LogIndex($0.committedIndex))
      }, sampling: sampling())
    summary.sites = (sites ?? []).map {
      let unavailable = Summary.Unavailability(
        reads: $0.readsUnavailableMs.span, writes: $0.writesUnavailableMs.span, any: $0.unavailableMs.span)
      return Summary.Site(name: $0.site, unavailable: unavailable, alone: $0.aloneMs.span)
    }
    summary.tolerance = faultTolerance.map {
      Summary.Tolerance(
        lowest: $0.lowest.count, final: $0.final.count, noSpare: $0.noSpareMs.span, noQuorum: $0.noQuorumMs.span,
        endsWithoutQuorum: $0.endsWithoutQuorum ?? false)
    }
    if let readWeight, let writeWeight, let resolutionMs {
      summary.weights = Summary.Weights(read: readWeight.count, write: writeWeight.count, resolution: resolutionMs.span)
    }
    return summary
  }

  private func sampling() throws -> Summary.Sampling? {
    guard let simulatedS else { return nil }
    var sampling = Summary.Sampling(simulated: simulatedS.span)
    for (name, error) in standardErrors ?? [:] { sampling.standardErrors[try metric(name)] = error?.units }
    for (name, interval) in intervals ?? [:] {
      guard interval.low.units <= interval.high.units else {
        throw JSONProblem("summary.intervals.\(name): found low above high, expected an interval")
      }
      sampling.intervals[try metric(name)] = interval.low.units...interval.high.units
    }
    return sampling
  }

  private func metric(_ name: String) throws -> EstimatedMetric {
    guard let metric = EstimatedMetric(rawValue: name) else {
      throw JSONProblem("summary: found an estimate of \"\(name)\", expected one of a metric")
    }
    return metric
  }
}
