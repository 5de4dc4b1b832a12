import NIOCore
import Raft
import RaftNodeConfig

/// Mutual TLS between the nodes of a cluster: each side presents a certificate that the cluster's authority signed and
/// that names the node.
package struct TransportSecurity: Sendable {
  private let context: TLSContext

  /// Reads the files.
  ///
  /// Throws ``TLSFilesError`` when one of them cannot be used.
  init(_ files: TLSFiles) throws(TLSFilesError) {
    do throws(TLSFailure) {
      context = try TLSContext(files)
    } catch {
      throw TLSFilesError(files: files, reason: error.words)
    }
  }

  /// Reads the files that a configuration names; nil when it names none.
  package static func reading(_ files: TLSFiles?) throws(TLSFilesError) -> TransportSecurity? {
    guard let files else { return nil }
    return try TransportSecurity(files)
  }

  /// The handler of a connection that this node opens.
  package func clientHandler() -> any ChannelHandler { TLSHandler(context, .client) }

  /// The handler of a connection that another node opens.
  func serverHandler() -> TLSHandler { TLSHandler(context, .server) }

  /// The name in a node's certificate, such as `node-3.eraft`.
  package static func name(of node: NodeID) -> String { "node-\(node.rawValue).eraft" }

  /// Whether the peer on a channel presented the certificate of a node.
  package static func isCertified(_ node: NodeID, on channel: (any Channel)?) -> Bool {
    let shown = try? channel?.pipeline.syncOperations.handler(type: TLSHandler.self).peerCertificate
    return shown?.carries(name(of: node)) == true
  }

  /// The name in an administrator's certificate.
  package static let administrator = "admin.eraft"
}

/// Why the mutual TLS files cannot be used.
package struct TLSFilesError: Error, Sendable, CustomStringConvertible {
  /// The files that were named.
  package var files: TLSFiles
  /// What is wrong with one of them.
  package var reason: String

  package var description: String {
    "mutual TLS cannot be set up from \(files.certificate), \(files.key) and \(files.authority): \(reason)"
  }
}
