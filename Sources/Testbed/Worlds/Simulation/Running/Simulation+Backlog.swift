import RaftWorkload

extension Simulation {
  /// The number of operations, over all sites, that are past their intended start and have not ended.
  package var clientBacklog: Int { clients.indices.reduce(0) { $0 + clients[$1].backlog } }
}
