/// What a host knows of its network interface. Background transfers use it to leave the interface to other traffic.
///
/// Round-trip times alone cannot show that: TCP gives a transfer an equal share of the interface without delaying it much.
public struct EgressStatus: Sendable, Hashable {
  /// Whether data is waiting for the interface.
  public var isBusy: Bool
  /// The total bytes that the host has sent, to nodes and clients.
  public var bytesSent: Int

  /// Creates a status.
  public init(isBusy: Bool, bytesSent: Int) {
    self.isBusy = isBusy
    self.bytesSent = bytesSent
  }
}

/// What a host last reported to its node.
struct HostStatus: Sendable {
  var diskDelay = TimeSpan.zero
  var egress = EgressStatus(isBusy: false, bytesSent: 0)
  /// Nil for a host that reports none.
  var snapshotSizes: SnapshotSizes?
}
