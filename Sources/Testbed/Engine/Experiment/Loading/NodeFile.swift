import RaftNetworkModel

/// The node files of `eraft`: the service's keys, and the testbed's keys for link emulation.
package enum NodeFile: NodeFileFormat {
  package static let extraFields: [Field<NodeConfiguration>] = [
    Field(
      "links", LinkKeys.nodeFileCodec.optional("none"), \.links,
      "For a testbed on one machine: the links to emulate by delaying messages to other sites."),
    Field(
      "shared_links", Codec<String>.word.optional(), \.sharedLinks,
      "For a testbed on one machine: the file, relative to this one, through which processes share link bandwidth."),
    Field(
      "egress", Codec<Bandwidth>.bandwidth.optional(), \.egress,
      "For a testbed: the limit on the node's traffic to peers and to `eraft load`."),
  ]

  package static var extraPaths: [WritableKeyPath<NodeConfiguration, String?>] { [\.sharedLinks] }
}
