import RaftBase
import RaftNetworkModel

/// A host's TCP congestion control and NIC limit. Both are settings of its namespace, and end with it.
extension NamespaceNetwork {
  /// The algorithm that hosts can use when `wanted` is asked for: that one if this kernel allows it in namespaces, otherwise Reno,
  /// which every kernel allows. Nothing is loaded, and no setting of the machine changes.
  package static func congestionControl(for wanted: CongestionControl) -> CongestionControl {
    let allowed = KernelFile.read("/proc/sys/net/ipv4/tcp_allowed_congestion_control") ?? ""
    return allowed.split(whereSeparator: \.isWhitespace).contains { $0 == wanted.rawValue } ? wanted : .reno
  }

  /// Sets the algorithm of the connections that a host makes from now on; it is one of ``congestionControl(for:)``.
  package func setCongestionControl(_ algorithm: CongestionControl, ofHost number: Int) throws(NamespaceError) {
    let failure = run(in: .host(number)) {
      KernelFile.write(algorithm.rawValue, to: "/proc/sys/net/ipv4/tcp_congestion_control")
    }
    guard failure == 0 else {
      throw .stepFailed("host \(number) cannot use \(algorithm.rawValue): \(SystemError.reason(failure))")
    }
  }

  /// Limits what a host sends, with a token bucket (`tc-tbf`) on its interface. Headers, acks and retransmissions count, and packets
  /// reach the switch after the NIC, so that captures still verify the links.
  package func limitEgress(to rate: Bandwidth, ofHost number: Int) throws(NamespaceError) {
    // A millisecond's bytes absorb late timers; the bucket must hold a whole packet.
    let burst = min(max(2 * 1_514, rate.bitsPerSecond / 8_000), 1 << 30)
    let order =
      "qdisc replace dev \(HostSettings.interface) root tbf rate \(rate.bitsPerSecond)bit burst \(burst) limit \(16 << 20)"
    try run(in: .host(number)) { () throws(NamespaceError) in try IPTool.runTrafficControl(batch: [order]) }
  }
}
