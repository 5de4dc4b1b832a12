/// The congestion control algorithm of the TCP connections on ordered links. Raw values are Linux's names.
package enum CongestionControl: String, Hashable, Sendable, CaseIterable {
  /// CUBIC (RFC 9438), the default of Linux.
  case cubic
  /// Reno (RFC 5681).
  case reno
  /// No congestion window: a connection sends as fast as the NIC and the link allow.
  case none
}
