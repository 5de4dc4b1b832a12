import Dispatch
import Raft
import RaftBase
import RaftKeyValue
import RaftWorkload

/// The traces of a run: a recorder whose rows go to the files of a run directory.
///
/// After an I/O error, such as a full disk, every later call throws that error again; what was written stays.
package final class RunTraces {
  /// How many bytes of commands are worth waking another thread for.
  package static let bytesAtOnce = 256 << 10

  /// The recorder, for everything but operations; its rows reach the files with the next operation or ``flush()``.
  package var recorder: Recorder
  /// The run directory.
  package let directory: RunDirectory
  /// The clock used in the files; the recorder uses simulated time.
  package let clock: RunClock

  /// Where the large files are written. Other off-thread work belongs there too: more threads would compete for the run's CPU core.
  package let queue = DispatchQueue(label: "traces")

  /// The totals of the rows written so far.
  package private(set) var totals = RunTotals()

  private var recovery = RecoveryWatch()
  private var manifest: Manifest
  private var failure: TraceError?
  private let latency: BackgroundReducer<CSVWriter<LatencyRow>, [LatencyRow], TraceError>?
  private let latencyWindows: CSVWriter<LatencyWindowRow>
  private let elections: CSVWriter<ElectionRow>
  private let availability: CSVWriter<AvailabilityRow>
  private let outages: CSVWriter<OutageRow>
  private let siteOutages: CSVWriter<SiteOutageRow>
  private let tolerance: CSVWriter<ToleranceRow>
  private let membership: CSVWriter<MembershipRow>
  private let traffic: CSVWriter<TrafficRow>
  private let faults: CSVWriter<FaultRow>
  private let revocations: CSVWriter<RevocationRow>
  private let cost: CSVWriter<CostRow>
  private let epochs: CSVWriter<EpochRow>
  private let actions: CSVWriter<ActionRow>
  private let prices: CSVWriter<PriceRow>
  private let instances: CSVWriter<InstanceRow>
  private let stops: CSVWriter<StopRow>?
  private let segments: CSVWriter<SegmentRow>?
  private let switchCommands: CSVWriter<SwitchRow>?
  private let history: BackgroundReducer<HistoryWriter, (PackedCommands, NameTable), TraceError>?

  /// Creates the run directory and its files; when that fails, nothing is left of it.
  ///
  /// `initial` lists the keys that exist when the run begins, which are recorded in its history. `switchCommands` says
  /// whether the run has a switch between network namespaces, whose control commands are recorded. `stops` says
  /// whether instances can stop.
  package init(
    path: String, manifest: Manifest, recorder: Recorder, history: Bool, initial: PreparedKeys? = nil,
    switchCommands: Bool = false, stops: Bool = false
  ) throws(TraceError) {
    var first = manifest
    first.isComplete = false
    first.verdict = nil
    first.duration = .zero
    (first.loadEnd, first.summary, first.remarks) = (nil, nil, [])
    first.files = []
    self.manifest = first
    self.recorder = recorder
    let clock = recorder.clock
    self.clock = clock
    let directory = try RunDirectory(path: path, manifest: first)
    self.directory = directory
    do {
      let hasLatencies = recorder.settings.latencies != .none
      let latencies = hasLatencies ? try CSVWriter<LatencyRow>(path: directory.claim(.latency), clock: clock) : nil
      latency = latencies.map { [queue] writer in
        BackgroundReducer(writer, on: queue) { (writer, rows) throws(TraceError) in
          try writer.write(contentsOf: rows)
        }
      }
      latencyWindows = try CSVWriter(path: directory.claim(.latencyWindows), clock: clock)
      elections = try CSVWriter(path: directory.claim(.elections), clock: clock)
      availability = try CSVWriter(path: directory.claim(.availability), clock: clock)
      outages = try CSVWriter(path: directory.claim(.outages), clock: clock)
      siteOutages = try CSVWriter(path: directory.claim(.siteOutages), clock: clock)
      tolerance = try CSVWriter(path: directory.claim(.tolerance), clock: clock)
      membership = try CSVWriter(path: directory.claim(.membership), clock: clock)
      traffic = try CSVWriter(path: directory.claim(.traffic), clock: clock)
      faults = try CSVWriter(path: directory.claim(.faults), clock: clock)
      revocations = try CSVWriter(path: directory.claim(.revocations), clock: clock)
      cost = try CSVWriter(path: directory.claim(.cost), clock: clock)
      epochs = try CSVWriter(path: directory.claim(.epochs), clock: clock)
      actions = try CSVWriter(path: directory.claim(.actions), clock: clock)
      prices = try CSVWriter(path: directory.claim(.prices), clock: clock)
      instances = try CSVWriter(path: directory.claim(.instances), clock: clock)
      self.stops = stops ? try CSVWriter(path: directory.claim(.stops), clock: clock) : nil
      segments = clock.isSampled ? try CSVWriter(path: directory.claim(.segments)) : nil
      self.switchCommands = switchCommands ? try CSVWriter(path: directory.claim(.switch)) : nil
      let writer = history ? try HistoryWriter(path: directory.claim(.history), initial: initial) : nil
      self.history = writer.map { [queue] writer in
        BackgroundReducer(writer, on: queue) { (writer, item) throws(TraceError) in
          let (commands, names) = item
          for command in commands { try writer.write(command, names: names) }
        }
      }
    } catch {
      directory.abandon()
      throw error
    }
  }

  deinit {
    // Wait for the writer threads, so that none keeps writing after a run is abandoned.
    _ = try? latency?.settled()
    _ = try? history?.settled()
  }

  /// Records an operation that ended; see ``Recorder/record(_:group:)`` for the order.
  package func record(_ operation: OperationRecord, group: Int = 0) throws(TraceError) {
    if let failure { throw failure }
    recorder.record(operation, group: group)
    do throws(TraceError) {
      if recorder.hasManyRows { try drain() }
    } catch {
      failure = error
      throw error
    }
  }

  /// Records a command that ended, in the order in which commands end.
  package func record(_ command: CommandRecord) throws(TraceError) {
    if let failure { throw failure }
    recordReadResult(of: command)
    do throws(TraceError) {
      try history?.settled().write(command, names: recorder.names)
    } catch {
      failure = error
      throw error
    }
  }

  /// Writes completed commands to the history off-thread. A write error is thrown by a later call.
  package func addToHistory(_ commands: PackedCommands) throws(TraceError) {
    if let failure { throw failure }
    do throws(TraceError) {
      try history?.add((commands, recorder.names))
    } catch {
      failure = error
      throw error
    }
  }

  /// Whether ``recordReadResult(of:)`` can still affect the summary.
  package var awaitsValues: Bool { recorder.awaitsValues }

  /// Records whether a command that ended has read a value.
  package func recordReadResult(of command: CommandRecord) {
    if awaitsValues, command.operation.isRead, case .ok(let result) = command.outcome {
      recorder.recordReadResult(result)
    }
  }

  /// Records the TCP congestion control that is in force, for the final manifest.
  package func recordCongestionControl(_ name: String) { manifest.congestion = name }

  package func recordImplementation(_ name: String) { manifest.implementation = name }

  package func recordHost(cores: Int, load: Double) { (manifest.host.cores, manifest.host.load) = (cores, load) }

  /// Flushes everything recorded so far to the OS, so that the files hold complete rows up to now.
  package func flush() throws(TraceError) {
    if let failure { throw failure }
    try drain()
    try latency?.settled().flush()
    try latencyWindows.flush()
    try elections.flush()
    try availability.flush()
    try outages.flush()
    try siteOutages.flush()
    try tolerance.flush()
    try membership.flush()
    try traffic.flush()
    try faults.flush()
    try revocations.flush()
    try cost.flush()
    try epochs.flush()
    try actions.flush()
    try prices.flush()
    try instances.flush()
    try stops?.flush()
    try segments?.flush()
    try switchCommands?.flush()
    try history?.settled().flush()
  }

  /// Ends the run: writes what is left, closes the files, and writes the final manifest.
  ///
  /// An interrupted run is finished in the same way with `complete: false`. Pending operations must already have been
  /// recorded as `unknown`. The verdict and the remarks may depend on the summary, so they are computed from it here,
  /// or set later with ``RunDirectory/replace(manifest:)``.
  package func finish(
    at end: Instant, complete: Bool, verdict: (Summary) -> String?, remarks: (Summary) -> [Remark] = { _ in [] }
  ) throws(TraceError) -> (summary: Summary, manifest: Manifest) {
    if let failure { throw failure }
    let summary = recorder.finish(at: end)
    try drain()
    var files: [FileDigest] = []
    if let latency { files.append(try latency.settled().close()) }
    files.append(try latencyWindows.close())
    files.append(try elections.close())
    files.append(try availability.close())
    files.append(try outages.close())
    files.append(try siteOutages.close())
    files.append(try tolerance.close())
    files.append(try membership.close())
    files.append(try traffic.close())
    files.append(try faults.close())
    files.append(try revocations.close())
    files.append(try cost.close())
    files.append(try epochs.close())
    files.append(try actions.close())
    files.append(try prices.close())
    files.append(try instances.close())
    if let stops { files.append(try stops.close()) }
    if let segments { files.append(try segments.close()) }
    if let switchCommands { files.append(try switchCommands.close()) }
    if let history { files.append(try history.settled().close()) }
    manifest.files = files
    manifest.duration = clock.run(end) - .zero
    manifest.loadEnd = summary.loadEnd - .zero
    manifest.summary = summary
    let fromRows =
      recorder.tolerance.remarks(loadEnd: summary.loadEnd) + recovery.remarks(loadEnd: summary.loadEnd, clock: clock)
    manifest.remarks = (remarks(summary) + fromRows).bySeverity
    manifest.isComplete = complete
    manifest.verdict = verdict(summary)
    try directory.replace(manifest: manifest)
    return (summary, manifest)
  }

  private func drain() throws(TraceError) {
    defer { recorder.rows.removeAll() }
    let warmup = clock.simulated(.zero + recorder.settings.warmup)
    totals.add(recorder.rows, warmup: warmup, loadEnd: recorder.loadEnd)
    recovery.add(recorder.rows)
    if !recorder.rows.latency.isEmpty { try latency?.add(recorder.rows.latency) }
    try latencyWindows.write(contentsOf: recorder.rows.latencyWindows)
    try elections.write(contentsOf: recorder.rows.elections)
    try availability.write(contentsOf: recorder.rows.availability)
    try outages.write(contentsOf: recorder.rows.outages)
    try siteOutages.write(contentsOf: recorder.rows.siteOutages)
    try tolerance.write(contentsOf: recorder.rows.tolerance)
    try membership.write(contentsOf: recorder.rows.membership)
    try traffic.write(contentsOf: recorder.rows.traffic)
    try faults.write(contentsOf: recorder.rows.faults)
    try revocations.write(contentsOf: recorder.rows.revocations)
    try cost.write(contentsOf: recorder.rows.cost)
    try epochs.write(contentsOf: recorder.rows.epochs)
    try actions.write(contentsOf: recorder.rows.actions)
    try prices.write(contentsOf: recorder.rows.prices)
    try instances.write(contentsOf: recorder.rows.instances)
    try stops?.write(contentsOf: recorder.rows.stops)
    try segments?.write(contentsOf: recorder.rows.segments)
    try switchCommands?.write(contentsOf: recorder.rows.switchCommands)
  }
}
