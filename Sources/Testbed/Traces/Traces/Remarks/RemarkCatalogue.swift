// The catalogue of remarks, which also generates their reference page. A released code keeps its name and its fields.
extension Remark.Kind {
  /// By heading in the reference.
  static let catalogue: KeyValuePairs<String, [Self]> = [
    "The run as a whole": [
      .incomplete, .adapterFailed, .dataLost, .nothingMeasured, .allFailed, .operationTypeFailed, .manyFailed,
      .readsFoundNothing, .unclassified,
    ],
    "Availability and faults": [
      .siteOutage, .toleranceReduced, .quorumLost, .witnessLogFull, .voterBehind, .notRecovered, .faultMissed,
      .changeUnfinished,
    ],
    "New nodes": [
      .fleetLate, .fleetMissing, .fleetReplacedLate, .nodeCutShort, .nodeNeverServed, .startedOnDemand, .noMachine,
      .launchFailed,
    ],
    "Policies and bills": [
      .policyFailed, .policyWithoutEffect, .actionsSkipped, .policyNotAsked, .policyWokenLate, .policyNotWoken,
      .policyRecordIncomplete, .defaultLimitReached, .siteAwaited, .budgetDismissals, .budgetExceeded, .pricesEstimated,
    ],
    "The model, sampling and weights": [
      .settingLimited, .stateExceedsMemory, .sparseJitter, .sessionsExhausted, .sparseTail, .sparseSiteTail,
      .sampledThreshold, .sampledStaleness,
    ],
    "Real processes": [
      .hostStalled, .hostContended, .adapterBehind, .retriesLimited, .harnessBlocked, .harnessLate, .linkUpdateMissed,
      .congestionUnavailable, .egressUnshaped, .switchNotRealTime, .packetsLost, .machineLost, .clientsLost,
      .providerNotice,
      .clockJumped, .roundTrips, .clockOffsets, .unknownOutcomesOmitted,
    ],
    "Imported and edited runs": [
      .importCaveat, .percentilesOfWindows, .operationsEdited,
    ],
  ]

  // MARK: The run as a whole

  package static let incomplete = Self(
    "incomplete", .error,
    "the run ended early, after {ran_s} of {planned_s} s, and the operations then in flight count as timed out",
    advice: "Its verdict cannot be `pass`. Run it again; use its traces only to see what happened up to that point.")
  package static let adapterFailed = Self(
    "adapter-failed", .error,
    "{reason}",
    advice: """
      The adapter exited or broke its protocol, which halted the run. Read its standard error, which `--keep-files` \
      keeps.
      """)
  package static let dataLost = Self(
    "data-lost", .error,
    "data lost: the members of {group} that kept their disks cannot serve every acknowledged write",
    advice: """
      Only witnesses or voters that lagged are left, or none. Spread the full voters over pools, or buy some on \
      demand.
      """)
  package static let nothingMeasured = Self(
    "nothing-measured", .error,
    "no operation was scheduled after the warm-up: there is nothing to measure",
    advice: "Shorten `warmup`, or add load after it.")
  package static let allFailed = Self(
    "all-failed", .error,
    "none of the {count} operations succeeded",
    advice: "Look for the cause in `outages.csv`, or run `eraft explain`.")
  package static let operationTypeFailed = Self(
    "operation-type-failed", .error,
    "none of the {count} {operation} operations succeeded",
    advice: "The percentiles say nothing about this type. Look for the cause in `outages.csv`.")
  package static let manyFailed = Self(
    "many-failed", .warning,
    "{count} of {offered} operations did not succeed",
    advice: "At least a tenth failed, and the percentiles omit them. Compare the share within the SLO.")
  package static let readsFoundNothing = Self(
    "reads-found-nothing", .warning,
    "none of the {count} reads found a value: the keys had never been written",
    advice: "The replies were smaller than real ones. Read keys that exist.")
  package static let unclassified = Self(
    "unclassified", .warning,
    "{text}",
    advice: "The run is older than format 6, whose remarks have only a text.")

  // MARK: Availability and faults

  package static let siteOutage = Self(
    "site-outage", .warning,
    "the clients at {site} were cut off for {duration_s} s while the group served others: see site_outages.csv",
    advice: "`unavailable` counts only the time in which no site was served. Report the site's own time too.")
  package static let toleranceReduced = Self(
    "tolerance-reduced", .warning,
    """
    {voters} of {groups} did not count as voters for the last {duration_s} s: {tolerance} more may fail, instead of \
    {full_tolerance}
    """,
    singular: """
      {voters} of {groups} did not count as a voter for the last {duration_s} s: {tolerance} more may fail, instead of \
      {full_tolerance}
      """,
    advice: """
      They were down, unreachable or behind when the load ended, which cost half of the tolerance or more. Restart \
      or `replace` them, or use a policy that does; see `tolerance.csv`.
      """)
  package static let quorumLost = Self(
    "quorum-lost", .warning,
    "{groups} had no quorum for the last {duration_s} s: the voters {voters} were down or had no leader",
    advice: "The group could not commit when the load ended. See `tolerance.csv` for how it came to that.")
  package static let witnessLogFull = Self(
    "witness-log-full", .warning,
    "from {at_s} s on, writes were rejected while a witness's log was full and only one full voter kept up",
    advice: "Replace the missing voter sooner, raise `group.witness_log`, or choose `group.witness_overflow`.")
  package static let voterBehind = Self(
    "voter-behind", .warning,
    "{node} never caught up: it had applied {applied} of {committed} entries at the end",
    advice: "Check its link and its disk in `traffic.csv`, or run for longer.")
  package static let notRecovered = Self(
    "not-recovered", .warning,
    "not recovered {after_s} s after the last fault: {symptoms}",
    advice:
      "The end of the run is worse than the time before the first fault. Run for longer to see whether that lasts.")
  package static let faultMissed = Self(
    "fault-missed", .warning,
    "{count} faults were not injected (see faults.csv), first {fault} at {at_s} s ({reason})",
    singular: "a fault was not injected: {fault} at {at_s} s ({reason})",
    advice: "The run is not the experiment that the spec describes. Change the fault's target or time.")
  package static let changeUnfinished = Self(
    "change-unfinished", .warning,
    "a membership change was unfinished, and last rejected with: {reason}",
    advice: "Run for longer, or remove the cause.")

  // MARK: New nodes

  package static let fleetLate = Self(
    "fleet-late", .warning,
    "nodes of the initial fleet became ready up to {late_s} s after the warm-up",
    advice: "The metrics include time without the fleet, as with `start: cold`. See `instances.csv`.")
  package static let fleetMissing = Self(
    "fleet-missing", .warning,
    "{count} of {size} instances of the initial fleet never served: {cause}",
    advice: "The metrics are those of a smaller fleet. See `instances.csv`.")
  package static let fleetReplacedLate = Self(
    "fleet-replaced-late", .warning,
    "with nodes that were hired later, the fleet reached its initial size {late_s} s after the warm-up",
    advice: "The metrics include time with a smaller fleet. A longer warm-up helps only if the policy hires during it.")
  package static let nodeCutShort = Self(
    "node-cut-short", .warning,
    "{nodes} never served: the run ended at most {age_s} s after they started",
    singular: "{nodes} never served: the run ended {age_s} s after it started",
    advice: "They are billed, but their benefit is missing. Unless a fault hit them, run for longer.")
  package static let nodeNeverServed = Self(
    "node-never-served", .warning,
    "{nodes} never served: their instances were {ending} at most {age_s} s after they started",
    singular: "{nodes} never served: its instance was {ending} {age_s} s after it started",
    advice: """
      They are billed, but did no work. Revoked ones get this remark if they are over a quarter of the new nodes. \
      Compare their lifetime with the time to ready in `instances.csv`.
      """)
  package static let startedOnDemand = Self(
    "started-on-demand", .warning,
    "{nodes} started on demand: there was no spot capacity at 0 s",
    advice:
      "They cost more than the spec suggests, and cannot be revoked. Add zones, or start the trace at another offset.")
  package static let noMachine = Self(
    "no-machine", .warning,
    "a new node was rejected: no machine at {site} has room",
    advice: "Add a host to the site.")
  package static let launchFailed = Self(
    "launch-failed", .warning,
    "{count} launches of real machines failed at {site}, the first because {reason}",
    singular: "a launch of a real machine failed at {site}, because {reason}",
    advice: "The policy saw a rejection for each, which the spec did not plan.")

  // MARK: Policies and bills

  package static let policyFailed = Self(
    "policy-failed", .error,
    "the policy failed {count} times, first at the end of epoch {epoch}: {reason}",
    singular: "the policy failed at the end of epoch {epoch}: {reason}",
    advice: "The run fails, since it does not evaluate that policy. See `actions.csv` and `policy.log`.")
  package static let policyWithoutEffect = Self(
    "policy-without-effect", .warning,
    "all of the policy's actions were skipped, the first as {reason}; see actions.csv",
    advice: """
      The metrics are those of a run without a policy. Look the reason up in [the policy \
      protocol](policy-protocol.md).
      """)
  package static let actionsSkipped = Self(
    "actions-skipped", .warning,
    "{count} of {proposed} {action} actions were skipped, the first as {reason}; see actions.csv",
    advice: "More than half of one type had no effect. Look the reason up in [the policy protocol](policy-protocol.md)."
  )
  package static let policyNotAsked = Self(
    "policy-not-asked", .warning,
    "the run ended before the first decision of policy.command",
    advice: "Shorten `policy.epoch`, or run for longer.")
  package static let policyWokenLate = Self(
    "policy-woken-late", .warning,
    "the policy was not woken for {events} before its first reply; set policy.wake: all",
    advice: "It learnt of these events only at the end of the epoch.")
  package static let policyNotWoken = Self(
    "policy-not-woken", .warning,
    "the policy was not woken for {events} although it asks to be: see policy.wake",
    advice: "Add the events to `policy.wake`, unless you are measuring their worth.")
  package static let policyRecordIncomplete = Self(
    "policy-record-incomplete", .warning,
    "{reason}",
    advice: """
      The policy's observations, replies or standard error were not written in full, so the run cannot be replayed. \
      The metrics are unaffected.
      """)
  package static let defaultLimitReached = Self(
    "default-limit-reached", .warning,
    "the fleet reached {key}: {limit}, its default: set it higher if the policy may want more",
    advice: "The limit may have decided the fleet's size, in place of the policy.")
  package static let siteAwaited = Self(
    "site-awaited", .warning,
    "the policy keeps voters at their sites, so it waited for {site} to recover",
    advice: "No built-in policy moves a voter to another site. Write one to measure that.")
  package static let budgetDismissals = Self(
    "budget-dismissals", .warning,
    "the budget ended {count} of the instances, the first at {at_s} s: see membership.csv",
    advice: "The fleet was smaller than its spec or policy wanted. Raise `budget`, unless that is the experiment.")
  package static let budgetExceeded = Self(
    "budget-exceeded", .warning,
    "{period} cost {cost_usd} USD, more than the budget of {budget_usd} USD",
    advice:
      "Only instances can be dismissed, and traffic cost more than they saved or than was projected. See `cost.csv`.")
  package static let pricesEstimated = Self(
    "prices-estimated", .warning,
    "instance prices in {sites} are estimates: see prices.csv",
    advice: "Set `costs.on_demand` and `spot.price` before you quote the cost.")

  // MARK: The model, sampling and weights

  package static let settingLimited = Self(
    "setting-limited", .warning,
    "{key}: {reason}",
    advice: "The world, or the adapter, ignores this setting wholly or in part. Remove it, or choose another world.")
  package static let stateExceedsMemory = Self(
    "state-exceeds-memory", .error,
    "the state grew to {state_mib} MiB, more than the {memory_mib} MiB of memory of {node}",
    advice: "The run fails, since that machine could not have held the state. Choose a larger type.")
  package static let sparseJitter = Self(
    "sparse-jitter", .warning,
    "{key}: {reason}",
    advice: "Run longer, pool several seeds, or set a shorter [`links.jitter_hold`](../results/model.md#jitter).")
  package static let sessionsExhausted = Self(
    "sessions-exhausted", .warning,
    """
    a site reached the most clients.sessions, {limit}, and queued further operations: raise it and set a resolution, \
    or spread the load over more sites
    """,
    advice: "The load generator added latency of its own.")
  package static let sparseTail = Self(
    "sparse-tail", .warning,
    """
    resolution: the {operation} p99 is from only {samples} simulated operations, and can be far off: run longer, or \
    with resolution: none
    """,
    advice: "The weighted counts hide how few samples there are.")
  package static let sparseSiteTail = Self(
    "sparse-site-tail", .warning,
    """
    resolution: the {operation} p99 of {sites} is from as few as {samples} simulated operations, and can be far off: \
    run longer, or with resolution: none
    """,
    advice: "The p99 over all sites has enough samples.")
  package static let sampledThreshold = Self(
    "sampled-threshold", .warning,
    """
    sampling: the policy was within noise of a threshold in {count} of its decisions, first at {at_s} s, so a full run \
    may have another fleet: compare several seeds
    """,
    advice: "The intervals assume the same decisions.")
  package static let sampledStaleness = Self(
    "sampled-staleness", .warning,
    """
    sampling: replicas do not age in skipped time, so a full run's bounded reads may fail up to group.bounded_age \
    earlier or later: check with sampling: none
    """,
    advice: "It matters for the length of read outages after a fault.")

  // MARK: Real processes

  package static let hostStalled = Self(
    "host-stalled", .warning,
    """
    the host inflated latencies: {process} stalled for {percent} % of the run, at most {longest_ms} ms at a time \
    ({cores} cores, load average {load})
    """,
    advice: "Run it again on an idle machine.")
  package static let hostContended = Self(
    "host-contended", .warning,
    """
    the host inflated latencies: {process} waited for a CPU core for {percent} % of the run ({cores} cores, load \
    average {load})
    """,
    advice: "Lower the load, or use more cores.")
  package static let adapterBehind = Self(
    "adapter-behind", .warning,
    """
    the host inflated latencies: the adapter of {process} was over {threshold} behind for {percent} % of the run \
    ({cores} cores, load average {load})
    """,
    advice: "Lower the load, or use more cores.")
  package static let retriesLimited = Self(
    "retries-limited", .warning,
    """
    the limit on retries inflated latencies, and can cause failures: {process} held back retries for {percent} % of \
    the run; lower the load
    """,
    advice: "Do not quote the failures or the tail latency of this run.")
  package static let harnessBlocked = Self(
    "harness-blocked", .warning,
    """
    the harness fell behind: {process} was blocked for {blocked_ms} ms on its reports to the driver, so latencies are \
    too high and throughput is too low
    """,
    advice: "Record less, or lower the load.")
  package static let harnessLate = Self(
    "harness-late", .warning,
    """
    the harness fell behind: the driver read reports up to {late_ms} ms late, so faults and policy decisions may have \
    been late too
    """,
    advice: "Record less, or lower the load.")
  package static let linkUpdateMissed = Self(
    "link-update-missed", .error,
    "a network fault was not injected or not healed at {node} at {at_s} s ({reason})",
    advice: "The links differed from `faults.csv`. Run it again.")
  package static let congestionUnavailable = Self(
    "congestion-unavailable", .warning,
    """
    links.congestion: this kernel does not allow cubic in network namespaces \
    (net.ipv4.tcp_allowed_congestion_control), so the run uses reno
    """,
    advice: "Allow cubic on the host, or set `links.congestion: reno` in the runs that you compare.")
  package static let egressUnshaped = Self(
    "egress-unshaped", .warning,
    "resources.egress: nodes limited their own output, without acks and retransmissions: {reason}",
    advice: "The kernel could not limit the NICs, so their throughput is slightly too high.")
  package static let switchNotRealTime = Self(
    "switch-not-real-time", .warning,
    "the switch had no real-time class: packets may have been late by milliseconds",
    advice: "Run as root, or verify the links with `record.pcap`.")
  package static let packetsLost = Self(
    "packets-lost", .warning,
    "{count} of {received} packets were lost that no link was to lose",
    advice: "The switch could not keep up. Lower the load.")
  package static let machineLost = Self(
    "machine-lost", .warning,
    "the machine {machine} was lost after {at_s} s, with {guests}: {reason}",
    advice: "Its nodes count as revoked.")
  package static let clientsLost = Self(
    "clients-lost", .warning,
    "the clients at {site} were lost after {at_s} s, so all later results omit that site",
    advice: "Their last writes are unknown, so the history cannot be checked. Keep clients on reliable machines.")
  package static let providerNotice = Self(
    "provider-notice", .warning,
    "{node} was told after {at_s} s that its machine goes in {left_s} s",
    advice: "A real provider revoked it, which the spec did not plan.")
  package static let clockJumped = Self(
    "clock-jumped", .warning,
    "the clock of {machine} jumped or drifted by more than {ppm} ppm, so its times are inexact",
    advice: "Do not let NTP step the clock during a run.")
  package static let roundTrips = Self(
    "round-trips", .info,
    "measured round trips, in ms ({file}): {round_trips}",
    advice: "Use the file as `links.matrix` to simulate these links.")
  package static let clockOffsets = Self(
    "clock-offsets", .info,
    "clocks ahead of the driver's, in ms: {offsets}",
    advice: "The traces are corrected for these offsets.")
  package static let unknownOutcomesOmitted = Self(
    "unknown-outcomes-omitted", .warning,
    """
    the percentiles of {operation} omit {count} of {offered} operations, whose outcome is unknown: compare the share \
    within the SLO
    """,
    advice: "An adapter's clients do not retry a write that may have taken effect.")

  // MARK: Imported and edited runs

  package static let importCaveat = Self(
    "import-caveat", .warning,
    "{reason}",
    advice: "The table of operations leaves something open. The text says what was assumed.")
  package static let percentilesOfWindows = Self(
    "percentiles-of-windows", .warning,
    "percentiles are of the operations that ended in this time, from the windows' histograms",
    advice:
      "Python took a part of a run that has no full `latency.csv`. Choose boundaries that no slow operation crosses.")
  package static let operationsEdited = Self(
    "operations-edited", .warning,
    "its operations were edited after the run",
    advice: "The metrics follow from the edited table.")
}
