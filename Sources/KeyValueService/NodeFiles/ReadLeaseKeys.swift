import Raft

/// The keys of `group.read_leases`.
struct ReadLeaseKeys: Hashable, Sendable {
  var settings = ReadLeaseSettings(clockDriftPartsPerMillion: 0)
  var sites: [String]?

  /// Leases that are off are not written, so that older versions read the file.
  static var codec: Codec<ReadLeaseKeys?> {
    let optional = Codec<ReadLeaseKeys>.section({ section }, initial: { ReadLeaseKeys() }).optional("none")
    return Codec(
      type: optional.type, children: optional.children, read: optional.read,
      write: { $0 == nil ? nil : optional.write($0) })
  }

  private static var section: Section<ReadLeaseKeys> {
    Section(fields: [
      Field(
        "duration", .positiveDuration, \.settings.duration,
        "The longest lease, and so the longest that writes wait for a holder that fails; at most the shortest election timeout."
      ),
      Field(
        "drift", GroupSettingsKeys.drift, \.settings.clockDriftPartsPerMillion, isRequired: true,
        "How far the clocks of two nodes may drift apart."),
      Field(
        "sites", Codec<String>.siteName.list("a list of sites", of: "sites").optional(), \.sites, fallback: "all",
        "The sites whose replicas request a lease while they get reads."),
    ])
  }
}

extension GroupSettings {
  var readLeaseKeys: ReadLeaseKeys? {
    get { raft.readLeases.map { ReadLeaseKeys(settings: $0, sites: readLeaseSites) } }
    set { (raft.readLeases, readLeaseSites) = (newValue?.settings, newValue?.sites) }
  }
}
