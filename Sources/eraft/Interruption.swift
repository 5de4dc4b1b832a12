import Dispatch
import Foundation

/// Tracks whether Ctrl-C or a termination signal has arrived; a second one ends the process immediately.
final class Interruption: @unchecked Sendable {
  // The sources are only created and cancelled; threads share only the flag, which has a lock.
  private let sources: [any DispatchSourceSignal]
  private let flag = Flag()

  private final class Flag: @unchecked Sendable {
    private let lock = NSLock()
    private var value = false

    func raise() -> Bool {
      lock.lock()
      defer { lock.unlock() }
      let before = value
      value = true
      return before
    }

    var isRaised: Bool {
      lock.lock()
      defer { lock.unlock() }
      return value
    }
  }

  /// Whether the run was asked to stop.
  var wasAsked: Bool { flag.isRaised }

  init() {
    let flag = flag
    sources = [SIGINT, SIGTERM].map { number in
      signal(number, SIG_IGN)
      let source = DispatchSource.makeSignalSource(signal: number, queue: .global())
      source.setEventHandler {
        if flag.raise() { _exit(130) }
      }
      source.resume()
      return source
    }
  }

  deinit {
    for source in sources { source.cancel() }
    signal(SIGINT, SIG_DFL)
    signal(SIGTERM, SIG_DFL)
  }
}
