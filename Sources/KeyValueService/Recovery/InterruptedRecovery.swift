import Foundation
import Raft
import RaftNodeFiles
import RaftStorage

/// A recovery that stopped after replacing some of the node files, but not all. It must be completed, because the new
/// group depends on all of its members.
package struct InterruptedRecovery: Sendable {
  /// The new group.
  package let cluster: ClusterID
  /// The files that are still the old ones.
  package let files: [String]
  private let replacements: [FileReplacement]

  /// Looks for an interrupted recovery next to the given node files; nil if there is none.
  ///
  /// Throws ``GroupRecoveryError`` when a directory cannot be read.
  package init?(at files: [String], format: any NodeFileFormat.Type) throws(GroupRecoveryError) {
    let settled =
      (files.compactMap { try? format.load(path: $0) }
      + Survivor.filesBeside(files, format: format).map(\.configuration))
      .map(\.cluster)
    var found: [(file: String, replacement: FileReplacement, cluster: ClusterID)] = []
    for file in files {
      for replacement in try InterruptedRecovery.waiting(for: file) {
        // A recovery that no node has committed never took effect, and never will. A node that is already in the new
        // group, however it joined, has its own storage there.
        guard let next = try? format.load(path: InterruptedRecovery.folder(of: file) + "/" + replacement.newName),
          settled.contains(next.cluster), (try? format.load(path: file))?.cluster != next.cluster
        else { continue }
        found.append((file, replacement, next.cluster))
      }
    }
    guard let cluster = found.first?.cluster else { return nil }
    self.cluster = cluster
    let ours = found.filter { $0.cluster == cluster }
    (self.files, replacements) = (ours.map(\.file), ours.map(\.replacement))
  }

  /// Commits the remaining node files.
  ///
  /// Throws ``GroupRecoveryError`` when a disk fails.
  package func finish() throws(GroupRecoveryError) {
    for (file, replacement) in zip(files, replacements) {
      do throws(StorageError) {
        var folder = try DiskFiles(existing: InterruptedRecovery.folder(of: file))
        try replacement.commit(in: &folder)
      } catch {
        throw .refused("\(error)")
      }
    }
  }

  private static func waiting(for file: String) throws(GroupRecoveryError) -> [FileReplacement] {
    do throws(StorageError) {
      var files = try DiskFiles(existing: folder(of: file))
      return try FileReplacement.waiting(for: URL(fileURLWithPath: file).lastPathComponent, in: &files)
    } catch {
      throw .unusable("\(error)")
    }
  }

  private static func folder(of file: String) -> String {
    URL(fileURLWithPath: file).deletingLastPathComponent().path
  }
}
