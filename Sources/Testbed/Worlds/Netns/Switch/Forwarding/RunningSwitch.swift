import RaftBase
import Synchronization

/// A switch that runs on its own threads, in the network namespace of the thread that created it.
///
/// The hosts' veth pairs end there in interfaces named `n<host>`. Packets are forwarded from the command `go` until the
/// switch is deinitialized; packets in flight at that point are lost.
package final class RunningSwitch: Sendable {
  private let mailbox: SwitchMailbox
  private let threads: [SystemThread]
  private let idlePrevention: IdlePrevention
  /// Only one thread at a time sends control commands.
  private let turn = Mutex<Void>(())

  /// The state that the threads share, guarded by the lock.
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
    // The standby thread is optional: without it the switch is only less accurate.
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

  /// Applies control commands between packets, and returns their reports in order.
  package func follow(_ orders: [SwitchCommand]) -> [SwitchReport] { turn.withLock { _ in mailbox.give(orders) } }
}
