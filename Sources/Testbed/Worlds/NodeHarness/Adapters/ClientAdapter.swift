import Foundation
import Raft
import RaftBase
import RaftKeyValue
import Synchronization

/// The adapter process that carries a load process's requests to another system.
package final class ClientAdapter: Sendable {
  typealias Delivery = @Sendable (ClientReply, _ server: NodeID, _ leader: NodeID?) -> Void

  private static let pingInterval = TimeSpan.milliseconds(50)

  private let input: ReportPipe
  private let requests: Mutex<AdapterRequests>
  private let delivery = Mutex<Delivery?>(nil)
  private let pong = DispatchSemaphore(value: 0)
  private let pinging = NSLock()
  private let hasFailed = Atomic(false)

  /// Returns when the adapter is ready. It stays in this process's group, which the driver kills as a whole.
  package init(_ command: [String], parameters: [JSONValue.Member], timeout: TimeSpan) throws {
    signal(SIGPIPE, SIG_IGN)
    let (down, up) = (try PipeEnds(), try PipeEnds())
    _ = try ChildProcess(command, input: down.read, output: up.write, usualSignals: [SIGPIPE], leadsGroup: false)
    close(down.read)
    close(up.write)
    // The pings bound the backlog: they queue behind it.
    input = ReportPipe(descriptor: down.write, backlogLimit: .max) {}
    requests = Mutex(AdapterRequests(timeout: timeout))
    write(AdapterMessage.line("clients") { $0.value("params", .object(parameters)) })
    let output = up.read
    Thread.detachNewThread { self.read(output) }
    ping()
    Thread.detachNewThread { self.supervise() }
  }

  /// `body` is called on another thread.
  func deliverReplies(to body: @escaping Delivery) { delivery.withLock { $0 = body } }

  func setLeader(_ node: NodeID?) { requests.withLock { $0.leader = node } }

  func send(_ request: ClientRequest, to server: NodeID, at host: String) {
    write(requests.withLock { $0.line(for: request, to: server, at: host, now: MonotonicClock.now) })
  }

  /// Waits for the adapter to reply.
  func ping() {
    pinging.withLock {
      if hasFailed.load(ordering: .relaxed) { return }
      write(AdapterMessage.line("ping", id: 0))
      if pong.wait(timeout: .now() + AdapterFault.patience.seconds) == .timedOut { fail(AdapterFault.silence) }
    }
  }

  private func write(_ line: String) { input.write(Array((line + "\n").utf8)) }

  private func supervise() {
    while true {
      usleep(UInt32(Self.pingInterval.nanoseconds / 1_000))
      let sent = MonotonicClock.now
      ping()
      let now = MonotonicClock.now
      // A ping stands for the interval before it.
      if now - sent > HostDelay.threshold { HostDelay(.adapter, now - sent + Self.pingInterval, end: now).report() }
      do { try requests.withLock { try $0.checkDeadlines(at: now) } } catch { fail(error) }
    }
  }

  private func read(_ descriptor: Int32) {
    let stream = fdopen(descriptor, "r")
    var (buffer, capacity) = (UnsafeMutablePointer<CChar>?.none, 0)
    while getline(&buffer, &capacity, stream) > 0, let buffer {
      do { try handle(AdapterMessage(String(String(cString: buffer).dropLast()))) } catch { fail(error) }
    }
    fail(AdapterFault("exited"))
  }

  private func handle(_ message: AdapterMessage) throws {
    let id = try message.required("id", .count)
    guard id > 0 else { return _ = pong.signal() }
    let ((reply, server), leader) = try requests.withLock { (try $0.reply(to: id, in: message), $0.leader) }
    delivery.withLock { $0 }?(reply, server, leader)
  }

  /// The clients keep running until the driver stops them, so that the history has their writes in flight.
  private func fail(_ fault: any Error) {
    if hasFailed.exchange(true, ordering: .relaxed) { return }
    DriverPipe.say(LoadReport.adapterFailed("\(fault)"))
    pong.signal()
  }
}
