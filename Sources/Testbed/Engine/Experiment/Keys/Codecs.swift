import RaftNetworkModel

extension Codec<Bandwidth> {
  /// Bits per second.
  static let bandwidth = Codec.scalar(
    "bandwidth", expected: BandwidthText.expected, parse: BandwidthText.parse, format: BandwidthText.format)
}

extension Codec<[String]> {
  /// `all` (an empty array), one site or a list of sites.
  static let sites = Codec(
    type: "`all`, or a list of sites",
    read: { node, key, reading in
      if node.text == "all" { return [] }
      if node.text != nil { return Codec<String>.siteName.read(node, key, reading).map { [$0] } }
      return Codec<String>.siteName.list("list of sites", of: "sites, or all").read(node, key, reading)
    },
    write: { $0.isEmpty ? .text("all") : .list($0.map(SpecNode.text)) })
}

extension Codec<Target> {
  static let expected =
    "a node (us-east-1.0), a site, a zone, all, leader, or follower, learner, relay, secretary, observer or any "
    + "(also with a site: follower@us-west-2)"

  static let singleTarget = parsed("target", expected: expected) { Target($0) }

  /// The target of a fault.
  static let target = Codec(
    type: "target, or a list of targets",
    read: { node, key, reading in
      guard node.items != nil else { return singleTarget.read(node, key, reading) }
      return [Target].codec.read(node, key, reading).map(Target.list)
    },
    write: { if case .list(let items) = $0 { [Target].codec.write(items) } else { singleTarget.write($0) } })
}

extension [Target] {
  static let codec = Codec<Target>.singleTarget.list("list of targets", of: "targets")
}

extension Codec<String> {
  static let zoneName = parsed("zone", expected: "the name of a zone, such as us-east-1a") {
    Naming.isSite($0) ? $0 : nil
  }

  static let siteOrZone = parsed("site or zone", expected: "the name of a site or a zone") {
    Naming.isSite($0) ? $0 : nil
  }
}
