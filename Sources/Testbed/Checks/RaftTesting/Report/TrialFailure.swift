/// A defect that a trial found, with its seed and a minimised reproduction.
public struct TrialFailure: Error, Hashable, Sendable, CustomStringConvertible {
  /// What is wrong.
  public var defect: Defect
  /// The type of the state machine, of the files or of the transport.
  public var machine: String
  /// The seed that reproduces the failure.
  public var seed: UInt64
  /// The shortest plan found that shows the defect, with one step or fault per line.
  public var plan: [String]
  /// A description of what minimisation removed from the seed's original plan.
  public var reduction: String
  /// The expected result.
  public var expected: String
  /// The actual result.
  public var found: String
  /// A more precise description than ``defect``, whose cases are released API.
  var headline: String?

  /// The kinds of defect in a state machine, log storage or transport.
  public enum Defect: String, Hashable, Sendable, CaseIterable {
    /// Copies that applied the same commands differ, and hash order is not the cause. Look for a clock, a random number
    /// or a file.
    case notDeterministic = "not deterministic"
    /// Copies that applied the same commands differ with the iteration order of a `Dictionary` or a `Set`.
    case dependsOnHashOrder = "depends on the order of a Dictionary or a Set"
    /// Applying a command to the original changes a copy, which may be in use for a snapshot.
    case sharesState = "copies share state"
    /// Applying commands as a batch has a different effect than applying them one by one.
    case dependsOnBatches = "depends on how commands are batched"
    /// The state restored from a snapshot differs from the original.
    case losesStateInSnapshot = "state restored from its snapshot answers differently"
    /// The state machine cannot restore its own snapshot.
    case refusesSnapshot = "does not read its own snapshot"
    /// The results differ from the model's.
    case contradictsModel = "answers differ from the model"
    /// Members of a group applied the same commands and hold different states.
    case replicasDiffer = "replicas differ"
    /// A command was acknowledged and has no effect.
    case losesCommand = "an acknowledged command is lost"
    /// The client history is not linearizable, or would not be under read leases because a footprint omits a key.
    case notLinearizable = "what clients saw is not linearizable"
    /// The group violated one of its own invariants. The state machine is not necessarily the cause.
    case groupFails = "the group fails"
    /// The storage does not return what was written to it.
    case readsWrong = "what was written is not what is read"
    /// A log on the storage fails without a power loss.
    case failsLog = "a log on them fails"
    /// After a power loss, the log is missing durable data or contains data that was never written.
    case losesWrites = "a log on them does not survive a loss of power"
    /// Bytes of a stream do not arrive.
    case losesBytes = "bytes are lost on the way"
    /// Bytes of a stream arrive more than once.
    case repeatsBytes = "bytes arrive again"
    /// Bytes of a stream arrive out of order.
    case reordersBytes = "bytes arrive in another order"
    /// The bytes received differ from those sent, for example because they belong to another stream.
    case altersBytes = "bytes arrive as others"
    /// A stream has no backpressure: it accepts writes without limit while its peer does not read.
    case buffersWithoutBound = "a writer does not have to wait for a slow reader"
    /// A reader is not notified that the peer closed the stream.
    case hidesEnd = "the end of a stream is not noticed"
    /// A call keeps running after its own end of the stream was closed.
    case outlivesClose = "a call goes on after close()"
    /// Connecting to an address without a listener neither fails nor returns a stream that ends.
    case findsNobody = "connecting to nobody does not fail"
    /// A call that should have succeeded fails or hangs.
    case failsStream = "a stream fails that nobody closed"
  }

  /// A report of the defect, the plan, the expected and actual results, and how to reproduce it.
  public var description: String {
    var lines = ["\(machine): \(headline ?? defect.rawValue)", "seed \(seed), \(reduction):"]
    lines += plan.map { "  " + $0 }
    lines += ["expected \(expected)", "found    \(found)", "once more: run(seeds: \(seed)...\(seed))"]
    return lines.joined(separator: "\n")
  }
}
