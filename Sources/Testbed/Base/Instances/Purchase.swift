/// How an instance is paid for, which decides whether its provider may take it back.
package enum Purchase: String, Hashable, Sendable, CaseIterable {
  /// At a fixed price; the provider never ends it.
  case onDemand = "on-demand"
  /// At the market's price; the provider may end it.
  case spot
}
