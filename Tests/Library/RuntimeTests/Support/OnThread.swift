import Foundation

/// Runs blocking work on its own thread. The cooperative pool has one thread per CPU core, so a client that blocks in a
/// task for a whole test takes a thread from all other tests, and two such clients stall everything.
func onThread<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws -> Value {
  try await withCheckedThrowingContinuation { continuation in
    Thread.detachNewThread { continuation.resume(with: Result { try work() }) }
  }
}
