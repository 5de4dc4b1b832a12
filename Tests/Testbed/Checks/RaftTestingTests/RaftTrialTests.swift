import Raft
import RaftFuzzing
import Testing

@testable import RaftTesting

@Suite("Trials of state machines")
struct RaftTrialTests {
  private func trial(_ mistake: WordCounts.Mistake, model: WordList? = nil) -> RaftTrial<WordCounts> {
    RaftTrial(
      WordCounts(mistake: mistake), model: model, commands: { random in [UInt8(random.next(below: 6))] },
      queries: { _ in [] })
  }

  @Test("A correct state machine passes, alone and in groups that lose members and take snapshots")
  func sound() async throws {
    let summary = try await trial(.none, model: WordList()).run(seeds: 1...60)
    #expect(summary.seeds == 60)
    #expect(summary.answers > 1_000 && summary.elections > 60 && summary.crashes > 10)
    #expect(summary.snapshotsInstalled > 0)
  }

  @Test(
    "Each mistake is reported as its defect",
    arguments: [
      (WordCounts.Mistake.readsClock, TrialFailure.Defect.notDeterministic),
      (.readsSlowClock, .notDeterministic),
      (.drawsNumber, .notDeterministic),
      (.answersInHashOrder, .dependsOnHashOrder),
      (.answersAnyWord, .dependsOnHashOrder),
      (.savesInHashOrder, .dependsOnHashOrder),
      (.forgetsTotal, .losesStateInSnapshot),
      (.cannotRestore, .refusesSnapshot),
      (.needsOwnBatches, .dependsOnBatches),
    ])
  func mistakes(_ mistake: WordCounts.Mistake, _ defect: TrialFailure.Defect) async throws {
    var trial = trial(mistake)
    trial.runsGroups = false
    let failure = try #require(await failureThrown(by: trial, seeds: 1...200))
    #expect(failure.defect == defect, "\(failure)")
  }

  @Test("A clock that advances during a restore is reported as nondeterminism, not as lost snapshot state")
  func clockMovesOn() throws {
    let clock = SharedCount.Box()
    let check = MachineCheck(make: { ClockReader(clock: clock) }, model: nil)
    let found = try #require(check.difference(in: [.command([1]), .command([2])], cuts: [1]))
    #expect(found.defect == .notDeterministic)
    #expect((found.expected, found.found) == ("[00]", "[01]"))
  }

  @Test("Copies that share one object are detected")
  func sharedState() async throws {
    let trial = RaftTrial(SharedCount(), commands: { _ in [1] })
    #expect(try #require(await failureThrown(by: trial, seeds: 1...10)).defect == .sharesState)
  }

  @Test("A result that differs from the model is shown with the fewest steps that lead to it")
  func model() async throws {
    let failure = try #require(await failureThrown(by: trial(.countsTwice, model: WordList()), seeds: 1...200))
    #expect(failure.defect == .contradictsModel)
    // Four words, and one that is counted twice.
    #expect(failure.plan.count == 5, "\(failure)")
    #expect(failure.plan.allSatisfy { $0.hasPrefix("command [0") })
    let again = await failureThrown(by: trial(.countsTwice, model: WordList()), seeds: failure.seed...failure.seed)
    #expect(again == failure)
  }

  @Test("A failure gives the defect, the seed, the steps to reproduce it, and the expected value")
  func text() async throws {
    let failure = try #require(await failureThrown(by: trial(.forgetsTotal), seeds: 1...10))
    let lines = failure.description.split(separator: "\n")
    #expect(lines.first == "WordCounts: state restored from its snapshot answers differently")
    #expect(lines.contains("  a copy is restored from a snapshot"))
    #expect(lines.contains { $0.hasPrefix("expected ") } && lines.contains { $0.hasPrefix("found ") })
    #expect(lines.last == "once more: run(seeds: \(failure.seed)...\(failure.seed))")
  }

  @Test("The lowest failing seed is thrown, whatever the number of threads", arguments: [1, 4])
  func lowest(threads: Int) async throws {
    var trial = trial(.countsTwice, model: WordList())
    trial.threads = threads
    let failure = try #require(await failureThrown(by: trial, seeds: 1...500))
    trial.runsGroups = false
    if failure.seed > 1 { try await trial.run(seeds: 1...(failure.seed - 1)) }
  }

  @Test("A trial ends when its task is cancelled")
  func cancelled() async throws {
    let trial = trial(.none)
    let task = Task { try await trial.run(seeds: 1...(.max)) }
    task.cancel()
    await #expect(throws: CancellationError.self) { try await task.value }
  }
}

func failureThrown<Machine>(by trial: RaftTrial<Machine>, seeds: ClosedRange<UInt64>) async -> TrialFailure? {
  do {
    try await trial.run(seeds: seeds)
    return nil
  } catch {
    return error as? TrialFailure
  }
}

#if Mutants
  @Suite("Groups that violate their guarantees")
  struct GroupTrialTests {
    @Test(
      "A group's violation is reported as the defect that clients see",
      arguments: [
        ("duplicate-executed", TrialFailure.Defect.notLinearizable), ("reads-without-index", .notLinearizable),
        ("answers-overwritten", .losesCommand), ("acknowledged-before-durable", .groupFails),
      ])
    func promises(_ variant: String, _ defect: TrialFailure.Defect) async throws {
      var trial = RaftTrial(
        WordCounts(), commands: { random in [UInt8(random.next(below: 6))] }, queries: { _ in [] })
      trial.group.variant = FuzzMutant.named(variant)
      // A lost command may show first as a history that is not linearizable.
      var found: [TrialFailure.Defect] = []
      for seed in 1...100 as ClosedRange<UInt64> where found.last != defect {
        if let failure = await failureThrown(by: trial, seeds: seed...seed) { found.append(failure.defect) }
      }
      #expect(found.last == defect && found.dropLast().allSatisfy { $0 == .notLinearizable }, "\(found)")
    }
  }
#endif
