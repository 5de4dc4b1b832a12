import Foundation
import RaftRuntime
import RaftSystem

/// A temporary directory for one certificate, deleted with this value: openssl's configuration, its database and the
/// signing request. It never contains a key.
final class SigningDirectory {
  /// The X.509 extensions of the authority's certificate.
  static let authority = """
    basicConstraints = critical, CA:TRUE, pathlen:0
    keyUsage = critical, keyCertSign, cRLSign
    subjectKeyIdentifier = hash
    """
  /// The X.509 extensions of node, administrator and client certificates.
  static let member = """
    basicConstraints = critical, CA:FALSE
    keyUsage = critical, digitalSignature
    extendedKeyUsage = serverAuth, clientAuth
    subjectKeyIdentifier = hash
    authorityKeyIdentifier = keyid:always
    """

  private let directory: String

  init(subject: String, extensions: String, hosts: [CertificateHost]) throws(CertificateError) {
    var template = Array((NSTemporaryDirectory() + "/eraft-certificate-XXXXXX").utf8CString)
    // The directory is accessible only to its owner.
    guard mkdtemp(&template) != nil else {
      throw .failed("\(NSTemporaryDirectory()): cannot create a directory: \(SystemError.reason())")
    }
    directory = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    let names = hosts.enumerated().map { place, host in host.line(place) }
    try write(
      """
      [req]
      prompt = no
      distinguished_name = subject
      [subject]
      CN = \(subject)
      [ca]
      default_ca = signing
      [signing]
      database = \(SigningDirectory.quoted(directory + "/signed"))
      new_certs_dir = \(SigningDirectory.quoted(directory))
      default_md = sha256
      rand_serial = yes
      unique_subject = no
      policy = policy
      [policy]
      commonName = supplied
      [extensions]
      \(extensions)
      \(names.isEmpty ? "" : "subjectAltName = @hosts\n[hosts]\n" + names.joined(separator: "\n"))

      """, "configuration")
    try write("", "signed")
  }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  /// Generates a key and its certificate signing request.
  func makeKey() throws(CertificateError) -> String {
    try OpenSSLCommand.run([
      "req", "-new", "-config", "\(directory)/configuration", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
      "-nodes", "-keyout", "/dev/stdout", "-out", "\(directory)/request",
    ])
  }

  /// Signs the request with an authority's key, or self-signs it if there is no authority yet.
  func sign(from: Date, to: Date, key: String, authority: String?) throws(CertificateError) -> String {
    var signer = ["-selfsign"]
    if let authority {
      try write(authority, "authority")
      signer = ["-cert", "\(directory)/authority"]
    }
    _ = try OpenSSLCommand.run(
      [
        "ca", "-config", "\(directory)/configuration", "-batch", "-notext", "-keyfile", "/dev/stdin",
        "-in", "\(directory)/request", "-out", "\(directory)/certificate", "-extensions", "extensions",
        "-startdate", SigningDirectory.text(of: from), "-enddate", SigningDirectory.text(of: to),
      ] + signer, input: key)
    do {
      return try String(contentsOfFile: "\(directory)/certificate", encoding: .utf8)
    } catch {
      throw .failed("\(error)")
    }
  }

  private func write(_ text: String, _ name: String) throws(CertificateError) {
    do {
      try text.write(toFile: "\(directory)/\(name)", atomically: false, encoding: .utf8)
    } catch {
      throw .failed("\(error)")
    }
  }

  /// Quotes a text for openssl's configuration.
  private static func quoted(_ text: String) -> String {
    String(text.flatMap { "\\$#'\"`".contains($0) ? ["\\", $0] : [$0] })
  }

  /// Formats a time as in a certificate's validity period.
  private static func text(of date: Date) -> String {
    let formatter = DateFormatter()
    formatter.locale = Locale(identifier: "en_US_POSIX")
    formatter.timeZone = TimeZone(identifier: "UTC")
    formatter.dateFormat = "yyyyMMddHHmmss'Z'"
    return formatter.string(from: date)
  }
}
