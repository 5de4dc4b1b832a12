import Foundation
import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftTraces

/// Every machine that a run has asked its provider for, from the request until the provider's list shows its end. Sans-I/O.
///
/// The list is the only truth, but it may lag: a machine that a complete list omits has ended only if it is no longer wanted
/// and was listed before, or if its launch failed long ago.
struct MachineLedger {
  struct Machine {
    enum Launch: Equatable { case inFlight, accepted, rejected, unknown }

    let token: String
    let order: Slot.Order
    /// The most that it can cost.
    let ceiling: HourlyRate
    /// The list's price, or else the description's; nil if it is free.
    var price: HourlyRate?
    let requested: Instant
    var launch = Launch.inFlight
    /// From the reply to its launch.
    var id: String?
    var listing: MachineListing?
    var address: String?
    var running: Instant?
    var ended: Instant?
    /// Why the run no longer wants it; nil while it does.
    var end: End?

    var mayExist: Bool { launch != .rejected && ended == nil }
  }

  enum End: String {
    case user, provider, rejection
    /// It did not boot in time.
    case failure
    case endOfRun = "end-of-run"
  }

  /// What a list has changed about a machine that the run wants.
  enum Change: Equatable {
    case running(MachineListing)
    case noticed(Date)
    case gone(reason: String)
  }

  /// The shortest time for which clouds bill.
  private static let minimumCharge = TimeSpan.seconds(60)
  /// How long after its request a machine may first be listed. One that appears even later counts again.
  private static let longestLag = TimeSpan.seconds(300)

  let run: String
  let limits: ProviderPlan
  /// When the machines shut themselves down, by the driver's clock.
  let deadline: Instant
  private(set) var machines: [Machine] = []

  init(run: String, limits: ProviderPlan, deadline: Instant) {
    (self.run, self.limits, self.deadline) = (run, limits, deadline)
  }

  private func index(of token: String) -> Int? { machines.lastIndex { $0.token == token } }

  static func cost(at rate: HourlyRate, for span: TimeSpan) -> Money {
    Money(nanoUSD: Int64((Double(rate.nanoUSDPerHour) * max(span, minimumCharge).seconds / 3_600).rounded(.up)))
  }

  /// The cost if every machine that may exist runs until the deadline.
  var worstCost: Money {
    machines.filter { $0.launch != .rejected }.reduce(.zero) {
      $0 + Self.cost(at: $1.ceiling, for: ($1.ended ?? deadline) - $1.requested)
    }
  }

  /// Why one more machine would exceed the spending limit or the number of machines; nil if it would not.
  func excess(withMachineAt ceiling: HourlyRate, at now: Instant) -> String? {
    if machines.count(where: \.mayExist) >= limits.maximumMachines {
      return "it would exceed hosts.provider.max_machines (\(limits.maximumMachines))"
    }
    guard let limit = limits.maximumSpending, worstCost + Self.cost(at: ceiling, for: deadline - now) > limit else {
      return nil
    }
    return "it could exceed hosts.provider.max_usd (\(limit.usd))"
  }

  /// Returns the new machine's token.
  mutating func add(_ order: Slot.Order, ceiling: HourlyRate, quote: HourlyRate?, at now: Instant) -> String {
    let token = "\(run)-\(machines.count)"
    machines.append(Machine(token: token, order: order, ceiling: ceiling, price: quote, requested: now))
    return token
  }

  mutating func recordLaunch(_ launch: Machine.Launch, of token: String, id: String? = nil) {
    guard let index = index(of: token) else { return }
    (machines[index].launch, machines[index].id) = (launch, id)
    if launch != .accepted { release(token, because: launch == .rejected ? .rejection : .failure) }
  }

  /// The first reason counts.
  mutating func release(_ token: String, because end: End) {
    if let index = index(of: token) { machines[index].end = machines[index].end ?? end }
  }

  /// Gives up the machines that are not running by their boot timeout, and returns their tokens.
  mutating func expireBoots(at now: Instant) -> [String] {
    let late = machines.filter { $0.end == nil && $0.running == nil && now - $0.requested > limits.bootTimeout }
    for machine in late { release(machine.token, because: .failure) }
    return late.map(\.token)
  }

  /// Returns the changes, and the IDs of the machines to terminate. Those include the overdue machines of other runs.
  mutating func reconcile(with listings: [MachineListing], isComplete: Bool = true, at now: Instant)
    -> (changes: [(token: String, change: Change)], unwanted: [String])
  {
    var changes: [(token: String, change: Change)] = []
    let own = Dictionary(grouping: listings.filter { $0.run == run }, by: \.token)
    for index in machines.indices {
      let (before, listed) = (machines[index], own[machines[index].token] ?? [])
      guard let listing = listed.first(where: { $0.id == before.listing?.id ?? $0.id }) else {
        let isDue = before.listing != nil || before.launch == .unknown && now - before.requested > Self.longestLag
        if isComplete, isDue, before.end != nil { machines[index].ended = before.ended ?? now }
        continue
      }
      machines[index].listing = listing
      machines[index].price = listing.price ?? before.price
      machines[index].ended = listing.state == .terminated ? before.ended ?? now : nil
      guard before.end == nil else { continue }
      if listing.state == .terminated {
        machines[index].end = .provider
        changes.append((before.token, .gone(reason: listing.reason ?? "its provider terminated it")))
      } else if listing.state == .running, before.running == nil {
        (machines[index].running, machines[index].address) = (now, listing.address)
        changes.append((before.token, .running(listing)))
      }
      if let time = listing.terminatesAt, before.listing?.terminatesAt == nil {
        changes.append((before.token, .noticed(time)))
      }
    }
    // A provider that is not idempotent may have launched two machines for one token.
    let wanted = Set(machines.filter { $0.end == nil }.compactMap(\.listing?.id))
    let unwanted = listings.filter { $0.run == run ? $0.state != .terminated && !wanted.contains($0.id) : $0.isOverdue }
    // A cloud that cannot list its machines may still be able to terminate them.
    let omitted = isComplete ? [] : machines.filter { $0.mayExist && $0.end != nil && own[$0.token] == nil }
    return (changes, unwanted.map(\.id) + omitted.compactMap { $0.listing?.id ?? $0.id })
  }

  /// The machines that the list has yet to show as terminated. A launch of unknown outcome may never be listed.
  var unaccounted: [Machine] { machines.filter { $0.mayExist && ($0.launch != .unknown || $0.listing != nil) } }

  /// Whether any machine is booting or being terminated.
  var isChanging: Bool { unaccounted.contains { $0.running == nil || $0.end != nil } }

  /// The price of each machine over its life, without refunds.
  var cost: Money { machines.reduce(.zero) { $0 + (cost(of: $1) ?? .zero) } }

  private func cost(of machine: Machine) -> Money? {
    guard machine.listing != nil else { return nil }
    return machine.price.map { Self.cost(at: $0, for: (machine.ended ?? deadline) - machine.requested) }
  }

  /// The text of `machines.csv`. `origin` is time zero of the run.
  func table(since origin: Instant) -> String {
    func time(_ instant: Instant?) -> String { instant.map { String(format: "%.3f", ($0 - origin).seconds) } ?? "" }
    func text(_ text: String?) -> String { CSVField.quoted(text ?? "") }
    let rows = machines.map { machine in
      let (order, price) = (machine.order, machine.price)
      let names = [
        machine.listing?.id, machine.address, order.instance.map { "\($0.slot)" }, order.role.rawValue, order.site,
        order.zone,
        order.type.rawValue, order.purchase.rawValue,
      ]
      let money = [price.map { Money(nanoUSD: $0.nanoUSDPerHour) }, cost(of: machine)].map { $0?.description ?? "" }
      return names.map(text) + [machine.requested, machine.running, machine.ended].map(time) + [
        text(machine.end?.rawValue)
      ] + money
    }
    return
      "machine,address,instance,role,site,zone,type,market,requested_s,running_s,end_s,ended_by,price_per_hour_usd,cost_usd\n"
      + rows.map { $0.joined(separator: ",") + "\n" }.joined()
  }
}
