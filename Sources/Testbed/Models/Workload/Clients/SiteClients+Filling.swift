import Raft
import RaftBase
import RaftKeyValue
import RaftNetworkModel

extension SiteClients {
  /// Creates clients that preload the initial keys and then stop. They retry for ever; the caller sets any timeout.
  ///
  /// - Parameters:
  ///   - keys: The keys, with their values.
  ///   - contents: What the store may hold already.
  ///   - router: Maps keys to groups. With several groups, the store must be empty.
  ///   - site: The site, whose other clients must be idle.
  ///   - servers: The servers, nearest first; at least one.
  ///   - random: The source of backoff delays.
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
