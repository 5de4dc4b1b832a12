import COpenSSL

/// The SHA-256 digest in hexadecimal, as `sha256sum` prints it.
package func sha256Hex(_ bytes: [UInt8]) -> String {
  let hasher = SHA256Hasher()
  hasher.update(bytes)
  return hasher.finish()
}

/// Computes a SHA-256 digest incrementally.
package final class SHA256Hasher {
  private let context = EVP_MD_CTX_new()

  package init() {
    let status = EVP_DigestInit_ex(context, EVP_sha256(), nil)
    precondition(status == 1, "OpenSSL does not provide SHA-256")
  }

  deinit { EVP_MD_CTX_free(context) }

  package func update(_ bytes: [UInt8]) { EVP_DigestUpdate(context, bytes, bytes.count) }

  /// The digest in hexadecimal. Call it once.
  package func finish() -> String {
    var digest = [UInt8](repeating: 0, count: 32)
    EVP_DigestFinal_ex(context, &digest, nil)
    return digest.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
  }
}
