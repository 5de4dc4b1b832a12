import COpenSSL
import Glibc
import RaftNodeConfig
import RaftSystem

/// The TLS state that all connections of a process share: its certificate, its key and the trusted authority.
///
/// After setup OpenSSL only reads it, and reference-counts it itself, hence `@unchecked Sendable`.
final class TLSContext: @unchecked Sendable {
  let pointer: OpaquePointer

  /// Loads the PEM files.
  init(_ files: TLSFiles) throws(TLSFailure) {
    for file in [files.certificate, files.key, files.authority] where access(file, R_OK) != 0 {
      throw TLSFailure("\(file): \(SystemError.reason())")
    }
    // Skip cleanup at process exit, when event loops may still be running.
    OPENSSL_init_crypto(UInt64(OPENSSL_INIT_NO_ATEXIT), nil)
    ERR_clear_error()
    guard let context = SSL_CTX_new(TLS_method()) else { throw TLSFailure("cannot initialise OpenSSL") }
    pointer = context
    guard tls_restrict(context) == 1 else { throw TLSFailure("the system's OpenSSL does not support TLS 1.3") }
    guard SSL_CTX_use_certificate_chain_file(context, files.certificate) == 1 else {
      throw TLSFailure("\(files.certificate) contains no valid PEM certificate")
    }
    var isEncrypted = false
    guard TLSContext.useKey(files.key, in: context, &isEncrypted) else {
      throw TLSFailure(ofKey: files.key, for: files.certificate, isEncrypted: isEncrypted)
    }
    // OpenSSL keeps one certificate and key per algorithm, and checks a key only against the certificate of the same
    // algorithm.
    guard SSL_CTX_check_private_key(context) == 1 else {
      throw TLSFailure(mismatchedKey: files.key, for: files.certificate)
    }
    guard SSL_CTX_load_verify_locations(context, files.authority, nil) == 1 else {
      throw TLSFailure("\(files.authority) contains no valid PEM certificate")
    }
    // Both ends present a certificate. The name that it must carry depends on the identity in the peer's handshake
    // frame.
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nil)
  }

  deinit { SSL_CTX_free(pointer) }

  private static func useKey(_ file: String, in context: OpaquePointer, _ isEncrypted: inout Bool) -> Bool {
    withUnsafeMutablePointer(to: &isEncrypted) { isEncrypted in
      // By default OpenSSL would prompt for a passphrase on the terminal.
      SSL_CTX_set_default_passwd_cb(context) { _, _, _, isEncrypted in
        isEncrypted?.storeBytes(of: true, as: Bool.self)
        return -1
      }
      SSL_CTX_set_default_passwd_cb_userdata(context, isEncrypted)
      defer { SSL_CTX_set_default_passwd_cb_userdata(context, nil) }
      return SSL_CTX_use_PrivateKey_file(context, file, SSL_FILETYPE_PEM) == 1
    }
  }
}
