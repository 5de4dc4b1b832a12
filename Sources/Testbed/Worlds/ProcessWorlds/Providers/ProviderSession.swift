import Foundation
import Glibc
import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftExperimentEngine
import RaftNodeHarness
import RaftTraces

/// How a run talks to its user about machines that cost money.
package struct ProviderDialogue: Sendable {
  /// Is given a statement of the worst-case cost, and returns whether to launch.
  package var approve: @Sendable (String) -> Bool
  package var inform: @Sendable (String) -> Void

  package init(approve: @escaping @Sendable (String) -> Bool, inform: @escaping @Sendable (String) -> Void) {
    (self.approve, self.inform) = (approve, inform)
  }
}

/// A run's use of its provider: from the user's approval, through launches within the limits, until no machine is left.
final class ProviderSession {
  /// What the provider has said about a machine that the run wants.
  enum Event {
    case accepted
    case rejected(RejectionReason, detail: String)
    case changed(MachineLedger.Change)
  }

  /// How long the machines may take to be listed as terminated.
  private static let closingTimeout = TimeSpan.seconds(300)
  /// What must be left of the allowance when the run begins.
  private static let timeToFinish = TimeSpan.seconds(5)

  /// The run's spec, with the provider's prices.
  let spec: ExperimentSpec
  /// Time zero of the run on the driver's clock; nil before.
  var origin: Instant?

  private let client: ProviderClient
  private let description: ProviderDescription
  private let journal: MachineJournal
  private let dialogue: ProviderDialogue
  private let deadline: Date
  private var ledger: MachineLedger
  private var events: [(token: String, event: Event)] = []
  /// When the last list was requested; nil while one is in flight.
  private var lastList: Instant? = .zero
  /// The error in the last reply to `list` or `terminate`.
  private var lastError: String?
  private var terminating: Set<String> = []

  var bootTimeout: TimeSpan { ledger.limits.bootTimeout }

  /// Nil if the spec uses no provider. Launches nothing yet.
  init?(_ spec: ExperimentSpec, executable: String, dialogue: ProviderDialogue, unless isInterrupted: () -> Bool) throws
  {
    guard spec.world == .remote, let plan = spec.hosts.provider, let scope = ProviderScope(spec) else { return nil }
    let (run, life) = (ProviderScope.newRunID(), spec.duration + plan.allowance)
    (client, description) = try ProviderClient.start(
      scope, run: run, launches: true, executable: executable, unless: isInterrupted)
    if !description.prices.isEmpty {
      guard let limit = plan.maximumSpending else {
        throw ProviderRejection(
          description:
            "hosts.provider: found no max_usd, expected a spending limit, since \(scope.label) charges for its machines"
        )
      }
      let least = MachineLedger.cost(at: description.lowestCeiling, for: life).usd * Double(spec.initialMachineCount)
      guard least <= limit.usd else {
        throw ProviderRejection(
          description:
            "hosts.provider.max_usd: found \(limit.usd), expected at least \(String(format: "%.4f", least)) for the "
            + "\(spec.initialMachineCount) first machines until their deadline")
      }
      let each = MachineLedger.cost(at: description.highestCeiling, for: life).usd
      let statement =
        "\(scope.label) will launch \(spec.initialMachineCount) machines now, and at most \(plan.maximumMachines) at a time. Each "
        + String(
          format: "shuts itself down within %.1f min, and costs at most %.4f USD by then.\n", life.seconds / 60, each)
        + "Worst case: \(limit.usd) USD (hosts.provider.max_usd), plus data transfer."
      guard dialogue.approve(statement), !isInterrupted() else {
        throw ProviderRejection(
          description: "nothing was launched; to approve the cost without being asked, pass --yes")
      }
    }
    var priced = spec
    // Later entries count, and those of an earlier run's spec are out of date.
    priced.costs?.instancePrices += description.prices.filter { spec.sites.contains($0.site) }
    (self.spec, self.dialogue) = (priced, dialogue)
    journal = try MachineJournal(creating: run, scope, account: description.account)
    deadline = Date(timeIntervalSinceNow: life.seconds)
    ledger = MachineLedger(run: run, limits: plan, deadline: MonotonicClock.now + life)
  }

  // MARK: Requests

  /// Returns the machine's token. Throws if it would exceed a limit, or cannot be journalled.
  func launch(_ order: Slot.Order, keys: MachineKeys) throws -> String {
    let (ceiling, now) = (description.ceiling(of: order), MonotonicClock.now)
    if let excess = ledger.excess(withMachineAt: ceiling, at: now) { throw RunError(excess) }
    let token = ledger.add(order, ceiling: ceiling, quote: description.quote(for: order), at: now)
    do { try journal.record(token: token) } catch {
      ledger.recordLaunch(.rejected, of: token)
      throw error
    }
    let restarts = client.restarts.total
    client.send("launch") { json in
      json.string("token", token)
      order.write(to: &json, region: spec.region(of: order.site))
      json.string("market", order.purchase.rawValue)
      json.integer("deadline", Int(deadline.timeIntervalSince1970))
      keys.write(to: &json)
    } then: { [unowned self] reply throws(AdapterFault) in
      try handleLaunch(reply, of: token, wasRepeated: client.restarts.total != restarts)
    }
    return token
  }

  private func handleLaunch(_ reply: AdapterMessage, of token: String, wasRepeated: Bool) throws(AdapterFault) {
    if let code = try reply.optional("refused", .text) {
      // The process that got the request first may have launched a machine.
      ledger.recordLaunch(wasRepeated ? .unknown : .rejected, of: token)
      let detail = "its provider rejected it (\(try reply.optional("reason", .text) ?? code))"
      events.append((token, .rejected(code == "price" ? .priceAboveBid : .noCapacity, detail: detail)))
    } else if let error = try reply.optional("error", .text) {
      ledger.recordLaunch(.unknown, of: token)
      events.append((token, .rejected(.noCapacity, detail: "its provider failed (\(error))")))
    } else {
      ledger.recordLaunch(.accepted, of: token, id: try reply.optional("machine", .text))
      events.append((token, .accepted))
    }
  }

  /// The machine is terminated after the next list that has it, or that fails.
  func release(_ token: String, because end: MachineLedger.End) { ledger.release(token, because: end) }

  /// Returns what has happened since the last call. Throws if the run cannot go on.
  func poll() throws(RunError) -> [(token: String, event: Event)] {
    try exchangeMessages()
    let now = MonotonicClock.now
    if origin == nil, now + spec.duration + Self.timeToFinish > ledger.deadline {
      throw RunError(
        "hosts.provider.allowance: the machines would shut down before the end of the run; expected a longer time")
    }
    for token in ledger.expireBoots(at: now) {
      let reason = "it did not boot within \(DurationText.format(bootTimeout)) (hosts.provider.boot_timeout)"
      events.append((token, .rejected(.noCapacity, detail: reason + (lastError.map { ": \($0)" } ?? ""))))
    }
    return exchange(&events, with: [])
  }

  private func exchangeMessages() throws(RunError) {
    try client.poll()
    let interval = description.pollInterval * (ledger.isChanging ? 1 : 5)
    guard let last = lastList, MonotonicClock.now - last >= interval else { return }
    let requested = MonotonicClock.now
    lastList = nil
    client.send("list") { _ in
    } then: { [unowned self] reply throws(AdapterFault) in
      lastList = requested
      let list = try MachineList(reply)
      lastError = list.error
      let (changes, unwanted) = ledger.reconcile(
        with: list.machines, isComplete: list.error == nil, at: MonotonicClock.now)
      events += changes.map { ($0.token, .changed($0.change)) }
      for id in unwanted where terminating.insert(id).inserted { terminate(id) }
    }
  }

  /// If the next list still has the machine, this is repeated.
  private func terminate(_ id: String) {
    client.send("terminate") {
      $0.string("machine", id)
    } then: { [unowned self] reply throws(AdapterFault) in
      terminating.remove(id)
      lastError = try reply.optional("error", .text) ?? lastError
    }
  }

  // MARK: Closing

  /// Terminates all machines, and writes their table into the run's directory if it has one. Throws if any may be left.
  func close(writingTo directory: String?) throws(RunError) {
    for machine in ledger.machines { ledger.release(machine.token, because: .endOfRun) }
    let isPaid = !description.prices.isEmpty && !ledger.machines.isEmpty
    func writeTable() {
      guard let directory, let origin = origin ?? ledger.machines.first?.requested else { return }
      let file = URL(fileURLWithPath: "\(directory)/\(RunDirectory.machinesFile)")
      // Terminating the machines matters more, so this must not throw.
      do { try Data(ledger.table(since: origin).utf8).write(to: file, options: .atomic) } catch {
        dialogue.inform("cannot write \(file.path): \(ErrorText.message(error))")
      }
    }
    // The user may not wait.
    writeTable()
    if isPaid {
      dialogue.inform(
        "waiting for the provider to terminate \(ledger.unaccounted.count) machines; if you interrupt this, run eraft machines"
      )
    }
    let timeout = MonotonicClock.now + Self.closingTimeout
    do {
      while !ledger.unaccounted.isEmpty, MonotonicClock.now < timeout {
        try exchangeMessages()
        usleep(5_000)
      }
    } catch {
      lastError = "\(error)"
    }
    let isClean = client.finish()
    writeTable()
    let left = ledger.unaccounted.map { $0.listing?.id ?? "the one with the token \($0.token)" }
    guard isClean, left.isEmpty else {
      let what =
        left.isEmpty
        ? "the provider did not confirm that nothing is left" : "may still be running: \(left.joined(separator: ", "))"
      throw RunError("hosts.provider: \(what)\(lastError.map { " (\($0))" } ?? ""); run eraft machines --reap")
    }
    journal.remove()
    if isPaid {
      dialogue.inform(
        String(
          format: "all machines are terminated; the instances cost about %.4f USD (\(RunDirectory.machinesFile))",
          ledger.cost.usd))
    }
  }
}
