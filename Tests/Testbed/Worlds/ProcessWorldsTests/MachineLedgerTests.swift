import Foundation
import Raft
import RaftBase
import Testing

@testable import RaftExperiment
@testable import RaftProcessWorlds

/// The driver's account of a provider's machines, against lists that lag, repeat and omit.
@Suite struct MachineLedgerTests {
  private static let order = Slot.Order(role: .observer, site: "a", type: "m5.large")
  /// A cent per second.
  private static let price = HourlyRate.microUSD(36_000_000)

  private func ledger(_ change: (inout ProviderPlan) -> Void = { _ in }) -> MachineLedger {
    var limits = ProviderPlan()
    change(&limits)
    return MachineLedger(run: "r", limits: limits, deadline: at(1_000))
  }

  private func at(_ seconds: Int64) -> Instant { .zero + .seconds(seconds) }

  private func listing(_ id: String, _ token: String, _ state: MachineListing.State, run: String = "r")
    -> MachineListing
  {
    MachineListing(id: id, run: run, token: token, state: state)
  }

  private func launch(in ledger: inout MachineLedger, _ outcome: MachineLedger.Machine.Launch = .accepted) -> String {
    let token = ledger.add(Self.order, ceiling: Self.price, quote: .microUSD(1), at: .zero)
    ledger.recordLaunch(outcome, of: token)
    return token
  }

  @Test func aMachineThatIsReleasedBeforeItIsListedIsTerminatedWhenItAppears() {
    var ledger = ledger()
    let token = launch(in: &ledger)
    ledger.release(token, because: .user)
    #expect(ledger.reconcile(with: [], at: at(1)).unwanted.isEmpty && ledger.unaccounted.count == 1)
    let appeared = ledger.reconcile(with: [listing("m", token, .running)], at: at(2))
    #expect(appeared.unwanted == ["m"] && appeared.changes.isEmpty && ledger.unaccounted.count == 1)
    _ = ledger.reconcile(with: [], isComplete: false, at: at(3))
    #expect(ledger.unaccounted.count == 1)
    _ = ledger.reconcile(with: [], at: at(4))
    #expect(ledger.unaccounted.isEmpty)
  }

  @Test func aWantedMachineThatAListOmitsIsNotLost() {
    var ledger = ledger()
    let token = launch(in: &ledger)
    let running = listing("m", token, .running)
    #expect(ledger.reconcile(with: [running], at: at(1)).changes.map(\.change) == [.running(running)])
    #expect(ledger.reconcile(with: [], at: at(2)).changes.isEmpty)
    #expect(ledger.reconcile(with: [running], at: at(3)).changes.isEmpty)
    let ended = ledger.reconcile(with: [listing("m", token, .terminated)], at: at(4))
    #expect(ended.changes.map(\.change) == [.gone(reason: "its provider terminated it")] && ledger.unaccounted.isEmpty)
  }

  @Test func duplicatesAndLaunchesWithLostRepliesAreTerminated() {
    var ledger = ledger()
    let (twice, lost) = (launch(in: &ledger), launch(in: &ledger, .unknown))
    let listed = [
      listing("first", twice, .running), listing("second", twice, .pending), listing("lost", lost, .pending),
    ]
    #expect(ledger.reconcile(with: listed, at: at(1)).unwanted == ["second", "lost"])
    #expect(ledger.reconcile(with: listed.reversed(), at: at(2)).unwanted == ["lost", "second"])
  }

  @Test func releasedMachinesAreTerminatedWhileTheListFails() {
    var ledger = ledger()
    let (listed, unlisted, wanted) = (launch(in: &ledger), launch(in: &ledger), launch(in: &ledger))
    ledger.recordLaunch(.accepted, of: unlisted, id: "new")
    _ = ledger.reconcile(with: [listing("old", listed, .running), listing("kept", wanted, .running)], at: at(1))
    for token in [listed, unlisted] { ledger.release(token, because: .user) }
    #expect(ledger.reconcile(with: [], isComplete: false, at: at(2)).unwanted == ["old", "new"])
  }

  @Test func aFailedLaunchThatIsNeverListedFreesItsPlaceUnlessItAppears() {
    var ledger = ledger { $0.maximumMachines = 1 }
    let token = launch(in: &ledger, .unknown)
    func isFull(after listed: [MachineListing], isComplete: Bool = true, at seconds: Int64) -> Bool {
      _ = ledger.reconcile(with: listed, isComplete: isComplete, at: at(seconds))
      return ledger.excess(withMachineAt: Self.price, at: at(seconds)) != nil
    }
    #expect(isFull(after: [], at: 300) && isFull(after: [], isComplete: false, at: 301))
    #expect(!isFull(after: [], at: 302))
    #expect(isFull(after: [listing("m", token, .pending)], at: 400))
  }

  @Test func onlyOverdueMachinesOfOtherRunsAreTerminated() {
    var ledger = ledger()
    var listed = ["overdue", "in time", "no deadline"].map { listing($0, "t", .running, run: "other") }
    (listed[0].deadline, listed[1].deadline) = (.distantPast, .distantFuture)
    #expect(ledger.reconcile(with: listed, at: at(1)).unwanted == ["overdue"])
  }

  @Test func theSpendingLimitCountsEachMachineUntilItIsListedAsTerminated() {
    var ledger = ledger { $0.maximumSpending = .usd(25) }
    let tokens = [launch(in: &ledger), launch(in: &ledger, .unknown), launch(in: &ledger, .rejected)]
    #expect(ledger.worstCost == .usd(20) && ledger.excess(withMachineAt: Self.price, at: at(10)) != nil)
    ledger.release(tokens[0], because: .user)
    #expect(ledger.worstCost == .usd(20))
    _ = ledger.reconcile(with: [listing("m", tokens[0], .terminated)], at: at(10))
    // Its ten seconds cost a minute.
    #expect(
      ledger.worstCost == Money(microUSD: 10_600_000) && ledger.excess(withMachineAt: Self.price, at: at(10)) == nil)
  }

  @Test func theNumberOfMachinesAndTheBootTimeAreLimited() {
    var ledger = ledger { ($0.maximumMachines, $0.bootTimeout) = (1, .seconds(30)) }
    let token = launch(in: &ledger)
    #expect(ledger.excess(withMachineAt: .free, at: at(1))?.contains("max_machines") == true)
    #expect(ledger.expireBoots(at: at(30)).isEmpty && ledger.expireBoots(at: at(31)) == [token])
    #expect(ledger.reconcile(with: [listing("m", token, .running)], at: at(32)).unwanted == ["m"])
  }

  @Test func theTableKeepsAProvidersTextAsText() {
    var ledger = ledger()
    var listed = listing("=1,2", launch(in: &ledger), .running)
    listed.price = Self.price
    _ = ledger.reconcile(with: [listed], at: at(5))
    (listed.state, listed.price) = (.terminated, nil)
    _ = ledger.reconcile(with: [listed], at: at(100))
    #expect(
      ledger.table(since: at(10)).split(separator: "\n").last
        == "\"'=1,2\",,,observer,a,,m5.large,on-demand,-10.000,-5.000,90.000,provider,36.000000000,1.000000000")
  }
}
