import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel
import RaftReplica

extension SiteClients {
  /// Makes clients that write the keys which are to exist before a run, and are done then. They never give up: whoever
  /// waits for them may.
  ///
  /// - Parameters:
  ///   - keys: The keys, with their values.
  ///   - contents: What the store may hold already.
  ///   - router: Which group has which keys; with several, the store has to be empty.
  ///   - site: The site, whose other clients must not be at work.
  ///   - servers: The servers to ask, nearest first; at least one.
  ///   - random: Decides how long clients pause.
  package init(
    filling keys: PreparedKeys, into contents: KeyFilling.StoreContents, by router: KeyRouter = KeyRouter(),
    site: SiteID, servers: [NodeID], random: RandomSource
  ) throws(LoadError) {
    var settings = ClientSettings()
    settings.operationDeadline = .seconds(365 * 86_400)
    settings.maximumAttempts = .max
    // Batches are few and large, single keys are many and small.
    let sessions = contents == .empty ? 16 : 256
    let phase = LoadPhase(
      start: .zero, mix: .writeOnly, arrival: .closed(clients: sessions, think: .zero), keys: .uniform, keyCount: 1,
      value: .constant(0), consistency: .linearizable)
    try self.init(
      site: site, place: SitePlace(index: 0, of: 1), servers: servers, phases: [phase],
      stop: keys.count > 0 ? nil : .zero, settings: settings, random: random)
    source = OperationSource(KeyFilling(keys, into: contents, by: router))
    setRouter(router)
  }
}
