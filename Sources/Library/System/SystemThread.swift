import Glibc

/// A joinable operating system thread, for blocking work.
///
/// For a thread that is never joined, use Foundation's `Thread.detachNewThread`.
package struct SystemThread: Sendable {
  private let thread: pthread_t

  /// Starts a thread in the caller's network namespace; without `stackBytes` it has the default stack size.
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

  /// Joins the thread; call it once.
  package func join() { pthread_join(thread, nil) }

  /// Boxes the thread's closure so that it can be passed as a pointer.
  private final class Work: Sendable {
    let body: @Sendable () -> Void
    init(_ body: @escaping @Sendable () -> Void) { self.body = body }
  }
}
