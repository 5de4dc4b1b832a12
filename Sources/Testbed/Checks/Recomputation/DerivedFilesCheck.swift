import RaftTraces

/// Recomputes the derived files of a run from the raw ones and compares them with the recorded files.
///
/// The formulas are those of `docs/reference/metrics.md`, implemented a second time: this check shares only the schemas with
/// the code that writes the files.
package struct DerivedFilesCheck {
  private let directory: String
  private let manifest: Manifest
  private let damaged: Set<String>

  /// `damaged` names the files that do not match the manifest; nothing is verified against them.
  package init(directory: String, manifest: Manifest, damaged: Set<String> = []) {
    self.directory = directory
    self.manifest = manifest
    self.damaged = damaged
  }

  /// Checks all files. `progress` receives the number of operations read from `latency.csv`.
  package func run(progress: (_ read: Int, _ total: Int) -> Void = { _, _ in }) -> DerivedFilesReport {
    do {
      return run(try RunFacts(manifest, directory: directory), progress)
    } catch let difference as Difference {
      return DerivedFilesReport(items: [DerivedFilesReport.Item(file: difference.file, finding: .differs(difference))])
    } catch {
      // A spec may have several problems, a line each.
      let problems = "\(error)".split(separator: "\n").joined(separator: "; ")
      return DerivedFilesReport(items: [DerivedFilesReport.Item(file: Manifest.fileName, finding: .unknown(problems))])
    }
  }

  /// Checks all files of a run whose spec is already parsed.
  func run(_ facts: RunFacts, _ progress: (Int, Int) -> Void = { _, _ in }) -> DerivedFilesReport {
    let why = whyOperationsAreMissing(facts)
    let items = checkRows(facts) + (why.map { checkWithoutOperations(facts, $0) } ?? checkOperations(facts, progress))
    return DerivedFilesReport(items: items.compactMap { $0 })
  }

  private func path(_ file: TraceFile) -> String { "\(directory)/\(file.name)" }

  private func isListed(_ file: String) -> Bool { manifest.files.contains { $0.name == file } }

  // MARK: Findings

  /// The finding for a file that is derived from the `raw` ones; nil if there is no such file. `gap` says which part
  /// could not be recomputed, and why.
  private func item(
    _ file: TraceFile, from raw: [TraceFile] = [], gap: String? = nil, _ error: (any Error)?
  ) -> DerivedFilesReport.Item? {
    guard isListed(file.name) else { return nil }
    if let broken = raw.first(where: { damaged.contains($0.name) }) {
      return DerivedFilesReport.Item(
        file: file.name, finding: .unknown("\(broken.name), from which it follows, is not as the manifest says"))
    }
    return DerivedFilesReport.Item(file: file.name, finding: DerivedFilesReport.Finding(error, gap: gap))
  }

  private func check(
    _ file: TraceFile, from raw: [TraceFile] = [], gap: String? = nil, _ body: (_ path: String) throws -> Void
  ) -> DerivedFilesReport.Item? {
    guard isListed(file.name) else { return nil }
    do {
      try body(path(file))
      return item(file, from: raw, gap: gap, nil)
    } catch {
      return item(file, from: raw, gap: gap, error)
    }
  }

  // MARK: Files derived from other rows, and the bill

  private func checkRows(_ facts: RunFacts) -> [DerivedFilesReport.Item?] {
    [
      check(.elections) { try ElectionCheck.check(path: $0, facts) },
      check(.membership) { try MembershipCheck.check(path: $0) },
      check(.tolerance) { try ToleranceCheck.check(path: $0, directory: directory, facts) },
      check(.traffic) { try TrafficCheck.check(path: $0, facts) },
      check(.faults) { try TimeOrderCheck.check(path: $0, TimeOrderCheck("until_s", "at_s")) },
      check(.revocations, from: [.instances, .cost, .membership, .stops]) {
        try TimeOrderCheck.check(path: $0, TimeOrderCheck("at_s"))
        guard isListed(TraceFile.instances.name) else { return }
        try RevocationCheck(
          instances: path(.instances), cost: path(.cost), membership: path(.membership), stops: stops(), facts
        ).check(
          path: $0)
      },
      check(.actions) { try TimeOrderCheck.check(path: $0, TimeOrderCheck("at_s")) },
      check(.cost, from: [.traffic, .membership, .prices, .stops], gap: whyPricesAreMissing(facts)) {
        let nodes = try MembershipHistory.names(path: path(.membership))
        try CostCheck.check(
          path: $0, traffic: path(.traffic), nodes: nodes, prices: try prices(), stops: stops(), facts)
      },
      check(.instances, from: [.membership, .traffic, .cost, .stops]) {
        try InstanceCheck(membership: path(.membership), guests: facts.guests)
          .check(path: $0, cost: facts.billing == nil ? nil : path(.cost), stops: stops())
        if !facts.isReal { try InstanceTrafficCheck.check(path: $0, traffic: path(.traffic), facts) }
      },
      check(.stops, from: [.cost]) { try StopCheck.check(path: $0, cost: facts.billing == nil ? nil : path(.cost)) },
    ]
  }

  private func stops() throws -> Stops { try Stops(path: isListed(TraceFile.stops.name) ? path(.stops) : nil) }

  private func prices() throws -> Prices? {
    isListed(TraceFile.prices.name) ? try Prices(path: path(.prices)) : nil
  }

  private func whyPricesAreMissing(_ facts: RunFacts) -> String? {
    facts.billing == nil || isListed(TraceFile.prices.name) ? nil : "cost_usd: the run recorded no prices.csv"
  }

  // MARK: Files derived from operations

  /// Why `latency.csv` does not have every operation; nil when it does.
  private func whyOperationsAreMissing(_ facts: RunFacts) -> String? {
    guard isListed(TraceFile.latency.name) else { return "the run recorded no latency.csv" }
    return facts.latencyShare < 1_000_000 ? "latency.csv holds only a share of the operations" : nil
  }

  private func causes(_ facts: RunFacts) throws -> OutageCauses {
    try OutageCauses(
      faults: path(.faults), revocations: path(.revocations),
      elections: path(.elections), facts)
  }

  private func epochs(_ facts: RunFacts, countsOperations: Bool) throws -> EpochCheck {
    try EpochCheck(
      path: path(.epochs), EpochTotals(directory, prices: try prices(), facts), countsOperations: countsOperations,
      facts)
  }

  private static let rawOfEpochs: [TraceFile] = [.membership, .revocations, .actions, .cost, .prices]

  /// Checks all files derived from `latency.csv` in one pass over it.
  private func checkOperations(_ facts: RunFacts, _ progress: (Int, Int) -> Void) -> [DerivedFilesReport.Item?] {
    let total = manifest.files.first { $0.name == TraceFile.latency.name }?.rows ?? 0
    var operations = StoppingCheck { try Operations(path: path(.latency), facts) }
    var windows = StoppingCheck { try LatencyWindowCheck(path: path(.latencyWindows), facts) }
    var availability = StoppingCheck { try AvailabilityCheck(path: path(.availability), facts) }
    var outages = StoppingCheck { try OutageCheck(path: path(.outages), facts, causes(facts)) }
    var siteOutages = StoppingCheck { try OutageCheck(path: path(.siteOutages), isPerSite: true, facts, causes(facts)) }
    var epochs = StoppingCheck { try self.epochs(facts, countsOperations: true) }
    var summary = StoppingCheck { try SummaryCheck(directory: directory, facts) }
    operations.step { operations in
      while let operation = try operations.next() {
        windows.step { try $0.accumulate(operation) }
        availability.step { $0.accumulate(operation) }
        outages.step { $0.accumulate(operation) }
        siteOutages.step { $0.accumulate(operation) }
        epochs.step { $0.accumulate(operation) }
        summary.step { $0.accumulate(operation) }
        if operations.count.isMultiple(of: 1 << 16) { progress(operations.count, total) }
      }
      windows.step { try $0.finish() }
      availability.step { try $0.finish() }
      let groups = operations.groups.map { String(decoding: $0, as: UTF8.self) }
      outages.step { try $0.finish(groups: groups) }
      siteOutages.step { try $0.finish(groups: groups) }
      epochs.step { try $0.finish() }
      summary.step { try $0.finish() }
    }
    let broken: (any Error)? = operations.error == nil ? nil : UnreadableOperations()
    return [
      item(.latency, operations.error),
      item(.latencyWindows, from: [.latency], broken ?? windows.error),
      item(.availability, from: [.latency], broken ?? availability.error),
      item(.outages, from: [.latency, .faults, .elections], broken ?? outages.error),
      item(.siteOutages, from: [.latency, .faults, .elections], broken ?? siteOutages.error),
      item(.epochs, from: [.latency] + Self.rawOfEpochs, gap: whyPricesAreMissing(facts), broken ?? epochs.error),
      finish(summary, broken),
    ]
  }

  /// Runs the checks that remain possible when not all operations were recorded.
  private func checkWithoutOperations(_ facts: RunFacts, _ why: String) -> [DerivedFilesReport.Item?] {
    [
      check(.latencyWindows, gap: "percentiles and goodput: \(why)") {
        try WindowSums.check(latencyWindows: $0, facts)
      },
      check(.availability, gap: "counts: \(why)") { try WindowSums.check(availability: $0, facts) },
      check(.outages, from: [.faults, .elections], gap: "start_s and end_s: \(why)") {
        try OutageCheck.checkRows(path: $0, facts, causes(facts))
      },
      check(.siteOutages, from: [.faults, .elections], gap: "start_s and end_s: \(why)") {
        try OutageCheck.checkRows(path: $0, facts, causes(facts))
      },
      check(.epochs, from: Self.rawOfEpochs, gap: "operations: \(why)") { _ in
        try epochs(facts, countsOperations: false).finish()
      },
      finish(
        StoppingCheck { try SummaryCheck(directory: directory, facts) }, gap: "the summary's operations: \(why)", nil),
    ]
  }

  /// Checks the summary's outage and leaderless times; nil if there is no summary.
  private func finish(
    _ summary: StoppingCheck<SummaryCheck>, gap: String? = nil, _ broken: (any Error)?
  ) -> DerivedFilesReport.Item? {
    var summary = summary
    summary.step { try $0.checkIntervals(outages: path(.outages), elections: path(.elections)) }
    if isListed(TraceFile.siteOutages.name) { summary.step { try $0.checkSites(outages: path(.siteOutages)) } }
    guard summary.wasThere else { return nil }
    return DerivedFilesReport.Item(
      file: Manifest.fileName, finding: DerivedFilesReport.Finding(broken ?? summary.error, gap: gap))
  }
}

/// The error for files derived from an unreadable `latency.csv`. The cause is reported under that file's own name.
private struct UnreadableOperations: Error, CustomStringConvertible {
  var description: String { "latency.csv, from which it follows, cannot be read to its end" }
}

extension DerivedFilesReport.Finding {
  /// Converts the outcome of a check to a finding.
  fileprivate init(_ error: (any Error)?, gap: String?) {
    if let difference = error as? Difference {
      self = .differs(difference)
    } else if let error {
      self = .unknown("\(error)")
    } else if let gap {
      self = .partly(gap)
    } else {
      self = .follows
    }
  }
}
