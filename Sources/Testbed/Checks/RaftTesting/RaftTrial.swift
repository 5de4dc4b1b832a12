import Foundation
import Raft

/// A deterministic simulation test of your state machine.
///
/// ```swift
/// @Test func counter() async throws {
///   try await RaftTrial(Counter(), commands: { random in [UInt8(random.next(below: 10))] }).run(seeds: 1...10_000)
/// }
/// ```
///
/// Each seed generates commands. First the state machine applies them in isolation: copies must stay identical, and a
/// copy restored from a snapshot must behave like the original. Then it runs in a simulated group, on the library's own
/// server, with crashes during writes, slow disks and network partitions. The client history must be linearizable, and
/// every member must end with the same state.
///
/// A seed produces the same commands and faults every time, with every compiler.
public struct RaftTrial<Machine: StateMachine>: Sendable {
  /// The number of worker threads. It does not affect the result.
  public var threads = ProcessInfo.processInfo.activeProcessorCount
  /// Whether to run simulated groups, too. Without them a trial is much faster, and still finds most defects of the
  /// state machine itself.
  public var runsGroups = true

  let direct: DirectTrial<Machine>
  var group: GroupTrial<Machine>

  /// Creates a trial from a state machine and generators of its commands and queries.
  ///
  /// - Parameters:
  ///   - machine: The state machine as it is before any command. The expression is evaluated for each copy.
  ///   - model: What the answers should be; the state machine itself when there is no model.
  ///   - commands: Draws a command. Whatever is random in it must come from the source that is passed in.
  ///   - queries: Draws a query; nil when there are none. Footprints are checked only against these.
  public init(
    _ machine: @autoclosure @escaping @Sendable () -> Machine, model: (any SequentialModel)? = nil,
    commands: @escaping @Sendable (inout RandomSource) -> [UInt8],
    queries: (@Sendable (inout RandomSource) -> [UInt8])? = nil
  ) {
    let source = CommandSource(commands: commands, queries: queries)
    direct = DirectTrial(check: MachineCheck(make: machine, model: model), commands: source)
    group = GroupTrial(make: machine, model: model, commands: source)
  }

  /// Runs the seeds and returns coverage statistics.
  ///
  /// Throws a ``TrialFailure`` for the lowest failing seed, and `CancellationError` if the task is cancelled.
  @discardableResult
  public func run(seeds: ClosedRange<UInt64>) async throws -> TrialSummary {
    let run = TrialRun(trial: self, seeds: seeds)
    return try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { continuation in
        // A dedicated thread, because the run would block a thread of the cooperative pool for its whole duration.
        let thread = Thread { continuation.resume(with: Result { try run.execute() }) }
        thread.stackSize = 8 << 20
        thread.start()
      }
    } onCancel: {
      run.cancel()
    }
  }
}

/// Lets functions of the standard library draw from the source: `Int.random(in: 1...6, using: &random)`. Their numbers may differ
/// between versions of Swift, those of ``Raft/RandomSource/next(below:)`` do not.
extension RandomSource: RandomNumberGenerator {}
