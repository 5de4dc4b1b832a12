extension SiteClients {
  /// The operations that were meant to have started and have not ended, queued ones included.
  package var backlog: Int { busyCount + queues.count }
}
