import Foundation

/// Does blocking work on a thread of its own. There are as few threads for tasks as there are processors: a client that reads
/// and writes in a task for as long as a test lasts keeps one of them from all other tests, and two such clients stop everything.
func onThread<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws -> Value {
  try await withCheckedThrowingContinuation { continuation in
    Thread.detachNewThread { continuation.resume(with: Result { try work() }) }
  }
}
