import PacketIntrinsics
import Raft
import RaftBase

/// A second thread, on another processor, that does the work of the first one when that is not woken in time.
///
/// A thread of the real-time class, too, has to wait for a kernel that is at something long on its processor, and for
/// the host of a virtual machine that stopped this one processor.
enum StandbyThread {
  /// How long the first thread may be held up before it is noticed, and how often an idle switch is looked after.
  private static let interval = TimeSpan.microseconds(200)
  private static let idleInterval = TimeSpan.milliseconds(2)

  /// Stands by in this thread until the mailbox is closed, or not at all where that would help nobody; says whether the
  /// processors must be kept from idling.
  static func run(_ work: UnsafeMutablePointer<Forwarder>, _ lock: ForwardingLock, _ idlePrevention: IdlePrevention) {
    guard RealTimeScheduling.makeRealTime() == .realTime, thread_keeps_to(1) == 0 else { return }
    let mailbox = work.pointee.mailbox
    var decision = IdlePreventionDecision(at: MonotonicClock.now)
    var span = interval
    while !mailbox.isClosed {
      let due = MonotonicClock.now + span
      wait_for_either(-1, -1, span.nanoseconds)
      let now = MonotonicClock.now
      decision.woke(late: now - due, at: now)
      idlePrevention.watch(decision.isWatching)
      guard lock.beginIfFree() else { continue }
      Forwarder.forward(work)
      span = work.pointee.isCarrying ? interval : idleInterval
      lock.end()
    }
  }
}
