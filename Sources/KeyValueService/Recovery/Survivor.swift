import Foundation
import Raft
import RaftNodeFiles
import RaftStorage

/// A stopped member of a group that lost its majority, and its storage. The member cannot start while this value
/// exists.
package struct Survivor: Sendable {
  /// The path of its node's file.
  package let file: String
  /// The configuration as written in the file, with paths relative to it.
  let written: NodeConfiguration
  /// The member's directory.
  let data: String
  let storage: StoppedStorage<DiskFiles>

  /// Reads a member's node file and storage.
  package init(file: String, format: any NodeFileFormat.Type) throws(GroupRecoveryError) {
    self.file = file
    let configuration = try Survivor.configuration(in: file, format: format)
    do {
      written = try format.parse(String(contentsOfFile: file, encoding: .utf8), source: file)
    } catch {
      throw .unusable("\(file): \(error)")
    }
    guard let data = configuration.data else {
      throw .unusable("\(file): found a node without `data`, expected a member")
    }
    self.data = data
    do throws(StorageError) {
      var files = try DiskFiles(existing: data + "/log")
      storage = try StoppedStorage(in: &files)
    } catch {
      if case .locked = error { throw .running(configuration.node) }
      throw .refused("node \(configuration.node.rawValue), \(data): \(error)")
    }
    let expected = (written.cluster, written.node)
    guard (storage.identity.cluster, storage.identity.node) == expected else {
      throw .refused(
        "\(data) is the storage of \(storage.identity), but \(file) says node \(expected.1.rawValue) of cluster \(expected.0)"
      )
    }
  }

  /// The member.
  package var node: NodeID { written.node }
  /// The last entry of its log, which decides which survivor is the most up to date.
  package var last: LogPosition { storage.last }
  /// The last entry that it knew to be committed.
  package var commit: LogIndex {
    max(storage.recovered.state.hardState.commit, storage.recovered.state.snapshot.last.index)
  }
  package var isWitness: Bool { storage.recovered.state.snapshot.configuration.isWitness(node) }
  package var term: Term { storage.recovered.state.hardState.term }

  /// This member's storage with the longer log of a witness; nil if the witness has dropped entries that this one lacks.
  func storage(continuedBy witness: Survivor) -> RecoveredStorage? {
    var recovered = storage.recovered
    let (own, other) = (recovered.state.snapshot.last, witness.storage.recovered.state)
    let overlap = other.snapshot.last.index - own.index
    if overlap > 0 {
      guard overlap <= recovered.state.entries.count,
        recovered.state.entries[overlap - 1].term == other.snapshot.last.term
      else { return nil }
    }
    recovered.state.entries =
      Array(recovered.state.entries.prefix(max(0, overlap))) + other.entries.dropFirst(max(0, -overlap))
    recovered.state.hardState.term = max(term, witness.term)
    return recovered
  }

  /// The configuration in a node's file.
  package static func configuration(in file: String, format: any NodeFileFormat.Type) throws(GroupRecoveryError)
    -> NodeConfiguration
  {
    do throws(SpecError) {
      return try format.load(path: file)
    } catch {
      throw .unusable(error.problems.map(\.description).joined(separator: "\n"))
    }
  }

  /// The other node files in the folders of `files`, each with its configuration.
  static func filesBeside(
    _ files: [String], format: any NodeFileFormat.Type
  ) -> [(file: String, configuration: NodeConfiguration)] {
    let named = Set(files.map { URL(fileURLWithPath: $0).standardizedFileURL.path })
    let folders = Set(named.map { URL(fileURLWithPath: $0).deletingLastPathComponent().path }).sorted()
    return folders.flatMap { folder in
      ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []).sorted()
        .filter { $0.hasSuffix(".yaml") && !named.contains("\(folder)/\($0)") }
        .compactMap { name in (try? format.load(path: "\(folder)/\(name)")).map { ("\(folder)/\(name)", $0) } }
    }
  }
}

/// Why a group is not recovered.
package enum GroupRecoveryError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The input is invalid.
  case unusable(String)
  /// The recovery would be unsafe, or is unnecessary.
  case refused(String)
  /// A member whose storage was found is still running.
  case running(NodeID)

  /// What is wrong, and what to do.
  package var description: String {
    switch self {
    case .unusable(let text), .refused(let text): text
    case .running(let node): "node \(node.rawValue) is running: stop it first"
    }
  }
}
