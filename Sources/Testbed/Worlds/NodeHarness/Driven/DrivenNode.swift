import Glibc
import Logging
import NIOCore
import Raft
import RaftBase
import RaftNodeConfig
import RaftReplica
import RaftRuntime

/// A node process under a driver. It waits for the start command, reports its events, and exits with its driver.
///
/// Control commands are lines on standard input: `go` starts it, `connect` dials its peers, `origin NANOSECONDS` tells its links when the run began,
/// `priority NUMBER` sets its priority as leader, `stop` shuts it down as SIGTERM would, `sample` requests a ``NodeSample``, and `lease on` or
/// `lease off` sets whether it requests read leases. Everything else goes through the admin protocol on the node's port.
package struct DrivenNode: Sendable {
  private let configuration: NodeConfiguration
  private let creates: Bool
  private let reportsApplied: Bool
  private let log: Logger

  /// Makes a node; with `reportsApplied` it reports every command that it applies.
  package init(_ configuration: NodeConfiguration, creates: Bool, reportsApplied: Bool, log: Logger) {
    self.configuration = configuration
    self.creates = creates
    self.reportsApplied = reportsApplied
    self.log = log
  }

  /// Runs the node until it is told to stop or fails, and reports any failure to the driver.
  package func run() async {
    let pipe = DriverPipe()
    defer { DriverPipe.drain() }
    let startup: NodeStartup
    let reports = ReportWriter(reportsApplied: reportsApplied)
    do throws(NodeStartError) {
      // Slow setup comes before the start command, so that all nodes start together.
      startup = try NodeStartup(configuration, creates: creates)
      startup.observer = reports
    } catch {
      return DriverPipe.say(NodeReport.failed("\(error)"))
    }
    DriverPipe.say(NodeReport.up)
    var node: RunningNode?
    for await order in pipe.orders {
      switch order {
      case "go" where node == nil:
        do throws(NodeStartError) {
          let started = try await RunningNode.start(startup, log: log)
          node = started
          reports.reportStart(of: started, at: MonotonicClock.now)
          Task.detached { await Self.end(started, reports) }
        } catch {
          return DriverPipe.say(NodeReport.failed("\(error)"))
        }
      case "connect": if let node { Self.connect(node, reports) }
      case _ where order.hasPrefix("origin "):
        guard let node, let origin = Int64(order.dropFirst("origin ".count)) else { break }
        node.onLoop { (node.host.peers.shaper as? NodeShaper)?.setOrigin(Instant(nanoseconds: origin)) }
      case _ where order.hasPrefix("priority "):
        guard let node, let priority = UInt8(order.dropFirst("priority ".count)) else { break }
        node.onLoop { node.host.process.setPriority(priority) }
      case "leave":
        guard let node else { break }
        node.onLoop {
          node.host.process.prepareToLeave(at: MonotonicClock.now)
          node.host.turns.schedule()
        }
      case "stop": node?.askToStop()
      case "sample": if let node { reports.send(on: node) { .sample($0.sample) } }
      case "lease on", "lease off":
        if let node { node.onLoop { node.host.process.setLeaseHolder(order == "lease on") } }
      default:
        log.warning("found the order \(order), expected go, connect, origin, priority, leave, stop, sample or lease")
      }
    }
  }

  private static func connect(_ node: RunningNode, _ reports: ReportWriter) {
    node.host.loop.scheduleRepeatedTask(initialDelay: .zero, delay: .milliseconds(5)) { task in
      guard node.host.peers.links.count(where: { !node.host.peers.isReady($0) }) == 0 else { return }
      task.cancel()
      reports.send(on: node) { _ in .connected }
    }
  }

  /// Exits the process when the node stops.
  private static func end(_ node: RunningNode, _ reports: ReportWriter) async {
    if let reason = await node.waitForEnd().failure { reports.send(on: node) { _ in .failed(reason) } }
    await node.stop()
    DriverPipe.drain()
    exit(0)
  }
}
