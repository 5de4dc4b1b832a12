import Raft
import RaftTesting
import Testing

@Suite struct FootprintTests {
  /// A command moves a coin between two accounts, and a query adds two balances. The first byte of each says how many of the
  /// two accounts its footprint has.
  private struct Bank: StateMachine {
    var balances = [UInt8](repeating: 100, count: 8)

    mutating func apply(_ command: [UInt8]) -> [UInt8] {
      balances[Int(command[1])] &-= 1
      balances[Int(command[2])] &+= 1
      return []
    }
    func answer(_ query: [UInt8]) -> [UInt8] { [balances[Int(query[1])] &+ balances[Int(query[2])]] }
    func snapshot() -> [[UInt8]] { [balances] }
    mutating func restore(_ part: [UInt8]) { balances = part }

    static func footprint(of access: StateAccess<[UInt8], [UInt8]>) -> [[UInt8]]? {
      switch access {
      case .command(let bytes), .query(let bytes): bytes.dropFirst().prefix(Int(bytes[0])).map { [$0] }
      }
    }
  }

  private func trial(commandKeys: UInt8, queryKeys: UInt8) -> RaftTrial<Bank> {
    var trial = RaftTrial(
      Bank(), commands: { [commandKeys, UInt8($0.next(below: 8)), UInt8($0.next(below: 8))] },
      queries: { [queryKeys, UInt8($0.next(below: 8)), UInt8($0.next(below: 8))] })
    trial.runsGroups = false
    return trial
  }

  @Test func completeFootprintsPass() async throws {
    #expect(try await trial(commandKeys: 2, queryKeys: 2).run(seeds: 1...200).seeds == 200)
  }

  @Test(arguments: [(1, 2), (2, 1), (0, 2)] as [(UInt8, UInt8)])
  func anOmittedKeyIsShownInTwoSteps(commandKeys: UInt8, queryKeys: UInt8) async throws {
    let failure = try await #require(throws: TrialFailure.self) {
      try await trial(commandKeys: commandKeys, queryKeys: queryKeys).run(seeds: 1...20)
    }
    #expect(
      failure.defect == .notLinearizable && failure.plan.count == 2 && "\(failure)".contains("a footprint omits a key"))
  }
}
