import RaftBase
import RaftNetworkModel

/// A line item for the data transfer from one site to another.
package struct TransferCharge: Hashable, Sendable {
  package let source: SiteID
  package let destination: SiteID
  package let bytes: UInt64
  /// For traffic within a site, the bytes that crossed zones. The rest is free.
  package let crossZoneBytes: UInt64?
  /// Rounded half up to a billionth of a USD.
  package let cost: Money
}
