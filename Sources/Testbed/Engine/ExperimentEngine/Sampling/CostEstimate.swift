import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftTraces

extension Deployment {
  /// The variance of a sampled run's cost, in square dollars; nil if the run is not sampled or not billed.
  func costVariance() throws -> Double? {
    guard run.spec.costs != nil, let groups = run.world.recording.transfer?.groups else { return nil }
    let transfer = try groups.map {
      Double(try run.spec.transferCost(bytes: $0.bytes, crossZoneBytes: $0.crossZoneBytes).nanoUSD) / 1e9
    }
    // Elections and catch-ups, which vary by about an election timeout, decide when instances are requested and released.
    let hours = run.spec.group.raft.electionTimeout.upperBound.seconds / 3_600
    let instances = fleet.added.map { Double(bill.billedPrice(of: $0).nanoUSDPerHour) / 1e9 * hours }
    return (instances + uncertainRefunds + [creditError]).reduce(
      RandomGroups(clock: run.traces.clock).variance(of: transfer)
    ) {
      $0 + $1 * $1
    }
  }

  /// The standard error of the surplus CPU credits, in dollars. CPU time is known to about 10 %, and each second of it moves the surplus.
  private var creditError: Double {
    let recorder = run.traces.recorder
    let periods = recorder.rows.cost.filter { $0.kind == .credits }.flatMap { recorder.cpuHistory[$0.item] }
    return 0.05 * CPUCredits.price.usdPerHour * periods.reduce(0) { $0 + $1.cpuTime.seconds } / 3_600
  }

  /// A member that is replaced just before its revocation is released, and loses its refund. Where that race was close,
  /// a full run may have the opposite outcome, so each such refund adds a standard deviation of half its amount, in
  /// dollars.
  private var uncertainRefunds: [Double] {
    let margin = run.spec.group.raft.electionTimeout.upperBound
    let readyTimes = fleet.added.filter(\.isMember).compactMap(\.lifeCycle.readyAt)
    return fleet.markets.lives.compactMap { life -> Double? in
      guard fleet[life.instance].isMember, let end = fleet[life.instance].lifeCycle.terminatesAt,
        life.ended >= end - margin,
        life.endedBy == .user || readyTimes.contains(where: (end - margin...end + margin).contains)
      else { return nil }
      return Double(bill.refund(ifRevoked: life).nanoUSD) / 1e9 / 2
    }
  }
}
