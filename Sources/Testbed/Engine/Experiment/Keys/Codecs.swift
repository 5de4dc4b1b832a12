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
    "a node (us-east-1.0), a site, leader, or follower, learner, relay, secretary, observer or any "
    + "(also with a site: follower@us-west-2)"

  /// The target of a fault.
  static let target = parsed("target", expected: expected) { Target($0) }
}
