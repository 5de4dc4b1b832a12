import Glibc
import PacketIntrinsics
import RaftBase

/// Sends frames to the hosts' interfaces, in batches of one system call each.
struct PacketSender: ~Copyable {
  /// The maximum number of frames per batch.
  static let most = 64

  private let socket: Int32
  private let packets = UnsafeMutablePointer<outgoing_packet>.allocate(capacity: most)
  private let pieces = UnsafeMutablePointer<iovec>.allocate(capacity: most)
  private let targets = UnsafeMutablePointer<sockaddr_ll>.allocate(capacity: most)
  /// How many frames wait for ``send()``.
  private(set) var count = 0
  /// Frames that the kernel did not accept.
  private(set) var unsent: UInt64 = 0

  /// Opens a socket that only sends.
  static func open() throws(SwitchError) -> PacketSender {
    let socket = Glibc.socket(AF_PACKET, Int32(SOCK_RAW.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    if socket >= 0 { return PacketSender(socket) }
    if errno == EPERM || errno == EACCES { throw .noPrivilege }
    throw .noResource("a packet socket cannot be made: \(SystemError.reason())")
  }

  private init(_ socket: Int32) {
    self.socket = socket
    // Frames that a host has not consumed yet count against the send buffer. SO_SNDBUFFORCE needs a privilege;
    // SO_SNDBUF is capped.
    var bytes: Int32 = 8 << 20
    let size = socklen_t(MemoryLayout<Int32>.size)
    if setsockopt(socket, SOL_SOCKET, SO_SNDBUFFORCE, &bytes, size) != 0 {
      setsockopt(socket, SOL_SOCKET, SO_SNDBUF, &bytes, size)
    }
    for place in 0..<Self.most {
      var target = sockaddr_ll()
      target.sll_family = UInt16(AF_PACKET)
      target.sll_halen = 6
      (targets + place).initialize(to: target)
      (pieces + place).initialize(to: iovec())
      var packet = outgoing_packet()
      packet.header.msg_name = UnsafeMutableRawPointer(targets + place)
      packet.header.msg_namelen = socklen_t(MemoryLayout<sockaddr_ll>.size)
      packet.header.msg_iov = pieces + place
      packet.header.msg_iovlen = 1
      (packets + place).initialize(to: packet)
    }
  }

  deinit {
    close(socket)
    packets.deallocate()
    pieces.deallocate()
    targets.deallocate()
  }

  /// Adds a frame for an interface; it must stay as it is until ``send()``.
  @inline(__always)
  mutating func add(_ frame: UnsafeMutableRawPointer, bytes: Int, interface: Int32) {
    pieces[count].iov_base = frame
    pieces[count].iov_len = bytes
    targets[count].sll_ifindex = interface
    count += 1
  }

  /// Sends all frames that were added.
  mutating func send() {
    var first = 0
    while first < count {
      let sent = packets_send(socket, packets + first, UInt32(count - first))
      if sent > 0 {
        first += Int(sent)
      } else if errno != EINTR {
        // The first frame failed: its interface is gone, or memory ran out. The others may still succeed.
        unsent &+= 1
        first += 1
      }
    }
    count = 0
  }
}
