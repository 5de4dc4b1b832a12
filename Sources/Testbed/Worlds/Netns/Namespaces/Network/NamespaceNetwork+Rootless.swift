extension NamespaceNetwork {
  /// Wraps `command` so that an unprivileged user can run it and create namespaces.
  ///
  /// The command runs as root in a user namespace, with its own empty network namespace and empty `/run`. It cannot use
  /// real-time scheduling, so the switch's delays are less accurate. On systems that forbid user namespaces, `unshare`
  /// prints an error and exits with status 1.
  package static func rootless(_ command: [String]) -> [String] {
    let script = "mount -t tmpfs tmpfs /run && PATH=$PATH:/usr/sbin:/sbin ip link set lo up && exec \"$@\""
    return ["unshare", "--user", "--map-root-user", "--net", "--mount", "--", "sh", "-c", script, "sh"] + command
  }
}
