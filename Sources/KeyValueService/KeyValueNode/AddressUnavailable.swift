import Glibc
import NIOCore
import RaftNodeConfig
import RaftRuntime
import RaftSystem

/// A listen address that the machine does not have, or whose name does not resolve.
///
/// Unlike a ``NodeStartError`` it can be transient: at boot, DHCP, a VPN or DNS may come up after the node.
package struct AddressUnavailable: Error, Sendable, CustomStringConvertible {
  package var address: NetworkAddress
  /// What the system reported.
  package var reason: String

  package var description: String {
    "cannot listen on \(address): \(reason); start the node again once this machine has the address"
  }
}

extension NodeConfiguration {
  /// Checks that the machine has every address that the node listens on. Other errors are left to the real listeners.
  package func checkListenAddresses(
    by probe: (NetworkAddress) throws -> Void = NodeConfiguration.bindAnyPort
  ) throws(AddressUnavailable) {
    for case let address? in [listen, clients, status] {
      do {
        try probe(address)
      } catch {
        if let error = error as? SystemError, error.code != EADDRNOTAVAIL { continue }
        throw AddressUnavailable(address: address, reason: TransportErrorText.words(error))
      }
    }
  }

  /// Binds a socket to the host of an address, and closes it; the node's own port stays free.
  static func bindAnyPort(at address: NetworkAddress) throws {
    let resolved = try SocketAddress.makeAddressResolvingHost(address.host, port: 0)
    close(try resolved.withSockAddr { try TCPSocket.listener(at: $0, socklen_t($1)) })
  }
}
