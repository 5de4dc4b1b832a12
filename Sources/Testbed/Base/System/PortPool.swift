/// Allocates loopback ports for nodes. Each is handed out only once, because a node may not be listening on its port
/// yet, or may be down.
package struct PortPool: Sendable {
  private let range: Range<UInt16>
  private var taken: Set<UInt16> = []

  /// A pool that gives out ports of a range.
  package init(in range: Range<UInt16> = FreePorts.usual) { self.range = range }

  /// A free port.
  package mutating func take() throws(SystemError) -> UInt16 {
    let port = try FreePorts.choose(1, in: range, excluding: taken)[0]
    taken.insert(port)
    return port
  }
}
