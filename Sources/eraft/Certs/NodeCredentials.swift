import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftKeyValueNode
import RaftRuntime

/// The TLS files of a node that joins a group: `node-<n>.pem` and `node-<n>.key`, next to those of an existing node.
struct NodeCredentials {
  let files: TLSFiles
  /// The files to write; none if the certificate was issued in advance.
  let issued: [(path: String, text: String, mode: mode_t)]

  /// Finds the node's certificate, or issues one with the authority's key.
  init(for node: NodeConfiguration, nextTo existing: TLSFiles, authorityKey: String?) throws {
    let name = "node-\(node.node.rawValue)"
    files = existing.siblings(named: name)
    if [files.certificate, files.key].contains(where: FileManager.default.fileExists) {
      _ = try TransportSecurity.reading(files)
      issued = []
      return
    }
    let keyPath = authorityKey ?? TLSFiles.path("authority.key", nextTo: existing.authority)
    guard authorityKey != nil || FileManager.default.fileExists(atPath: keyPath) else {
      throw CommandProblem(
        text:
          "the group uses TLS: found neither \(files.certificate) nor \(keyPath) to issue it with; pass --authority-key, "
          + "or see \"Certificates\" in docs/guides/service/operations.md",
        code: .unusable)
    }
    let authority = try CertificateAuthority(certificate: Self.read(existing.authority), key: Self.read(keyPath))
    let (certificate, key) = try authority.make(name, reachedAt: CertificateAuthority.loopback + [node.listen.host])
    issued = [(files.certificate, certificate, 0o644), (files.key, key, 0o600)]
  }

  private static func read(_ path: String) throws -> String {
    do { return try String(contentsOfFile: path, encoding: .utf8) } catch {
      throw CommandProblem(text: "cannot open \(path): \(ErrorText.reason(error))", code: .unusable)
    }
  }
}

extension TLSFiles {
  /// The files of another owner, where `eraft certs` writes them.
  func siblings(named name: String) -> TLSFiles {
    var files = self
    files.certificate = Self.path("\(name).pem", nextTo: certificate)
    files.key = Self.path("\(name).key", nextTo: key)
    return files
  }

  fileprivate static func path(_ name: String, nextTo other: String) -> String {
    URL(fileURLWithPath: other).deletingLastPathComponent().appendingPathComponent(name).path
  }
}
