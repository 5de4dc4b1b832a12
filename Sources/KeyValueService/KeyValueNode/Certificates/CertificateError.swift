import RaftRuntime

/// Why a certificate cannot be made.
package enum CertificateError: Error, Sendable, Hashable, CustomStringConvertible {
  /// The system has no `openssl`.
  case noCommand
  /// Running `openssl` or accessing one of its files failed, with this message.
  case failed(String)
  /// A host that is not a name or an address, or whose name is reserved for another identity.
  case host(String, of: String)

  package var description: String {
    switch self {
    case .noCommand:
      "the openssl command, which generates the certificates, was not found: install the package openssl "
        + "(on Debian and Ubuntu: apt-get install openssl)"
    case .failed(let said):
      "openssl failed to generate a certificate: " + said.split(whereSeparator: \.isNewline).joined(separator: "; ")
    case .host(let host, let owner):
      "the certificate of \(owner): found the host \(host), expected an address, or a name that does not end in .eraft: "
        + "such names are reserved for node identities"
    }
  }
}
