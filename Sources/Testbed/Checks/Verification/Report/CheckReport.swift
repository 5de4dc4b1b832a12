/// The combined result of all checks of a run.
package enum Verdict: String, Hashable, Sendable, CaseIterable {
  /// Every check that was made found nothing wrong.
  case pass
  /// At least one check found a violation.
  case fail
  /// Nothing was found wrong, but at least one check could not finish.
  case unknown

  /// The exit code of a command that ends with this verdict: 0 pass, 1 fail, 2 unknown.
  package var exitCode: Int32 {
    switch self {
    case .pass: 0
    case .fail: 1
    case .unknown: 2
    }
  }
}

/// The checks of one run and what they found, in the order they were added.
package struct CheckReport: Hashable, Sendable {
  /// A kind of check.
  package enum Check: String, Hashable, Sendable, CaseIterable {
    /// Raft's invariants held after every observed step.
    case invariants
    /// Replicas that applied the same entries hold the same state.
    case digests
    /// Every acknowledged write took effect once.
    case durability
    /// The history is linearizable.
    case linearizability
    /// The run is the experiment that its spec describes, and could have happened. Only a failure is reported.
    case setUp = "set-up"
  }

  /// One check's result.
  package struct Item: Hashable, Sendable {
    package var check: Check
    package var verdict: Verdict
    /// What was checked, what was found or why the check stopped, as lines of text.
    package var details: [String]

    package init(check: Check, verdict: Verdict, details: [String]) {
      self.check = check
      self.verdict = verdict
      self.details = details
    }
  }

  /// The checks made.
  package private(set) var items: [Item] = []

  package init() {}

  /// Adds a check's result.
  package mutating func add(_ check: Check, _ verdict: Verdict, details: [String] = []) {
    items.append(Item(check: check, verdict: verdict, details: details))
  }

  /// Adds the result of the invariant checks; pass nil if none was violated.
  package mutating func add(_ violation: InvariantViolation?) {
    add(.invariants, violation == nil ? .pass : .fail, details: violation.map { [$0.description] } ?? [])
  }

  /// Adds the disagreements between replicas' digests.
  package mutating func add(_ disagreements: [DigestDisagreement]) {
    add(.digests, disagreements.isEmpty ? .pass : .fail, details: disagreements.map(\.description))
  }

  /// Adds the result of the durability audit.
  package mutating func add(_ result: DurabilityAudit.Result) {
    add(.durability, result.verdict, details: result.details)
  }

  /// Adds the result of the linearizability check.
  package mutating func add(_ result: LinearizabilityReport) {
    switch result.verdict {
    case .linearizable: add(.linearizability, .pass, details: [result.counts.description])
    case .violation(let violation):
      add(.linearizability, .fail, details: violation.lines + [result.counts.description])
    case .unknown(let reason):
      add(.linearizability, .unknown, details: [reason.description, result.counts.description])
    }
  }

  /// The report without a check whose pass would mislead.
  package func omittingPassed(_ check: Check) -> CheckReport {
    var report = self
    report.items.removeAll { $0.check == check && $0.verdict == .pass }
    return report
  }

  /// Fail when any check failed, else unknown when any could not finish, else pass.
  package var verdict: Verdict {
    if items.contains(where: { $0.verdict == .fail }) { return .fail }
    if items.contains(where: { $0.verdict == .unknown }) { return .unknown }
    return .pass
  }

  /// The verdict on a run. One that ended early never passes, or a script would take a fragment for a result.
  package func verdict(isComplete: Bool) -> Verdict { isComplete || verdict == .fail ? verdict : .unknown }
}
