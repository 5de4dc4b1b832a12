import RaftExperiment
import RaftExperimentEngine
import RaftKeyValueNode
import RaftRuntime
import RaftWire
import Synchronization

/// Sends admin operations to nodes asynchronously; the run polls for the replies.
final class AdministrationQueue: Sendable {
  /// The outcome of an operation.
  typealias Answer = Result<AdminResponse, AdministrationError>

  private let answers = Mutex<[(order: Int, answer: Answer)]>([])

  /// Sends an admin request; its reply is tagged with the number.
  func send(_ order: AdminOperation, to address: NetworkAddress, by administrator: Administrator, number: Int) {
    Task.detached { [self] in
      let answer: Answer
      do throws(AdministrationError) {
        answer = .success(try await administrator.ask(order, of: address))
      } catch {
        answer = .failure(error)
      }
      answers.withLock { $0.append((number, answer)) }
    }
  }

  /// Removes and returns the replies that have arrived.
  func drain() -> [(order: Int, answer: Answer)] {
    answers.withLock { answers in
      defer { answers.removeAll() }
      return answers
    }
  }
}
