import Glibc

/// A thread of the system, for work that blocks and whose end somebody waits for.
///
/// One that nobody waits for is better started with `Thread.detachNewThread` of Foundation.
package struct SystemThread: Sendable {
  private let thread: pthread_t

  /// Starts a thread, which begins in the network namespace of this one; without `stackBytes` its stack is as large as the
  /// system has it.
  package init(stackBytes: Int? = nil, _ body: @escaping @Sendable () -> Void) throws(SystemError) {
    var attributes = pthread_attr_t()
    pthread_attr_init(&attributes)
    defer { pthread_attr_destroy(&attributes) }
    if let stackBytes { pthread_attr_setstacksize(&attributes, stackBytes) }
    let work = Unmanaged.passRetained(Work(body))
    var thread = pthread_t()
    let code = pthread_create(
      &thread, &attributes,
      { argument in
        Unmanaged<Work>.fromOpaque(argument!).takeRetainedValue().body()
        return nil
      }, work.toOpaque())
    guard code == 0 else {
      work.release()
      throw SystemError("cannot start a thread", code)
    }
    self.thread = thread
  }

  /// Waits for the thread's end; to be called once.
  package func join() { pthread_join(thread, nil) }

  /// What a thread does, behind a pointer.
  private final class Work: Sendable {
    let body: @Sendable () -> Void
    init(_ body: @escaping @Sendable () -> Void) { self.body = body }
  }
}
