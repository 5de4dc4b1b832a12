import Raft

/// The keys of `group.read_leases`.
struct ReadLeaseKeys: Hashable, Sendable {
  var duration: TimeSpan?
  var drift = 0
  var sites: [String]?

  static var codec: Codec<ReadLeaseKeys?> {
    Codec<ReadLeaseKeys>.section({ section }, initial: { ReadLeaseKeys() }).optional("none").omitted { $0 == nil }
  }

  private static var section: Section<ReadLeaseKeys> {
    Section(fields: [
      Field(
        "duration", Codec<TimeSpan>.positiveDuration.optional(), \.duration,
        fallback: "`1s`, or that timeout if it is shorter",
        "The longest lease, and so the longest that writes wait for a holder that fails; at most the shortest election timeout."
      ),
      Field(
        "drift", GroupSettingsKeys.drift, \.drift, isRequired: true,
        "How far the clocks of two nodes may drift apart."),
      Field(
        "sites", Codec<String>.siteName.list("a list of sites", of: "sites", allowsEmpty: true).optional(), \.sites,
        fallback: "all",
        "The sites whose replicas request a lease while they get reads. A policy can change them."),
    ])
  }
}

extension GroupSettings {
  var readLeaseKeys: ReadLeaseKeys? {
    get {
      raft.readLeases.map {
        ReadLeaseKeys(duration: $0.duration, drift: $0.clockDriftPartsPerMillion, sites: readLeaseSites)
      }
    }
    set {
      readLeaseSites = newValue?.sites
      guard let keys = newValue else { return raft.readLeases = nil }
      var leases = ReadLeaseSettings(clockDriftPartsPerMillion: keys.drift)
      // `election_timeout` is an earlier field, so it has been read.
      leases.duration = keys.duration ?? min(leases.duration, raft.electionTimeout.lowerBound)
      raft.readLeases = leases
    }
  }
}
