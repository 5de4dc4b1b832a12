import Foundation
import RaftRuntime

/// A certificate authority that issues certificates with the system's `openssl`, passing it the CA key through a pipe.
package struct CertificateAuthority {
  /// The loopback host name and addresses.
  package static let loopback = ["localhost", "127.0.0.1", "::1"]
  /// How far certificates are backdated, for machines whose clocks are behind.
  private static let clockSkew: TimeInterval = 3_600

  /// The authority's certificate, PEM.
  package let authority: String
  /// Its private key, PEM.
  package let key: String
  private let validity: (from: Date, to: Date)

  /// Creates an authority whose certificates are valid for `days` days.
  ///
  /// Throws ``CertificateError``.
  package init(days: Int) throws(CertificateError) {
    validity = (Date().addingTimeInterval(-Self.clockSkew), Date().addingTimeInterval(Double(days) * 86_400))
    let directory = try SigningDirectory(subject: "eraft authority", extensions: SigningDirectory.authority, hosts: [])
    key = try directory.makeKey()
    authority = try directory.sign(from: validity.from, to: validity.to, key: key, authority: nil)
  }

  /// An existing authority, the first one in `certificate`. What it signs expires when it does.
  package init(certificate: String, key: String) throws(CertificateError) {
    let line = try OpenSSLCommand.run(["x509", "-noout", "-enddate"], input: certificate)
      .split(whereSeparator: \.isWhitespace).joined(separator: " ")
    let formatter = DateFormatter()
    formatter.locale = Locale(identifier: "en_US_POSIX")
    formatter.timeZone = TimeZone(identifier: "UTC")
    formatter.dateFormat = "'notAfter='MMM d HH:mm:ss yyyy 'GMT'"
    guard let end = formatter.date(from: line), end > Date() else {
      throw .failed("found an authority with \(line), expected one that has not expired")
    }
    (authority, self.key) = (certificate, key)
    validity = (Date().addingTimeInterval(-Self.clockSkew), end)
  }

  /// Issues a certificate for `<name>.eraft` and the given hosts, and returns it with its key.
  ///
  /// Names that end in `.eraft` identify nodes, so `hosts` may contain no such name except the subject's own. Throws
  /// ``CertificateError``.
  package func make(
    _ name: String, reachedAt hosts: [String] = []
  ) throws(CertificateError) -> (certificate: String, key: String) {
    let identity = CertificateHost.name("\(name).eraft")
    var names = [identity]
    for text in hosts {
      guard let host = CertificateHost(text), host == identity || !host.isIdentity else { throw .host(text, of: name) }
      if !names.contains(host) { names.append(host) }
    }
    let directory = try SigningDirectory(subject: name, extensions: SigningDirectory.member, hosts: names)
    let own = try directory.makeKey()
    return (try directory.sign(from: validity.from, to: validity.to, key: key, authority: authority), own)
  }
}

/// A subject alternative name in a certificate.
enum CertificateHost: Hashable {
  case name(String)
  case address(String)

  /// Parses a DNS name or an IP address; nil for anything else.
  init?(_ text: String) {
    // An IPv6 zone ID is meaningful only on its own machine.
    let address = String(text.prefix { $0 != "%" })
    var bytes = [UInt8](repeating: 0, count: 16)
    if inet_pton(AF_INET, address, &bytes) == 1 || inet_pton(AF_INET6, address, &bytes) == 1 {
      self = .address(address)
      return
    }
    let name = (text.hasSuffix(".") ? String(text.dropLast()) : text).lowercased()
    let isName = name.utf8.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"),
        UInt8(ascii: "."), UInt8(ascii: "_"):
        true
      default: false
      }
    }
    guard isName, !name.isEmpty, name.utf8.count <= 253 else { return nil }
    self = .name(name)
  }

  /// Whether nodes could mistake the name for the identity of a node or an administrator.
  var isIdentity: Bool {
    guard case .name(let name) = self else { return false }
    return name.hasSuffix(".eraft")
  }

  /// The value as a line of openssl's configuration.
  func line(_ place: Int) -> String {
    switch self {
    case .name(let name): "DNS.\(place) = \(name)"
    case .address(let address): "IP.\(place) = \(address)"
    }
  }
}
