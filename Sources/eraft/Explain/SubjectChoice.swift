import ArgumentParser
import Foundation
import Raft
import RaftExperimentEngine
import RaftSimulatedWorld
import RaftTraces

/// Picks what to explain from the traces of a run.
enum SubjectChoice {
  /// The slowest operation in flight at an instant, or else the nearest one. In skipped time, that of its window.
  case at(Instant)
  /// The slowest operation of each of this many spikes.
  case slowest(count: Int)
  /// A row of `elections.csv`, from 1.
  case election(Int)

  /// Operations that are less than this apart belong to one spike.
  private static let spikeGap = TimeSpan.seconds(1)
  /// The maximum number of one-second buckets whose slowest operation is kept.
  private static let candidateLimit = 10_000

  func subjects(in directory: String, _ manifest: Manifest, isSampled: Bool) throws -> [ReplaySubject] {
    switch self {
    case .election(let number):
      let rows = try CSVReader<ElectionRow>.readAll(path: "\(directory)/elections.csv", isSampled: isSampled).rows
      guard number <= rows.count else {
        throw CommandProblem(text: "--election: found \(number), but the run has \(rows.count)", code: .unusable)
      }
      guard rows[number - 1].won > .zero else {
        throw CommandProblem(
          text:
            "--election: found \(number), the leader that the run starts with, expected a later row of elections.csv",
          code: .unusable)
      }
      return [.election(rows[number - 1], number: number)]
    case .at(let time):
      guard time <= .zero + manifest.duration else {
        let end = Render.seconds(manifest.duration, decimals: 3)
        throw CommandProblem(text: "--at: found a time after the run, which ended at \(end) s", code: .unusable)
      }
      let segments = isSampled ? try CSVReader<SegmentRow>.readAll(path: "\(directory)/segments.csv").rows : []
      let span = segments.first { $0.end < time && time < $0.resume }.map { $0.start...$0.end } ?? time...time
      func rank(_ row: LatencyRow) -> (TimeSpan, TimeSpan) {
        (
          max(.zero, row.intended - span.upperBound, span.lowerBound - (row.intended + row.latency)),
          .zero - row.latency
        )
      }
      var best: LatencyRow?
      try Self.readOperations(in: directory) { row in
        if best.map({ rank(row) < rank($0) }) ?? true { best = row }
      }
      return best.map { [.operation($0)] } ?? []
    case .slowest(let count):
      return try Self.spikes(count, in: directory, after: manifest.summary?.start ?? .zero).map { .operation($0) }
    }
  }

  private static func spikes(_ count: Int, in directory: String, after warmup: Instant) throws -> [LatencyRow] {
    var bySecond: [Int64: LatencyRow] = [:]
    func slowestFirst() -> [LatencyRow] {
      bySecond.values.sorted { ($1.latency, $0.intended) < ($0.latency, $1.intended) }
    }
    func second(of row: LatencyRow) -> Int64 { row.intended.nanoseconds / 1_000_000_000 }
    try readOperations(in: directory) { row in
      guard row.intended >= warmup, bySecond[second(of: row)].map({ row.latency > $0.latency }) ?? true else { return }
      bySecond[second(of: row)] = row
      guard bySecond.count > 2 * candidateLimit else { return }
      bySecond = Dictionary(uniqueKeysWithValues: slowestFirst().prefix(candidateLimit).map { (second(of: $0), $0) })
    }
    var chosen: [LatencyRow] = []
    for row in slowestFirst() where chosen.count < count {
      let isApart = chosen.allSatisfy {
        row.intended > $0.intended + $0.latency + spikeGap || $0.intended > row.intended + row.latency + spikeGap
      }
      if isApart { chosen.append(row) }
    }
    guard !chosen.isEmpty else {
      throw CommandProblem(text: "latency.csv has no operation after the warm-up; use --at", code: .unusable)
    }
    return chosen
  }

  private static func readOperations(in directory: String, _ visit: (LatencyRow) -> Void) throws {
    let path = "\(directory)/latency.csv"
    var isEmpty = true
    if FileManager.default.fileExists(atPath: path) {
      var reader = try CSVReader<LatencyRow>(path: path)
      while let row = try reader.next() {
        isEmpty = false
        visit(row)
      }
    }
    if isEmpty {
      throw CommandProblem(text: "the run recorded no operations (record.latency), so use --at", code: .unusable)
    }
  }
}
