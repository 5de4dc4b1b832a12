extension NamespaceNetwork {
  /// The command line under which an ordinary user's program can make namespaces, in place of `command` alone.
  ///
  /// It runs in a user namespace as whose root it counts, with an empty network and an empty `/run` of its own. There is
  /// no real-time class for it, so that the switch's delays are less exact. Some systems forbid user namespaces: then
  /// `unshare` says so and ends with 1.
  package static func rootless(_ command: [String]) -> [String] {
    let script = "mount -t tmpfs tmpfs /run && PATH=$PATH:/usr/sbin:/sbin ip link set lo up && exec \"$@\""
    return ["unshare", "--user", "--map-root-user", "--net", "--mount", "--", "sh", "-c", script, "sh"] + command
  }
}
