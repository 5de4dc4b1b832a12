import PacketIntrinsics
import Raft
import RaftBase

/// A thread on another CPU that takes over when the forwarding thread wakes late.
///
/// Even a real-time thread waits for long kernel work on its CPU, and for a hypervisor that descheduled that CPU.
enum StandbyThread {
  /// The polling interval bounds how long a stall goes unnoticed; `idleInterval` applies while no packet is in flight.
  private static let interval = TimeSpan.microseconds(200)
  private static let idleInterval = TimeSpan.milliseconds(2)

  /// Runs the standby loop on this thread until the mailbox closes, and decides whether to keep the CPUs from idling.
  /// Returns immediately if the thread cannot get real-time priority and CPU affinity.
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
