/// An instance's purchase option, which determines whether the provider may revoke it.
package enum Purchase: String, Hashable, Sendable, CaseIterable {
  /// Fixed price; never revoked.
  case onDemand = "on-demand"
  /// Market price; may be revoked.
  case spot
}
