import Foundation
import RaftExperiment
import Testing

@testable import RaftKeyValueNode
@testable import RaftRuntime

/// Certificates, as validated by strict clients.
struct CertificateTests {
  private static let hosts = CertificateAuthority.loopback + ["Machine-1.example.", "10.0.0.7", "fd00::7%eth0"]

  @Test func opensslAcceptsThemForEachNameAndNoOther() throws {
    let folder = try CertificateFolder(CertificateAuthority(days: 3_650), names: ["node-1"], reachedAt: Self.hosts)
    let files = folder.files("node-1")
    func verify(_ option: String, _ host: String) throws {
      _ = try OpenSSLCommand.run(
        ["verify", "-x509_strict", "-CAfile", files.authority, option, host, files.certificate])
    }
    for name in ["node-1.eraft", "localhost", "machine-1.example"] { try verify("-verify_hostname", name) }
    for address in ["127.0.0.1", "::1", "10.0.0.7", "fd00::7"] { try verify("-verify_ip", address) }
    #expect(throws: CertificateError.self) { try verify("-verify_hostname", "node-2.eraft") }
    #expect(throws: CertificateError.self) { try verify("-verify_ip", "10.0.0.8") }
  }

  @Test(.enabled(if: Python.isThere, "there is no python3")) func pythonAcceptsThem() throws {
    let folder = try CertificateFolder(
      CertificateAuthority(days: 1), names: ["node-1", "client"], reachedAt: Self.hosts)
    let (node, client) = (folder.files("node-1"), folder.files("client"))
    for host in ["localhost", "127.0.0.1", "::1", "machine-1.example"] {
      let said = try Python.run(
        Python.handshake,
        [node.authority, node.certificate, node.key, client.certificate, client.key, host])
      #expect(said == "agreed\n")
    }
    let said = try Python.run(
      Python.handshake, [node.authority, node.certificate, node.key, client.certificate, client.key, "elsewhere"])
    #expect(said.contains("Hostname mismatch"))
  }

  /// Nodes identify each other by these names, so a certificate with another node's name would allow impersonation.
  @Test(arguments: ["node-2.eraft", "admin.eraft", "ADMIN.eraft.", "a b", "a\nDNS.9 = admin.eraft", ""])
  func aHostNameCannotAddAnotherIdentityToACertificate(host: String) throws {
    let issuer = try CertificateAuthority(days: 1)
    #expect(throws: CertificateError.host(host, of: "node-1")) { try issuer.make("node-1", reachedAt: [host]) }
  }

  @Test func aHostMayHaveTheNameOfItsOwnNode() throws {
    let hosts = ["node-1.eraft", "localhost"]
    let folder = try CertificateFolder(CertificateAuthority(days: 1), names: ["node-1"], reachedAt: hosts)
    let text = try OpenSSLCommand.run(
      ["x509", "-noout", "-ext", "subjectAltName", "-in", folder.files("node-1").certificate])
    #expect(text.contains("DNS:node-1.eraft, DNS:localhost\n"))
  }
}

/// The system's Python.
private enum Python {
  static var isThere: Bool { (try? run("print()", [])) != nil }

  /// Runs a Python program and returns its output. Throws if it fails.
  static func run(_ program: String, _ arguments: [String]) throws -> String {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    process.arguments = ["python3", "-c", program] + arguments
    let output = Pipe()
    process.standardOutput = output
    try process.run()
    let said = try output.fileHandleForReading.readToEnd() ?? Data()
    process.waitUntilExit()
    guard process.terminationStatus == 0 else { throw TestProblem("python3 ended with \(process.terminationStatus)") }
    return String(decoding: said, as: UTF8.self)
  }

  /// A handshake in memory between the default contexts, as strict as those of Python 3.13 in every version.
  static let handshake = """
    import ssl, sys
    authority, certificate, key, own, own_key, host = sys.argv[1:]
    server = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=authority)
    server.load_cert_chain(certificate, key)
    server.verify_mode = ssl.CERT_REQUIRED
    client = ssl.create_default_context(cafile=authority)
    client.load_cert_chain(own, own_key)
    for context in (server, client):
        context.verify_flags |= ssl.VERIFY_X509_STRICT
    up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
    sides = [client.wrap_bio(down, up, server_hostname=host), server.wrap_bio(up, down, server_side=True)]
    try:
        while sides:
            for side in list(sides):
                try:
                    side.do_handshake()
                    sides.remove(side)
                except ssl.SSLWantReadError:
                    pass
        print("agreed")
    except ssl.SSLError as error:
        print(error)
    """
}
