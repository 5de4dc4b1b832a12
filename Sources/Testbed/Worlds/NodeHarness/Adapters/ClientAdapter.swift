import Foundation
import Raft
import RaftBase
import RaftKeyValue
import Synchronization

/// The adapter process that carries a load process's requests to another system.
package final class ClientAdapter: Sendable {
  private static let pingInterval = TimeSpan.milliseconds(50)

  private let child: ChildProcess
  private let input: ReportPipe
  private let requests: Mutex<AdapterRequests>
  private let receiver = ReplyReceiver()
  private let pong = DispatchSemaphore(value: 0)
  private let pinging = NSLock()
  private let hasFailed = Atomic(false)

  /// Returns when the adapter is ready. It stays in this process's group, which the driver kills as a whole.
  package init(_ command: [String], parameters: [JSONValue.Member], hosts: [String], timeout: TimeSpan) throws {
    signal(SIGPIPE, SIG_IGN)
    let (down, up) = (try PipeEnds(), try PipeEnds())
    child = try ChildProcess(
      command, input: down.read, output: up.write, usualSignals: [SIGPIPE], leadsGroup: false)
    // It is an instrument. With only a fair share next to the servers' many threads, one thread falls behind first. Needs root.
    setpriority(Int32(PRIO_PROCESS.rawValue), id_t(child.number), -10)
    close(down.read)
    close(up.write)
    // The pings bound the backlog: they queue behind it.
    input = ReportPipe(descriptor: down.write, backlogLimit: .max) {}
    requests = Mutex(AdapterRequests(timeout: timeout))
    write(
      AdapterMessage.line("clients") { json in
        json.value("params", .object(parameters))
        json.array("hosts", hosts) { $0.string(nil, $1) }
      })
    let output = up.read
    Thread.detachNewThread { self.read(output) }
    ping(within: AdapterFault.patience + AdapterFault.startUp)
    Thread.detachNewThread { self.supervise() }
  }

  /// `body` is called on any thread.
  func deliverReplies(to body: @escaping ReplyReceiver.Delivery) { receiver.set(body) }

  func setLeader(_ node: NodeID?) { requests.withLock { $0.leader = node } }

  func send(_ request: ClientRequest, to server: NodeID, at host: String) {
    let now = MonotonicClock.now
    if let rejection = requests.withLock({ $0.rejection(of: request, to: server, now: now) }) {
      receiver.deliver(rejection, from: server, leader: nil)
    } else {
      write(requests.withLock { $0.line(for: request, to: server, at: host, now: now) })
    }
  }

  /// Waits for the adapter to reply.
  func ping(within limit: TimeSpan = AdapterFault.patience) {
    pinging.withLock {
      if hasFailed.load(ordering: .relaxed) { return }
      write(AdapterMessage.line("ping", id: 0))
      if pong.wait(timeout: .now() + limit.seconds) == .timedOut { fail(AdapterFault.silence) }
    }
  }

  private func write(_ line: String) { input.write(Array((line + "\n").utf8)) }

  private func supervise() {
    var latePings = 0
    while true {
      usleep(UInt32(Self.pingInterval.nanoseconds / 1_000))
      let sent = MonotonicClock.now
      ping()
      let now = MonotonicClock.now
      // A ping stands for the interval before it.
      if now - sent > HostDelay.threshold { HostDelay(.adapter, now - sent + Self.pingInterval, end: now).report() }
      if requests.withLock({ exchange(&$0.hasDelayedRetry, with: false) }) {
        HostDelay(.retries, now - sent + Self.pingInterval, end: now).report()
      }
      // Requests would time out inside the adapter, and count against the system. One late ping may be a stall of the host.
      latePings = now - sent > .seconds(1) ? latePings + 1 : 0
      if latePings == 2 { fail(AdapterFault("stays over 1 s behind: lower the load, or use a faster machine")) }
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
    receiver.deliver(reply, from: server, leader: leader)
  }

  /// The clients keep running until the driver stops them, so that the history has their writes in flight.
  private func fail(_ fault: any Error) {
    if hasFailed.exchange(true, ordering: .relaxed) { return }
    DriverPipe.say(LoadReport.adapterFailed("\(fault)"))
    // An overloaded one would starve the shutdown.
    kill(child.number, SIGKILL)
    pong.signal()
  }
}

/// Holds the function that takes an adapter's replies.
final class ReplyReceiver: Sendable {
  typealias Delivery = @Sendable (ClientReply, _ server: NodeID, _ leader: NodeID?) -> Void

  /// Swift wraps a bare closure in another thunk at each `withLock`, so every call would be slower than the last.
  private struct Box { var body: Delivery? }

  private let box = Mutex(Box())

  func set(_ body: @escaping Delivery) { box.withLock { $0.body = body } }

  func deliver(_ reply: ClientReply, from server: NodeID, leader: NodeID?) {
    box.withLock { $0 }.body?(reply, server, leader)
  }
}
