import Raft
import RaftBase
import RaftCloud

/// The keys of `fleet`.
enum FleetKeys {
  static let codec = Codec<FleetPlan>.section({ section }, initial: { FleetPlan() })

  private static var section: Section<FleetPlan> {
    Section(fields: [
      Field(
        "secretaries", GroupKeys.siteCounts, \.secretaries,
        "The secretaries that each site starts with. They relay the leader's log to followers."),
      Field(
        "observers", GroupKeys.siteCounts, \.observers,
        "The observers that each site starts with. They serve reads for nearby clients."),
      Field(
        "instance", InstanceTypeKeys.reference, \.instance,
        "The fleet's instance type. It sets the price, the memory and the machine model."),
      Field("market", .words(), \.purchase, "The market for the fleet's instances. Spot instances can be revoked."),
      Field(
        "overrides",
        MemberOverrideKeys.fleetCodec.list("a list of mappings", of: "overrides", allowsEmpty: true).omitted(
          where: \.isEmpty),
        \.overrides, "Initial secretaries and observers that differ from the rest. Later items override earlier ones."),
      Field("capacity", .integer(1...10_000), \.capacity, "The maximum number of followers per secretary."),
      Field(
        "feed", NodeKeys.feed, \.feed,
        "The source of an observer's feed: the nearest secretary, member or ready observer, or always the leader."),
      Field(
        "read_index", NodeKeys.readIndex, \.readIndex,
        "Whom an observer asks for a read index: the `leader`, or a `quorum` of voters. A quorum read waits for all entries in their logs."
      ),
      Field(
        "drain", Codec<TimeSpan>.duration.optional(), \.drain,
        fallback: "1s for an observer (on Google 30s, its shutdown), the whole notice period for a secretary",
        "How long before its revocation a secretary or observer with a notice stops taking work."),
    ])
  }
}
