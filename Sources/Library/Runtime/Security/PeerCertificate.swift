import COpenSSL

/// The certificate that the peer presented, signed by the cluster's authority.
final class PeerCertificate {
  private let pointer: OpaquePointer

  /// The peer certificate of a connection; nil before the TLS handshake has completed.
  init?(of session: OpaquePointer) {
    guard let certificate = tls_peer_certificate(session) else { return nil }
    pointer = certificate
  }

  deinit { X509_free(pointer) }

  /// Whether one of its subject alternative names matches exactly.
  func carries(_ name: String) -> Bool {
    let exactly = X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_WILDCARDS
    return X509_check_host(pointer, name, name.utf8.count, UInt32(exactly), nil) == 1
  }
}
