import Raft
import RaftBase
import RaftExperimentEngine
import RaftSimulation

/// The NIC or link at which a path waited longest, and whose traffic it carried during those waits.
package struct Bottleneck: Sendable {
  /// One kind of traffic from one sender.
  package struct Flow: Sendable {
    package var sender: String
    package var kind: String
    package var receivers: [String]
    package var bytes: Int
  }

  package var cause: DelayPart
  /// Such as "the NIC of us-east-1.0".
  package var resource: String
  /// Largest first; never empty.
  package var flows: [Flow]

  package var bytes: Int { flows.reduce(0) { $0 + $1.bytes } }

  /// Nil unless the steps with this cause waited in a queue that traffic passed.
  init?(of cause: DelayPart, on path: CriticalPath) {
    let steps = (path.steps + path.stepsAhead).filter { $0.cause?.kind == cause }
    let waits = steps.compactMap { step in step.cause?.queue.map { (queue: $0, length: step.end - step.start) } }
    let totals = Dictionary(waits.map { ($0.queue.resource, $0.length) }, uniquingKeysWith: +)
    let longest = totals.values.max()
    guard let (resource, span) = waits.first(where: { totals[$0.queue.resource] == longest })?.queue else { return nil }
    let spans = TraceSpan.union(waits.filter { $0.queue.resource == resource }.map(\.queue.span))

    var flows: [[String]: Flow] = [:]
    for transfer in path.trace.traffic.transfers {
      let passed: Instant? =
        switch resource {
        case .nic(let host): transfer.host == host ? transfer.left : nil
        case .link(let link): transfer.link == link ? transfer.arrived : nil
        }
      guard let passed, let wait = spans.prefix(spans.prefixLength { $0.start < passed }).last, passed <= wait.end
      else { continue }
      let (sender, kind) = (path.names.name(of: transfer.from, at: transfer.left), transfer.kind.rawValue)
      let receiver = path.names.name(of: transfer.to, at: transfer.left)
      var flow = flows[[sender, kind]] ?? Flow(sender: sender, kind: kind, receivers: [], bytes: 0)
      flow.bytes += transfer.bytes
      if !flow.receivers.contains(receiver) { flow.receivers = (flow.receivers + [receiver]).sorted() }
      flows[[sender, kind]] = flow
    }
    guard !flows.isEmpty else { return nil }
    self.cause = cause
    self.resource = path.names.name(of: resource, at: span.start)
    self.flows = flows.values.sorted { ($1.bytes, $0.sender, $0.kind) < ($0.bytes, $1.sender, $1.kind) }
  }
}
