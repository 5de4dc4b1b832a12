import Glibc
import RaftSystem

/// A connected pair of close-on-exec sockets.
struct SocketPair {
  /// The buffer size in bytes, kept small because buffered frames can no longer be overtaken.
  private static let room: Int32 = 64 << 10

  let first: CInt
  let second: CInt

  init() throws(SystemError) {
    var ends: [CInt] = [-1, -1]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      throw SystemError("cannot create a socket pair")
    }
    (first, second) = (ends[0], ends[1])
    var room = SocketPair.room
    for end in ends { setsockopt(end, SOL_SOCKET, SO_SNDBUF, &room, socklen_t(MemoryLayout<Int32>.size)) }
  }
}
