import Glibc
import PacketIntrinsics
import RaftBase
import Synchronization

/// Passes control commands to the switch's thread, and its reports back.
///
/// It is lock-free: the contents belong to the switch while ``isOccupied`` is true, and to the sender otherwise. So a
/// descheduled ordinary thread cannot block the real-time thread (priority inversion).
final class SwitchMailbox: @unchecked Sendable {
  private let occupied = Atomic<Bool>(false)
  private let closed = Atomic<Bool>(false)
  private var orders: ArraySlice<SwitchCommand> = []
  private var reports: [SwitchReport] = []
  /// Becomes readable when commands are pending.
  let bell: Int32
  private let replyBell: Int32

  init() throws(SwitchError) {
    bell = bell_make(0)
    replyBell = bell_make(1)
    guard bell >= 0, replyBell >= 0 else {
      if bell >= 0 { Glibc.close(bell) }
      throw .noResource("no event descriptor can be made: \(SystemError.reason())")
    }
  }

  deinit {
    Glibc.close(bell)
    Glibc.close(replyBell)
  }

  /// Sends commands and waits for the switch's reports; call from one thread at a time.
  func give(_ orders: [SwitchCommand]) -> [SwitchReport] {
    guard !orders.isEmpty else { return [] }
    self.orders = orders[...]
    reports = []
    occupied.store(true, ordering: .releasing)
    Self.ring(bell)
    Self.hear(replyBell)
    return reports
  }

  /// Tells the switch's thread to exit.
  func close() {
    closed.store(true, ordering: .releasing)
    Self.ring(bell)
  }

  /// Whether the switch's thread must exit.
  @inline(__always)
  var isClosed: Bool { closed.load(ordering: .relaxed) }

  /// Whether commands are pending.
  @inline(__always)
  var isOccupied: Bool { occupied.load(ordering: .acquiring) }

  /// Applies the next command. Call it on the switch's thread, while ``isOccupied`` is true.
  func followNext(_ follow: (SwitchCommand, inout [SwitchReport]) -> Void) {
    if let order = orders.popFirst() { follow(order, &reports) }
    guard orders.isEmpty else { return }
    Self.hear(bell)
    occupied.store(false, ordering: .releasing)
    Self.ring(replyBell)
  }

  private static func ring(_ bell: Int32) {
    var one: UInt64 = 1
    while write(bell, &one, 8) < 0, errno == EINTR {}
  }

  private static func hear(_ bell: Int32) {
    var count: UInt64 = 0
    while read(bell, &count, 8) < 0, errno == EINTR {}
  }
}
