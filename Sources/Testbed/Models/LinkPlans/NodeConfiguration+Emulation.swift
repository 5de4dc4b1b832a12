import RaftNetworkModel
import RaftNodeConfig

private enum LinksKey: ExtensionKey { static let defaultValue: LinkPlan? = nil }
private enum SharedLinksKey: ExtensionKey { static let defaultValue: String? = nil }
private enum EgressKey: ExtensionKey { static let defaultValue: Bandwidth? = nil }

extension NodeConfiguration {
  /// The links that the node emulates by delaying what it sends; nil disables emulation.
  package var links: LinkPlan? {
    get { extensions[LinksKey.self] }
    set { extensions[LinksKey.self] = newValue }
  }

  /// The file through which processes share the bandwidth of ``links``; nil gives this process all of it.
  package var sharedLinks: String? {
    get { extensions[SharedLinksKey.self] }
    set { extensions[SharedLinksKey.self] = newValue }
  }

  /// The node's egress limit; nil means unlimited.
  package var egress: Bandwidth? {
    get { extensions[EgressKey.self] }
    set { extensions[EgressKey.self] = newValue }
  }
}
