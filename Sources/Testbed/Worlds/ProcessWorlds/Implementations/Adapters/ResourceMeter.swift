import Foundation
import Raft
import RaftNetns
import RaftNodeHarness

/// Measures another system's nodes from outside: their traffic at the switch, and their CPU time in the kernel.
struct ResourceMeter {
  /// IPv4, and TCP with timestamps. eraft's nodes count their bytes without them too.
  private static let headerBytes = 52

  private typealias Traffic = [LinkKey: (packets: Int, bytes: Int)]

  private let testbed: NamespaceTestbed
  private var traffic: Traffic = [:]
  /// By process group, without its leader, which is the adapter.
  private var cpuTimes: [Int32: TimeSpan] = [:]
  private var children: [Int32: [Int32]] = [:]
  private var runQueues: [Int32: RunQueueMeter] = [:]
  /// The counters at the start of the run, or of a node's current life.
  private var baselines: [NetworkEndpoint: Traffic] = [:]
  private var initialCPUTimes: [Int32: TimeSpan] = [:]

  init(_ testbed: NamespaceTestbed) { self.testbed = testbed }

  mutating func update() {
    // Counters must not fall, although a TCP reset has shorter headers, and a process that exits takes its time with it.
    for (key, counters) in testbed.traffic() {
      let payload = Int(counters.bytes) - Int(counters.received) * Self.headerBytes
      traffic[key] = (Int(counters.received), max(payload, traffic[key]?.bytes ?? 0))
    }
    let processes = ((try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []).compactMap { Int32($0) }
    children = Dictionary(grouping: processes.filter { getpgid($0) != $0 }, by: getpgid).filter { $0.key > 0 }
    cpuTimes.merge(children.mapValues { $0.map(Self.cpuTime(of:)).reduce(.zero, +) }, uniquingKeysWith: max)
  }

  /// Excludes everything before the run.
  mutating func begin(with endpoints: [NetworkEndpoint], groups: [Int32]) {
    update()
    initialCPUTimes = cpuTimes
    for group in groups { _ = takeRunQueueWait(ofGroup: group) }
    for endpoint in endpoints { baselines[endpoint] = traffic }
  }

  mutating func recordStart(of node: NodeID) { baselines[.node(node)] = traffic }

  func cpuTime(ofGroup group: Int32) -> TimeSpan {
    cpuTimes[group, default: .zero] - initialCPUTimes[group, default: .zero]
  }

  mutating func takeRunQueueWait(ofGroup group: Int32) -> TimeSpan {
    runQueues[group, default: RunQueueMeter()].takeWait(of: children[group] ?? [])
  }

  func links(of endpoint: NetworkEndpoint, to nodes: [NodeID]) -> [NodeSample.Link] {
    func sent(_ key: LinkKey) -> (packets: Int, bytes: Int) {
      let (now, before) = (traffic[key] ?? (0, 0), baselines[endpoint]?[key] ?? (0, 0))
      return (now.packets - before.packets, now.bytes - before.bytes)
    }
    return nodes.filter { .node($0) != endpoint }.map { node in
      let (out, back) = (sent(LinkKey(from: endpoint, to: .node(node))), sent(LinkKey(from: .node(node), to: endpoint)))
      return NodeSample.Link(
        node: node, framesOut: out.packets, bytesOut: out.bytes, framesIn: back.packets, bytesIn: back.bytes)
    }
  }

  /// Zero once it has exited.
  private static func cpuTime(of process: Int32) -> TimeSpan {
    guard let text = try? String(contentsOfFile: "/proc/\(process)/stat", encoding: .utf8),
      let fields = text.split(separator: ")").last?.split(separator: " "), fields.count > 12,
      let user = Int64(fields[11]), let system = Int64(fields[12])
    else { return .zero }
    return TimeSpan.seconds(1) / Int64(sysconf(Int32(_SC_CLK_TCK))) * (user + system)
  }
}
