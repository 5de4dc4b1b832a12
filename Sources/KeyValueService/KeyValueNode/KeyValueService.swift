import NIOCore
import Raft
import RaftKeyValue
import RaftNodeConfig
import RaftRuntime

/// Runs the key-value store on the library's node, and serves it over RESP.
package struct KeyValueService: ReplicatedService {
  package typealias State = Store

  package static let isAdministeredByPeers = false

  package init() {}

  package func setup(for configuration: NodeConfiguration, mayUseDisk: Bool) throws(NodeStartError) -> StoreSetup {
    var setup = StoreSetup.standard
    guard mayUseDisk else { return setup }
    do throws(StateFailure) {
      setup.tables = try TableSource(configuration.store, in: (configuration.data ?? "") + "/store")
    } catch {
      throw .server(.storeFailed(error))
    }
    return setup
  }

  package static func handler(for replica: ReplicaHost<Self>) -> (any ChannelHandler)? { RESPHandler(replica) }

  package static func complete(_ ticket: RequestID, with outcome: ClientReply.Outcome, on connection: RESPHandler) {
    connection.complete(ticket, with: outcome)
  }

  package static func receive(
    _ request: ShardRequest, from address: ClientAddress, by replica: ReplicaHost<Self>, at now: Instant
  ) {
    if replica.host.redirectsClients {
      return replica.reply(.redirect(to: nil), request.mover, request.sequence, to: address)
    }
    replica.process.receive(request, from: address, at: now)
    replica.host.turns.schedule()
  }
}
