import DequeModule
import Raft
import RaftReplica
import RaftWire

/// Reply addresses: client connections by slot, with a generation so that a reply for a closed connection is dropped.
///
/// From the top bit down, a connection ID is one clear bit, 15 bits of generation and 16 bits of slot. With the top bit
/// set, the rest is a node ID. The request ID is in the bits below.
package struct ClientAddressTable {
  /// The kind of client on a connection.
  package enum Endpoint {
    /// A client of the frame protocol.
    case frames(FrameConnection)
    /// A client of the service's own protocol.
    case service(any ClientConnection)
    /// This node itself, for an administrator who copies its state.
    case copy(FrameConnection)
  }

  /// The destination of a reply address.
  package enum Destination {
    /// A connection, and the request ID.
    case connection(Endpoint, RequestID)
    /// A node that forwarded its client's request.
    case node(NodeID)
    /// A closed connection.
    case nobody
  }

  /// The maximum number of concurrent client connections.
  package static let capacity = 1 << 16
  private static let nodeMark: UInt32 = 1 << 31

  private struct Slot {
    var endpoint: Endpoint?
    var generation: UInt32 = 0
  }

  private var slots: ContiguousArray<Slot> = []
  /// Free slots, least recently used first, so that a generation wraps around as late as possible.
  private var free = Deque<Int>()

  package var count: Int { slots.count - free.count }

  package var endpoints: [Endpoint] { slots.compactMap(\.endpoint) }

  /// Adds a connection and returns its slot, or nil if the table is full.
  package mutating func add(_ endpoint: Endpoint) -> Int? {
    if let slot = free.popFirst() {
      slots[slot].endpoint = endpoint
      return slot
    }
    guard slots.count < ClientAddressTable.capacity else { return nil }
    slots.append(Slot(endpoint: endpoint))
    return slots.count - 1
  }

  /// Removes a closed connection.
  package mutating func remove(_ slot: Int) {
    guard slots[slot].endpoint != nil else { return }
    slots[slot].endpoint = nil
    slots[slot].generation = (slots[slot].generation + 1) & 0x7FFF
    free.append(slot)
  }

  /// The ID of a connection.
  @inline(__always)
  package func number(of slot: Int) -> UInt32 { slots[slot].generation << 16 | UInt32(slot) }

  /// The address of a connection that needs no request IDs.
  @inline(__always)
  package func address(of slot: Int) -> ClientAddress {
    ClientAddress(connection: number(of: slot), ticket: RequestID(0))
  }

  /// The address for requests that a node forwarded.
  package static func address(ofNode node: NodeID) -> ClientAddress {
    ClientAddress(connection: nodeMark | node.rawValue, ticket: RequestID(0))
  }

  /// Resolves a reply address.
  @inline(__always)
  package func destination(of address: ClientAddress) -> Destination {
    let number = address.connection
    if number & ClientAddressTable.nodeMark != 0 { return .node(NodeID(number & ~ClientAddressTable.nodeMark)) }
    let slot = Int(number & 0xFFFF)
    guard slot < slots.count, slots[slot].generation == number >> 16, let endpoint = slots[slot].endpoint else {
      return .nobody
    }
    return .connection(endpoint, address.ticket)
  }
}
