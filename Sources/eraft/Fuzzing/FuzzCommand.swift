import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentFuzzing
import RaftFuzzing
import RaftNetworkModel

/// `eraft fuzz`: runs seeds against the checkers, or mutants against the seeds.
struct FuzzCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "fuzz",
    abstract: "Test the protocol with random faults, in simulation.",
    discussion: """
      Each seed generates a group with its links, machines, settings, clients and faults. A safety phase with \
      faults is followed by a phase in which a healthy majority must recover within a time limit. The same seed \
      and profile always produce the same run. See `eraft list profiles` and `eraft list mutants` for the names. \
      Exit codes: 0 no violation was found, or --mutants caught every mutant and the correct build passed; 1 a \
      property was violated, a mutant escaped (--mutant always exits with 1), or 10,000 or more seeds missed a \
      coverage target or left more than 2 % of the histories undecided; 2 invalid command line, or the campaign was \
      interrupted.
      """
  )

  @Option(
    help: ArgumentHelp(
      "The inclusive range of seeds, such as 1..100000; by default 1..10000 (1..200 with --experiments), or from 1 upwards with --for.",
      valueName: "a..b"))
  var seeds: SeedRange?

  @Option(
    name: .customLong("for"),
    help: ArgumentHelp(
      "Run seeds for this long, such as 10m; with --seeds too, whichever ends first.", valueName: "time"))
  var time: String?

  @Option(help: ArgumentHelp("The number of worker threads; by default one per CPU core.", valueName: "n"))
  var jobs: Int?

  @Option(help: ArgumentHelp("The profile from which runs are generated; by default everything.", valueName: "name"))
  var profile: String?

  @Option(
    help: ArgumentHelp("Run one mutant: a deliberately wrong variant that the checkers must catch.", valueName: "name"))
  var mutant: String?

  @Flag(
    help: "Run every mutant from several starting seeds until it is caught, and the correct build on the same seeds."
  )
  var mutants = false

  @Option(help: ArgumentHelp("The number of starting seeds per mutant, with --mutants; 5 by default.", valueName: "n"))
  var starts: Int?

  @Option(
    help: ArgumentHelp(
      "The number of seeds per start after which a mutant counts as escaped, with --mutants; 50000 by default (2000 with --experiments).",
      valueName: "n"))
  var most: Int?

  @Option(help: ArgumentHelp("Write the result to a file as JSON.", valueName: "file"), completion: .file())
  var json: String?

  @Flag(help: "Fuzz whole experiments instead of the protocol: draw specs, run them and check their results.")
  var experiments = false

  @Option(help: ArgumentHelp("With --experiments: check only this property, such as 'no harm'.", valueName: "name"))
  var property: String?

  @Flag(
    help: "With --experiments: check that the intervals of sampled runs cover plain runs; seeds 1..100 by default.")
  var sampling = false

  @Flag(
    help:
      "With --experiments: plant a cause of latency in each spec, and check that eraft explain names it; seeds 1..100 by default."
  )
  var causes = false

  @Flag(
    help:
      "With --experiments: check that busy elastic groups recover from one fault, next to plain Raft; seeds 1..200 by default."
  )
  var recovery = false

  @Option(
    help: ArgumentHelp(
      "Where --experiments writes failing specs after shrinking them; runs/fuzz by default.", valueName: "dir"),
    completion: .directory)
  var out: String?

  func validate() throws {
    if let jobs, !(1...1_024).contains(jobs) { throw ValidationError("--jobs must be between 1 and 1024, not \(jobs)") }
    if let starts, !(1...1_000).contains(starts) {
      throw ValidationError("--starts must be between 1 and 1000, not \(starts)")
    }
    if let most, !(1...1_000_000).contains(most) {
      throw ValidationError("--most must be between 1 and 1000000, not \(most)")
    }
    _ = try duration()
    if experiments {
      if profile != nil || starts != nil { throw ValidationError("--experiments takes neither --profile nor --starts") }
      _ = try chosenExperimentMutant()
    } else {
      _ = try chosenProfile()
    }
    if sampling, !experiments || mutants || mutant != nil || time != nil || json != nil {
      throw ValidationError("--sampling requires --experiments, and takes only --seeds, --jobs and --out")
    }
    if causes, !experiments || sampling || mutants || mutant != nil || time != nil || json != nil {
      throw ValidationError("--causes requires --experiments, and takes only --seeds, --jobs and --out")
    }
    if recovery, !experiments || sampling || causes || mutants || mutant != nil || time != nil || json != nil {
      throw ValidationError("--recovery requires --experiments, and takes only --seeds, --jobs and --out")
    }
    if try chosenProperty() != nil, !experiments || sampling || causes || recovery || mutants {
      throw ValidationError("--property requires --experiments, without --sampling, --causes, --recovery or --mutants")
    }
    if out != nil, !experiments || mutants { throw ValidationError("--out requires --experiments without --mutants") }
    if mutants, mutant != nil || seeds != nil || time != nil || profile != nil {
      throw ValidationError(
        "--mutants chooses variants, seeds and profiles itself: leave out --mutant, --seeds, --for and --profile")
    }
    if !mutants, starts != nil || most != nil { throw ValidationError("--starts and --most require --mutants") }
    if mutants, !experiments, FuzzMutant.core.isEmpty {
      throw ValidationError("this build has no mutants of the protocol: in a checkout, `make build` includes them")
    }
  }

  func run() throws {
    let printer = FuzzPrinter(json: json)
    let jobs = jobs ?? ProcessInfo.processInfo.activeProcessorCount
    if sampling {
      try CoveragePrinter(jobs: jobs, directory: out ?? "runs/fuzz").run(seeds: seeds?.range ?? 1...100).deliver()
    } else if causes {
      try CausePrinter(jobs: jobs, directory: out ?? "runs/fuzz").run(seeds: seeds?.range ?? 1...100).deliver()
    } else if recovery {
      try RecoveryPrinter(jobs: jobs, directory: out ?? "runs/fuzz").run(seeds: seeds?.range ?? 1...200).deliver()
    } else if experiments {
      let printer = ExperimentFuzzPrinter(jobs: jobs, directory: out ?? "runs/fuzz", json: json)
      if mutants { return try printer.runMutants(most: most ?? 2_000).deliver() }
      let range = seeds?.range ?? (time == nil ? 1...200 : 1...UInt64.max)
      try printer.run(seeds: range, mutant: chosenExperimentMutant(), property: chosenProperty(), for: duration())
        .deliver()
    } else if mutants {
      try printer.runMutants(starts: starts ?? 5, most: most ?? 50_000, jobs: jobs).deliver()
    } else {
      let duration = try duration()
      let range = seeds?.range ?? (duration == nil ? 1...10_000 : 1...UInt64.max)
      // With only a duration, the seed range is unbounded; with both, the campaign stops at whichever ends first.
      let campaign = FuzzCampaign(
        seeds: range, profile: try chosenProfile(), variant: try chosenVariant(), jobs: jobs)
      try printer.run(campaign, for: duration).deliver()
    }
  }

  private func duration() throws -> TimeSpan? {
    guard let time else { return nil }
    do {
      // Accept `m` for minutes, although specs require `min`.
      let isShort = time.hasSuffix("m") && time.dropLast().last?.isNumber == true
      let span = try DurationText.parse(isShort ? time + "in" : time)
      guard span > .zero else { throw ValidationError("--for must be longer than 0, not \(time)") }
      return span
    } catch let error as QuantityError {
      throw ValidationError("--for: found \(time), expected \(error.expectation)")
    }
  }

  private func chosenProfile() throws -> FuzzProfile {
    let variant = try chosenVariant()
    guard let profile else { return variant?.profile == .manyGroups ? .manyGroups : .standard }
    guard let found = FuzzProfile.named(profile) else {
      throw Self.unknown("profile", profile, FuzzProfile.selectable.map(\.name))
    }
    // Single-group and multi-group runs execute different code, so the mutant would have no effect.
    if let variant, (variant.profile == .manyGroups) != (found == .manyGroups) {
      throw ValidationError(
        "--mutant \(variant.name) does not run under profile \(profile): use --profile \(variant.profile.name)")
    }
    return found
  }

  private func chosenVariant() throws -> FuzzMutant? {
    guard let mutant else { return nil }
    guard let found = FuzzMutant.named(mutant) else {
      throw Self.unknown("mutant", mutant, FuzzMutant.all.map(\.name))
    }
    return found
  }

  private func chosenExperimentMutant() throws -> ExperimentMutant? {
    guard let mutant else { return nil }
    guard let found = ExperimentMutant(rawValue: mutant) else {
      let names = ExperimentMutant.allCases.map(\.rawValue).joined(separator: ", ")
      throw ValidationError("--mutant: found \(mutant), expected one of \(names) with --experiments")
    }
    return found
  }

  private func chosenProperty() throws -> ExperimentProperty? {
    guard let property else { return nil }
    guard let found = ExperimentProperty(rawValue: property) else {
      let names = ExperimentProperty.allCases.map { "'\($0.rawValue)'" }.joined(separator: ", ")
      throw ValidationError("--property: found '\(property)', expected one of \(names)")
    }
    return found
  }

  private static func unknown(_ what: String, _ name: String, _ valid: [String]) -> ValidationError {
    let hint = NearestName.hint(for: name, among: valid)
    return ValidationError("there is no \(what) \"\(name)\"\(hint) (`eraft list \(what)s` lists them)")
  }
}

/// Seeds on the command line: `7` or `1..1000`.
struct SeedRange: ExpressibleByArgument {
  let range: ClosedRange<UInt64>

  init?(argument: String) {
    let parts = argument.components(separatedBy: "..")
    let numbers = parts.compactMap { UInt64($0) }
    guard parts.count == numbers.count, (1...2).contains(parts.count), numbers[0] <= numbers[parts.count - 1] else {
      return nil
    }
    range = numbers[0]...numbers[parts.count - 1]
  }
}
