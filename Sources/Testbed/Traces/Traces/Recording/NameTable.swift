import Raft
import RaftBase

/// Maps the IDs of sites, nodes and groups to the human-readable names used in traces.
package struct NameTable: Sendable {
  /// The sites' names by ID.
  package private(set) var sites: [String]
  /// The groups' names by ID.
  package private(set) var groups: [String]
  /// Paged, because IDs are sparse, and because each new name copies a table that is shared with a writer thread.
  private var pages: [[Node?]] = []
  private static let pageLength = 256

  private struct Node: Sendable {
    var name: String
    var site: SiteID
  }

  /// Makes a table of sites and groups; nodes are added.
  package init(sites: [String], groups: [String] = ["g0"]) {
    self.sites = sites
    self.groups = groups
  }

  /// Adds a node, or renames it.
  package mutating func add(_ node: NodeID, name: String, site: SiteID) {
    precondition(node <= NodeID.largest, "a node's number is beyond the largest one")
    let (page, place) = node.slot.quotientAndRemainder(dividingBy: NameTable.pageLength)
    while pages.count <= page { pages.append([]) }
    while pages[page].count <= place { pages[page].append(nil) }
    pages[page][place] = Node(name: name, site: site)
  }

  private subscript(node: NodeID) -> Node? {
    let (page, place) = node.slot.quotientAndRemainder(dividingBy: NameTable.pageLength)
    return page < pages.count && place < pages[page].count ? pages[page][place] : nil
  }

  /// Adds a node with the usual name: its site, a dot, and its number within the site.
  package mutating func add(_ node: NodeID, site: SiteID, number: Int) {
    add(node, name: "\(self.site(site)).\(number)", site: site)
  }

  /// Whether a node was added.
  package func contains(_ node: NodeID) -> Bool { self[node] != nil }

  /// A site's name; `s7` for one that has none.
  package func site(_ site: SiteID) -> String {
    site.slot < sites.count ? sites[site.slot] : "s\(site.rawValue)"
  }

  /// A node's name; `n7` for one that has none.
  package func node(_ node: NodeID) -> String { self[node]?.name ?? node.description }

  /// The name of a node's site; `unknown` for a node that was not added.
  package func site(of node: NodeID) -> String { self[node].map { site($0.site) } ?? "unknown" }

  /// A group's name; `g7` for one that has none.
  package func group(_ group: Int) -> String {
    groups.indices.contains(group) ? groups[group] : "g\(group)"
  }
}
