import COpenSSL

/// The certificate that the other end of a connection showed, which the cluster's authority signed.
final class PeerCertificate {
  private let pointer: OpaquePointer

  /// The certificate of a connection; nil before its ends agreed.
  init?(of session: OpaquePointer) {
    guard let certificate = tls_peer_certificate(session) else { return nil }
    pointer = certificate
  }

  deinit { X509_free(pointer) }

  /// Whether it carries a name: among its alternative names, letter by letter.
  func carries(_ name: String) -> Bool {
    let exactly = X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_WILDCARDS
    return X509_check_host(pointer, name, name.utf8.count, UInt32(exactly), nil) == 1
  }
}
