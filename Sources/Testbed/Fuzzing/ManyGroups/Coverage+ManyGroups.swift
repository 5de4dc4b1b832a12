extension Coverage.Item {
  /// What only the profile `many-groups` can reach.
  static let onlyManyGroups: [Coverage.Item] = [
    .groupsQuiesced, .groupsWoken, .writesShared, .sharedLogsCompacted, .connectionsLost, .requestsForwarded,
  ]

  /// What a campaign of that profile has to reach.
  static let reachedByManyGroups: [Coverage.Item] =
    onlyManyGroups + [
      .preVoteCampaigns, .voteCampaigns, .conflictsTruncated, .snapshotsInstalled, .changesProposed, .transfersBegun,
      .writesAnswered, .readsAnswered, .operationsRetried, .operationsUnknown, .crashes, .restarts, .crashesInWrite,
      .crashesInSynchronize, .crashesInRename, .writesFailed, .pauses, .disksSlowed, .disksFilled, .isolations,
      .messagesLost,
      .recoveries,
    ]
}
