import COpenSSL

/// A TLS error, as a readable message.
struct TLSFailure: Error, Hashable {
  let words: String

  init(_ words: String) { self.words = words }

  /// Why a private key cannot be used.
  init(ofKey key: String, for certificate: String, isEncrypted: Bool) {
    if isEncrypted {
      self.init("\(key) is encrypted, expected a private key without a passphrase")
    } else if tls_failed_library() == ERR_LIB_X509 {
      self.init(mismatchedKey: key, for: certificate)
    } else {
      self.init("\(key) contains no valid PEM private key")
    }
  }

  /// A valid private key that belongs to another certificate.
  init(mismatchedKey key: String, for certificate: String) {
    words = "\(key) is not the private key of \(certificate)"
  }

  /// Why the TLS handshake or the session failed.
  init(of session: OpaquePointer) {
    let verdict = Int32(truncatingIfNeeded: SSL_get_verify_result(session))
    words = verdict == X509_V_OK ? TLSFailure.words(tls_failure()) : TLSFailure.words(verdict: verdict)
  }

  /// Describes a certificate verification error.
  private static func words(verdict: Int32) -> String {
    switch verdict {
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY,
      X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE, X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT,
      X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN, X509_V_ERR_CERT_SIGNATURE_FAILURE:
      "the peer's certificate is not signed by the cluster's authority"
    case X509_V_ERR_CERT_HAS_EXPIRED: "the peer's certificate has expired"
    case X509_V_ERR_CERT_NOT_YET_VALID: "the peer's certificate is not valid yet, by this machine's clock"
    default:
      "the peer's certificate is invalid: \(String(cString: X509_verify_cert_error_string(Int(verdict))))"
    }
  }

  /// Describes an OpenSSL reason code.
  private static func words(_ reason: Int32) -> String {
    switch reason {
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA: "the peer does not accept this certificate: another authority signed it"
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED: "the peer reports that this certificate has expired"
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE, SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN,
      SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
      "the peer does not accept this certificate"
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED: "the peer requires a certificate"
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE: "the peer presented no certificate"
    case SSL_R_UNSUPPORTED_PROTOCOL, SSL_R_TLSV1_ALERT_PROTOCOL_VERSION: "the peer does not support TLS 1.3"
    case SSL_R_WRONG_VERSION_NUMBER, SSL_R_HTTP_REQUEST, SSL_R_HTTPS_PROXY_REQUEST: "the peer does not use TLS"
    default: "the TLS handshake failed"
    }
  }
}
