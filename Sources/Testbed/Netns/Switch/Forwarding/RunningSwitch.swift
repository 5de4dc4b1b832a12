import RaftBase
import Synchronization

/// A switch that works in threads of its own, in the network namespace of the thread that made it.
///
/// Hosts' cables end there in interfaces named `n<host>`. Packets are forwarded from the order `go` on, until the switch is
/// let go of; what is on its way then is lost.
package final class RunningSwitch: Sendable {
  private let mailbox: SwitchMailbox
  private let threads: [SystemThread]
  private let idlePrevention: IdlePrevention
  /// Only one thread at a time sends control commands.
  private let turn = Mutex<Void>(())

  /// What the threads share; the lock says whose turn it is.
  private final class Work: @unchecked Sendable {
    let forwarder: UnsafeMutablePointer<Forwarder>
    let lock = ForwardingLock()
    let idlePrevention = IdlePrevention()

    init(_ forwarder: consuming Forwarder) {
      self.forwarder = .allocate(capacity: 1)
      self.forwarder.initialize(to: forwarder)
    }

    deinit {
      forwarder.deinitialize(count: 1)
      forwarder.deallocate()
    }
  }

  /// Starts a switch; `seed` decides which packets links lose and how they jitter.
  package init(seed: UInt64) throws(SwitchError) {
    mailbox = try SwitchMailbox()
    let work = Work(try Forwarder.open(seed: seed, mailbox: mailbox))
    idlePrevention = work.idlePrevention
    let thread: SystemThread
    do throws(SystemError) {
      thread = try SystemThread { Forwarder.run(work.forwarder, work.lock) }
    } catch {
      idlePrevention.dismiss()
      throw .noResource("\(error)")
    }
    // Without the second one the switch is only less exact.
    let standby = try? SystemThread { StandbyThread.run(work.forwarder, work.lock, work.idlePrevention) }
    threads = [thread] + (standby.map { [$0] } ?? [])
  }

  deinit {
    idlePrevention.dismiss()
    mailbox.close()
    for thread in threads { thread.join() }
  }

  /// Raises the priority of this thread, which sends the control commands, if permitted: otherwise a partition would
  /// start late on a busy machine. The forwarding threads still have a higher priority.
  package func preferThisThread() { _ = RealTimeScheduling.makePunctual(priority: 1) }

  /// Follows orders between packets and returns what there is to report on them, in their order.
  package func follow(_ orders: [SwitchCommand]) -> [SwitchReport] { turn.withLock { _ in mailbox.give(orders) } }
}
