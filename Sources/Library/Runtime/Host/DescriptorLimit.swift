import Glibc

/// The process's file descriptor limit.
enum DescriptorLimit {
  /// The descriptors reserved for the log, snapshots, listening sockets and outgoing connections.
  private static let reserve = 64

  /// The maximum number of incoming connections: the limit, raised as far as possible, less the reserve.
  static let connections: Int = {
    var limit = rlimit()
    guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else { return 256 }
    if limit.rlim_cur < limit.rlim_max {
      var raised = limit
      raised.rlim_cur = limit.rlim_max
      if setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &raised) == 0 { limit = raised }
    }
    return max(1, Int(min(limit.rlim_cur, 50_000)) - reserve)
  }()
}
