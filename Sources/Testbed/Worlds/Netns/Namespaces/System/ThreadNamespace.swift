import Glibc
import PacketIntrinsics
import RaftBase

/// A network namespace, held open by its own file descriptor. Each thread enters a namespace individually.
struct ThreadNamespace: ~Copyable {
  let descriptor: Int32

  /// The namespace that this thread is in; nil when the system has no descriptor left.
  init?() { self.init(path: "/proc/thread-self/ns/net") }

  /// The namespace that has a name in the file system.
  init?(path: String) {
    descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
  }

  /// Duplicates the descriptor of a namespace.
  init?(copying original: Int32) {
    descriptor = fcntl(original, F_DUPFD_CLOEXEC, 0)
    guard descriptor >= 0 else { return nil }
  }

  deinit { close(descriptor) }

  /// Moves this thread into the namespace; false on failure.
  func enter() -> Bool { network_namespace_enter(descriptor) == 0 }

  /// Whether this process can make a network namespace, come back from it, and give it a name.
  ///
  /// The probe runs on its own thread, because a thread that fails to switch back stays in the new namespace.
  static func canBeMade() -> Bool {
    // Probe for the mount privilege: nothing is mounted here, so only a process without it gets EPERM.
    if mount_detach("/proc/self/ns") != 0, errno == EPERM { return false }
    nonisolated(unsafe) var hasComeBack = false
    let trial = try? SystemThread {
      guard let home = ThreadNamespace(), network_namespace_make() == 0 else { return }
      hasComeBack = home.enter()
    }
    trial?.join()
    return hasComeBack
  }
}
