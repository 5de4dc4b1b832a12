import Glibc
import Raft
import RaftKeyValue
import RaftNodeConfig
import RaftRuntime
import RaftWire
import RaftWorkload
import Synchronization

/// The load process of one site. It waits for its driver's start command, reports every command and operation, and
/// exits with its driver.
///
/// Control commands are lines on standard input. `go NANOSECONDS` starts a run with that origin. `node NUMBER SITE
/// ADDRESS` gives a node's address. `servers` and `readers` list the nodes to contact, nearest first, and `group
/// NUMBER` those of any group. `keys` sets the routing (a reply frame). `there` and `back` set the link to and from a
/// node (a frame with ``AdminOperation/setLink(_:)``). `sample` requests the traffic counters, and `abandon` ends the load
/// immediately. With an adapter, `leader` names the leader, if any.
package struct DrivenLoad: Sendable {
  private let generator: LoadGenerator
  private let duration: TimeSpan
  private let seed: UInt64
  private let reports: LoadReportWriter
  /// The interval between reports of the watermark: the time up to which all operations have been reported.
  private static let beat = Duration.milliseconds(20)

  /// Without `reportsValues`, commands are reported without their values.
  package init(_ generator: LoadGenerator, for duration: TimeSpan, seed: UInt64, reportsValues: Bool) {
    reports = LoadReportWriter(reportsValues: reportsValues)
    self.generator = generator
    self.duration = duration
    self.seed = seed
  }

  /// Runs the clients to completion, and reports any failure to the driver.
  package func run(_ clients: SiteClients) async {
    let pipe = DriverPipe()
    defer { DriverPipe.drain() }
    DriverPipe.say(LoadReport.up)
    var orders = pipe.orders.makeAsyncIterator()
    guard let (origin, earlier) = await DrivenLoad.awaitStart(&orders) else { return }
    var beating: Task<Void, Never>?
    defer { beating?.cancel() }
    do throws(NodeStartError) {
      try await generator.run(clients, for: duration, from: origin, seed: seed) { handle in
        for order in earlier { carryOut(order, on: handle) }
        Task.detached {
          for await order in pipe.orders { carryOut(order, on: handle) }
        }
        beating = Task.detached {
          while !Task.isCancelled {
            handle.catchUp { reports.flush(endingWith: .told(through: $0)) }
            try? await Task.sleep(for: DrivenLoad.beat)
          }
        }
      } hear: { command in
        reports.append(command)
      } observe: { record in
        reports.append(.operation(record))
      } ended: { links in
        reports.flush(endingWith: .traffic(links))
      }
    } catch {
      return DriverPipe.say(LoadReport.failed("\(error)"))
    }
    beating?.cancel()
    // An adapter that hung just before the end must not pass for an outage.
    generator.adapter?.ping()
    DriverPipe.say(LoadReport.done)
    // The driver reads to the end and then closes our input.
    try? await Task.sleep(for: .seconds(3_600))
  }

  /// Runs clients that preload the initial keys, and reports how many exist.
  package func fill(_ clients: SiteClients) async {
    let pipe = DriverPipe()
    defer { DriverPipe.drain() }
    DriverPipe.say(LoadReport.up)
    var orders = pipe.orders.makeAsyncIterator()
    guard let origin = await DrivenLoad.awaitStart(&orders)?.origin else { return }
    let present = Mutex(0)
    do throws(NodeStartError) {
      try await generator.run(
        clients, for: .zero, from: origin, seed: seed,
        hear: { command in
          let more = KeyFilling.progress(of: command).present
          guard more > 0 else { return }
          let count = present.withLock { count in
            count += more
            return count
          }
          DriverPipe.say(LoadReport.filled(count))
        }
      ) { record in
        if record.outcome != .ok { DriverPipe.say(LoadReport.failed("a write of \(record.key) was turned away")) }
      }
    } catch {
      return DriverPipe.say(LoadReport.failed("\(error)"))
    }
    DriverPipe.say(LoadReport.done)
    try? await Task.sleep(for: .seconds(3_600))
  }

  /// Returns time zero, and the commands that came before the start command; nil if the driver has gone.
  private static func awaitStart(_ orders: inout AsyncStream<String>.Iterator) async -> (
    origin: Instant, earlier: [String]
  )? {
    var earlier: [String] = []
    while let order = await orders.next() {
      let words = order.split(separator: " ")
      if words.count == 2, words[0] == "go", let origin = Int64(words[1]) {
        return (Instant(nanoseconds: origin), earlier)
      }
      earlier.append(order)
    }
    return nil
  }

  private func carryOut(_ order: String, on handle: LoadHandle) {
    let words = order.split(separator: " ")
    switch words.first {
    case "abandon": handle.abandon()
    case "sample": handle.countTraffic { DriverPipe.say(LoadReport.traffic($0)) }
    case "servers": handle.setServers(nodes(words.dropFirst()))
    case "leader": generator.adapter?.setLeader(nodes(words.dropFirst()).first)
    case "leads":
      guard words.count == 3, let group = UInt16(words[1]), let leader = nodes(words.dropFirst(2)).first else { return }
      handle.introduceLeader(leader, of: GroupID(group))
    case "readers": handle.setReaders(nodes(words.dropFirst()))
    case "stopped": for node in nodes(words.dropFirst()) { handle.recordShutdown(of: node) }
    case "group":
      guard words.count > 1, let number = UInt16(words[1]) else { return }
      handle.setServers(nodes(words.dropFirst(2)), of: GroupID(number))
    case "keys":
      guard words.count == 2, let bytes = ReportLine.bytes(words[1]),
        case .clientReply(let reply)? = DrivenFrame.decode(bytes), case .moved(let router) = reply.outcome
      else { return }
      handle.setRouter(router)
    case "there", "back":
      guard words.count == 2, let bytes = ReportLine.bytes(words[1]),
        case .adminRequest(let request)? = DrivenFrame.decode(bytes), case .setLink(let update) = request.order
      else { return }
      handle.setLink(update, isBack: words[0] == "back")
    case "node":
      guard words.count == 4, let number = UInt32(words[1]), let address = NetworkAddress(String(words[3])) else {
        return
      }
      var known = KnownNode()
      (known.node, known.site, known.address) = (NodeID(number), String(words[2]), address)
      handle.introduce(known)
    default: break
    }
  }

  private func nodes(_ words: ArraySlice<Substring>) -> [NodeID] {
    words.compactMap { UInt32($0) }.map { NodeID($0) }
  }
}

extension KeyRouter {
  /// The command that gives a load process the routing: `keys`, and a frame in hexadecimal digits.
  package var order: String {
    var line = ReportLine()
    line.word("keys")
    let reply = ClientReply(
      client: .sessionless, sequence: SequenceNumber(0), outcome: .moved(self), role: .follower)
    line.hexadecimal(FrameEncoder.bytes(of: .clientReply(reply), group: .first))
    return String(decoding: line.bytes, as: UTF8.self)
  }
}

extension LinkUpdate {
  /// The command that sets a link in a load process: `there` or `back`, and a frame in hexadecimal digits.
  package func order(isBack: Bool) -> String {
    var line = ReportLine()
    line.word(isBack ? "back" : "there")
    line.hexadecimal(FrameEncoder.bytes(of: .adminRequest(AdminRequest(id: 0, order: .setLink(self))), group: .first))
    return String(decoding: line.bytes, as: UTF8.self)
  }
}
