import RaftBase

/// A shell that removes a network's namespaces when this process is gone, however it went.
///
/// It waits for the end of a connection whose other end this process alone holds. In a process group of its own it is not
/// reached by the Ctrl-C that ends this process. Where even the shell is killed, the next sweep removes the rest.
struct NamespaceCleaner {
  private let shell: PipedProcess

  /// Starts to watch over the namespaces whose names begin with `prefix` and a `-`; nil when no shell can be started.
  init?(prefix: String) {
    let script = "read line; cd \"$1\" && for name in \"$2\"-*; do umount -l \"$name\"; rm -f \"$name\"; done"
    let command = ["/bin/sh", "-c", script, "eraft-cleaner", NamespaceDirectory.path, prefix]
    guard let shell = try? PipedProcess(command, errors: .file("/dev/null"), usualSignals: nil) else { return nil }
    self.shell = shell
  }

  /// Lets the shell go: nothing is left for it to do.
  func dismiss() { shell.finish(within: nil) }
}
