import Foundation
import Raft
import RaftBase
import RaftCloud
import RaftPolicies
import RaftWorkload

/// A valid spec and its warnings.
package struct LoadedSpec: Hashable, Sendable {
  /// The spec with all defaults filled in.
  package var spec: ExperimentSpec
  /// Warnings about likely mistakes, in file order.
  package var warnings: [SpecProblem]
}

/// Reads specs.
package enum SpecLoader {
  /// Reads the spec in a file. `overrides` are the `key=value` arguments of `--set`, `seed` is the value of `--seed`,
  /// and `policies` are the names in a `PolicyRegistry`, accepted in addition to the built-in ones.
  ///
  /// Paths in the spec are relative to its directory. The contents of the file `hosts` replace the spec's `hosts`.
  /// Throws all problems, one line each.
  ///
  /// With `newPolicy`, the overrides select that policy, and the file's settings for another are dropped.
  package static func load(
    path: String, overrides: [String] = [], seed: UInt64? = nil, policies: [String] = [], hosts: String? = nil,
    newPolicy: String? = nil
  ) throws(SpecError) -> LoadedSpec {
    let hosts = try hosts.map { path throws(SpecError) in try SpecFile(path: path) }
    return try parse(
      file(at: path), overrides: overrides, seed: seed, policies: policies, hosts: hosts, newPolicy: newPolicy)
  }

  /// Reads the spec in `text`; `source` is its name in diagnostics. Such a spec cannot refer to other files.
  package static func parse(
    _ text: String, source: String = "spec.yaml", overrides: [String] = [], seed: UInt64? = nil,
    policies: [String] = []
  ) throws(SpecError) -> LoadedSpec {
    try parse(SpecFile(text: text, source: source), overrides: overrides, seed: seed, policies: policies)
  }

  static func parse(
    _ bytes: [UInt8], source: String, overrides: [String], seed: UInt64?,
    readFile: @escaping (String) -> Result<[UInt8], CompanionFileError>
  ) throws(SpecError) -> LoadedSpec {
    try parse(SpecFile(source: source, bytes: bytes, readFile: readFile), overrides: overrides, seed: seed)
  }

  static func parse(
    _ file: SpecFile, overrides: [String], seed: UInt64?, policies: [String] = [], hosts: SpecFile? = nil,
    newPolicy: String? = nil, isStored: Bool = false
  ) throws(SpecError) -> LoadedSpec {
    let reading = file.reading(policies: policies)
    var root = tree(file.bytes, overrides: overrides, seed: seed, newPolicy: newPolicy, reading)
    if let hosts, let whole = root { root = HostsFile.merge(hosts, into: whole, reading) }
    if isStored { root = root.map { withFormerDefaults($0, reading) } }
    let spec = TableCache.$current.withValue(TableCache()) {
      root.flatMap { Self.spec(of: $0, reading, isStored: isStored) }
    }
    let problems = reading.sortedProblems
    let errors = problems.filter { $0.severity == .error }
    guard let spec, errors.isEmpty else { throw SpecError(problems: errors) }
    return LoadedSpec(spec: spec, warnings: problems.filter { $0.severity == .warning })
  }

  /// The spec's value tree with the overrides applied; nil after reporting an error.
  static func tree(
    _ bytes: [UInt8], overrides: [String], seed: UInt64?, newPolicy: String? = nil, _ reading: SpecReading
  ) -> SpecNode? {
    guard var root = Self.root(of: bytes, reading) else { return nil }
    if let newPolicy { PolicyKeys.removeSettings(from: &root, unlessFor: newPolicy) }
    for text in overrides {
      guard SpecOverride(text, reading: reading)?.apply(to: &root, reading: reading) == true else { return nil }
    }
    if let seed {
      guard
        SpecOverride("seed=\(seed)", option: "--seed \(seed)", reading: reading)?
          .apply(to: &root, reading: reading) == true
      else { return nil }
    }
    return root
  }

  /// Builds the spec from the value tree and reports all problems; nil if a value cannot be read.
  static func spec(of root: SpecNode, _ reading: SpecReading, isStored: Bool = false) -> ExperimentSpec? {
    var spec = ExperimentSpec()
    // An incomplete spec is still validated as far as it was read, so that one attempt reports all problems.
    let isComplete = SpecKeys.section.read(root, "", into: &spec, reading)
    spec.derive()
    spec.boundQueuesBySLO(reading)
    DiurnalLoad.expand(in: &spec, reading)
    spec.leaveStartUpToProvider(reading)
    if spec.costs == nil, !reading.gives("costs") { spec.billByDefault(reading) }
    let validation = Validation(spec: spec, reading: reading)
    validation.check()
    // A run that was recorded must open, even if it could not have happened.
    if !isStored { validation.checkFeasibility() }
    spec.spot.keep(spec.sites)
    return isComplete ? spec : nil
  }
}

extension ExperimentSpec {
  /// The default of `spot.start_up` models a delay that a real provider has by itself.
  fileprivate mutating func leaveStartUpToProvider(_ reading: SpecReading) {
    guard world == .remote, hosts.provider?.isLocal == false, !reading.gives("spot.start_up"), !reading.hasErrors,
      RunFeatures(self).launchesInstances
    else { return }
    spot.startUp.pending = .zero
  }

  /// Nodes reject what could meet neither SLO, and clients aim at a tenth of each operation's. Below their floors, the bounds would be
  /// within the length of a pause, or of a turn and a write.
  fileprivate mutating func boundQueuesBySLO(_ reading: SpecReading) {
    let longest = min(clients.operationDeadline, .seconds(1))
    let (read, write) = (min(objectives.read ?? longest, longest), min(objectives.write ?? longest, longest))
    if !reading.gives("group.max_queueing") { group.maximumQueueing = max(read, write, .milliseconds(250)) }
    if let given = clients.givenQueueing {
      clients.maximumQueueing = given.map(QueueingTargets.init)
    } else if adapter != nil {
      // Another system reports no queues.
      clients.maximumQueueing = nil
    } else {
      clients.maximumQueueing = QueueingTargets(
        reads: max(read / 10, .milliseconds(5)), writes: max(write / 10, .milliseconds(5)))
    }
  }

  /// Every run whose machines have prices gets a bill. A fleet is bought for what it saves, so its lack of prices is an error.
  fileprivate mutating func billByDefault(_ reading: SpecReading) {
    costs = CostPlan()
    guard !system.hasFleet, reading.hasErrors || !hasPrices(like: reading) else { return }
    costs = nil
    guard RunFeatures(self).buysSpotMembers || !overriddenTypes.isEmpty, !reading.hasErrors, hasPrices(like: reading)
    else { return }
    reading.warn(
      "costs",
      "found no prices to bill the \(overriddenTypes.isEmpty ? "spot " : "")members with: set costs.on_demand, or costs: none"
    )
  }

  /// Whether all types exist and, if there is a bill, everything on it has a price.
  private func hasPrices(like reading: SpecReading) -> Bool {
    guard sites.count <= Validation.siteLimit else { return false }
    let trial = SpecReading(source: reading.source, policies: reading.policies, readFile: reading.readFile)
    Validation(spec: self, reading: trial).checkInstanceTypes()
    return !trial.hasErrors
  }

  /// Fills in the values that are derived from other keys.
  fileprivate mutating func derive() {
    for position in workload.indices where workload[position].sites.isEmpty { workload[position].sites = sites }
    resolveNotice()
    clients.trustsRefusals = !LinkUsage(self).duplicatesMessages
    clients.serversDeduplicate = adapter == nil
  }
}
