/// The target of a fault: a node or site by name, the node that has a role at injection time, or several of these.
package enum Target: Hashable, Sendable, CustomStringConvertible {
  /// One node: the `number`-th of a site, from 0, as in `us-east-1.0`.
  case node(site: String, number: Int)
  /// The nodes of a site, or of a zone if no site has the name.
  case site(String)
  /// The current leader.
  case leader
  /// One voter, drawn at random, that does not lead; at the site when one is given.
  case follower(at: String?)
  /// One learner, drawn at random; at the site when one is given.
  case learner(at: String?)
  /// One node, drawn at random; at the site when one is given.
  case any(at: String?)
  /// One secretary, drawn at random; at the site when one is given.
  case secretary(at: String?)
  /// One observer, drawn at random; at the site when one is given.
  case observer(at: String?)
  /// One member that relays to others, drawn at random; at the site when one is given.
  case relay(at: String?)
  /// Every node; in a partition, everything that is in no other part.
  case all
  /// Several targets, none of which is a list. Each random choice among them is another node.
  case list([Target])

  /// The role names, which are not valid as site names.
  static let roles = Naming.roles

  /// Reads `leader`, `follower`, `follower@us-west-2`, `us-east-1.0` or `us-east-1`; nil when the text is none of these.
  package init?(_ text: String) {
    let parts = text.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    let site = parts.count == 2 ? parts[1] : nil
    if let site, !Naming.isSite(site) { return nil }
    switch parts.first ?? "" {
    case "leader" where site == nil: self = .leader
    case "all" where site == nil: self = .all
    case "follower": self = .follower(at: site)
    case "learner": self = .learner(at: site)
    case "any": self = .any(at: site)
    case "secretary": self = .secretary(at: site)
    case "observer": self = .observer(at: site)
    case "relay": self = .relay(at: site)
    case let name where site == nil:
      if let point = name.lastIndex(of: ".") {
        let digits = name[name.index(after: point)...]
        guard Naming.isSite(String(name[..<point])), digits.count <= 5, digits.allSatisfy({ ("0"..."9").contains($0) }),
          let number = Int(digits), "\(number)" == digits
        else { return nil }
        self = .node(site: String(name[..<point]), number: number)
      } else {
        guard Naming.isSite(name) else { return nil }
        self = .site(name)
      }
    default: return nil
    }
  }

  /// The target in spec syntax.
  package var description: String {
    func at(_ site: String?) -> String { site.map { "@\($0)" } ?? "" }
    return switch self {
    case .node(let site, let number): "\(site).\(number)"
    case .site(let site): site
    case .leader: "leader"
    case .follower(let site): "follower\(at(site))"
    case .learner(let site): "learner\(at(site))"
    case .any(let site): "any\(at(site))"
    case .secretary(let site): "secretary\(at(site))"
    case .observer(let site): "observer\(at(site))"
    case .relay(let site): "relay\(at(site))"
    case .all: "all"
    case .list(let items): items.map(\.description).joined(separator: " ")
    }
  }

  /// The targets of a list, or else this one.
  package var items: [Target] { if case .list(let items) = self { items } else { [self] } }

  /// The same with the random choices last, so that they can avoid the other nodes.
  package var itemsInOrderOfChoice: [Target] { items.filter { !$0.isRandom } + items.filter(\.isRandom) }

  /// Whether one node is drawn at random.
  package var isRandom: Bool {
    switch self {
    case .follower, .learner, .any, .secretary, .observer, .relay: true
    case .node, .site, .leader, .all, .list: false
    }
  }

  /// Unlike the other roles, `relay` is a valid name for a site or a zone, and then means that.
  package func meaning(in spec: ExperimentSpec) -> Target {
    self == .relay(at: nil) && (spec.sites.contains(description) || !spec.zones(named: description).isEmpty)
      ? .site(description) : self
  }

  /// The site that the target names, if it names one.
  package var site: String? {
    switch self {
    case .node(let site, _), .site(let site): site
    case .follower(let site), .learner(let site), .any(let site), .secretary(let site), .observer(let site),
      .relay(let site):
      site
    case .leader, .all, .list: nil
    }
  }
}
