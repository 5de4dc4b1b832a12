extension Coverage.Item {
  /// The coverage items that only the `many-groups` profile can reach.
  static let onlyManyGroups: [Coverage.Item] = [
    .groupsQuiesced, .groupsWoken, .writesShared, .sharedLogsCompacted, .connectionsLost, .requestsForwarded,
  ]

  /// The coverage items that a campaign of that profile must reach.
  static let reachedByManyGroups: [Coverage.Item] =
    onlyManyGroups + [
      .preVoteCampaigns, .voteCampaigns, .conflictsTruncated, .snapshotsInstalled, .changesProposed, .transfersBegun,
      .writesAnswered, .readsAnswered, .operationsRetried, .operationsUnknown, .crashes, .restarts, .crashesInWrite,
      .crashesInSynchronize, .crashesInRename, .writesFailed, .pauses, .disksSlowed, .disksFilled, .isolations,
      .messagesLost,
      .recoveries,
    ]
}
