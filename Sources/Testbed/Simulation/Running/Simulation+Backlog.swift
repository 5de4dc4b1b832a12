import RaftWorkload

extension Simulation {
  /// The operations of all sites that were meant to have started and have not ended.
  package var clientBacklog: Int { clients.indices.reduce(0) { $0 + clients[$1].backlog } }
}
