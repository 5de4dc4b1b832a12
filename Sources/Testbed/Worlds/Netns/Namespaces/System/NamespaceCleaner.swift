import RaftBase

/// A shell that removes a network's namespaces, and the processes in them, when this process exits, even after a crash.
///
/// It waits for EOF on its standard input, whose other end only this process holds. It has its own process group, so
/// Ctrl-C does not reach it. If the shell is killed too, the next sweep removes the leftovers.
struct NamespaceCleaner {
  private let shell: PipedProcess

  /// Starts a cleaner for the namespaces whose names begin with `prefix` and a `-`; nil if the shell cannot be started.
  init?(prefix: String) {
    let script = """
      read line; cd "$1" && for name in "$2"-*; do
        kill -KILL $(ip netns pids "$name"); umount -l "$name"; rm -f "$name"
      done
      """
    let command = ["/bin/sh", "-c", script, "eraft-cleaner", NamespaceDirectory.path, prefix]
    guard let shell = try? PipedProcess(command, errors: .file("/dev/null"), usualSignals: nil) else { return nil }
    self.shell = shell
  }

  /// Closes the shell's input and waits for it to exit, once it has nothing left to remove.
  func dismiss() { shell.finish(within: nil) }
}
