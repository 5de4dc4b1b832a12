import Raft
import RaftBase
import RaftExperiment
import RaftWorkload

/// What the values of a recorded load are.
package enum LoadMeaning: String, CaseIterable, Sendable {
  /// Requests per second.
  case rate
  /// Requests per period.
  case count
  /// A running total of requests, which may restart from zero.
  case counter
  /// There are no values: each row is a request.
  case events
}

/// The options of `eraft import` that apply only to loads.
package struct LoadOptions {
  let meaning: LoadMeaning?
  let period: TimeSpan?
  let gaps: PeriodicSamples.GapRule?
  /// The values to keep, by label or column.
  private(set) var filters: [(label: String, values: [String])] = []
  let sums: Bool
  let step: TimeSpan?
  /// The options that are set, as on the command line.
  private(set) var arguments: [[String]] = []

  package init(
    meaning: LoadMeaning?, period: String?, gaps: PeriodicSamples.GapRule?, filters: [String], sums: Bool, step: String?
  ) throws {
    (self.meaning, self.gaps, self.sums) = (meaning, gaps, sums)
    (self.period, self.step) = (try Self.duration(period, "--period"), try Self.duration(step, "--step"))
    var values: [String: [String]] = [:]
    for filter in filters {
      let parts = filter.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      guard parts.count == 2, !parts[0].isEmpty else {
        throw ImportProblem(text: "--where: found \(filter), expected LABEL=VALUE")
      }
      values[parts[0].lowercased(), default: []].append(parts[1])
      arguments.append(["--where", filter])
    }
    self.filters = values.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    for (option, value) in [
      ("--values", meaning?.rawValue), ("--period", period), ("--gaps", gaps?.rawValue), ("--step", step),
    ] {
      if let value { arguments.append([option, value]) }
    }
    if sums { arguments.append(["--sum"]) }
  }

  /// Throws if one of these options is set, since it would have no effect on `subject`.
  func reject(_ options: [String], for subject: String) throws {
    guard let option = arguments.first(where: { options.contains($0[0]) }) else { return }
    throw ImportProblem(text: "\(option[0]): does not apply to \(subject)")
  }

  /// The filters, each with the index of its column.
  func filters(among columns: [String]) throws -> [(place: Int, values: [String])] {
    try filters.map { label, values in
      guard let place = columns.firstIndex(where: { $0.lowercased() == label }) else {
        throw ImportProblem(
          text: "--where: found \(label), expected one of the columns \(ImportProblem.list(columns, atMost: 12))")
      }
      return (place, values)
    }
  }

  private static func duration(_ text: String?, _ option: String) throws -> TimeSpan? {
    guard let text else { return nil }
    guard let span = try? DurationText.parse(text), span > .zero else {
      throw ImportProblem(text: "\(option): found \(text), expected a positive duration such as 60s or 5min")
    }
    return span
  }
}
