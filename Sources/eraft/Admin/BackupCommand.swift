import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftKeyValue
import RaftKeyValueNode
import RaftRuntime
import RaftStorage
import RaftWire
import Synchronization

/// `eraft admin backup`: writes the state of a running group to a file.
struct BackupCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup",
    abstract: "Back up the state of a running group to a file.",
    discussion: """
      The backup includes every write that was acknowledged before the command started. It is taken from a follower \
      if possible, and the group keeps serving. FILE appears only once it is complete and durable. `eraft inspect \
      backup` verifies it, and `eraft admin restore` creates a new group from it.
      """)

  @OptionGroup var options: AdminOptions
  @Argument(help: "The output file, which must not exist.", completion: .file())
  var file: String
  @Option(help: "The ID of the member to back up; by default a follower.")
  var from: UInt32?

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    var reasons: [String] = []
    for source in try await sources(in: group) {
      let sink = try BackupSink(file, cluster: group.configuration.cluster)
      do {
        let last = try await group.copyState(of: source, sink.append)
        let bytes = try sink.finish()
        return CommandOutcome(
          output: [
            "\(file): the state up to index \(last.index) of term \(last.term), from node \(source.node.rawValue), "
              + "\(bytes) bytes"
          ])
      } catch {
        sink.abandon()
        switch error {
        case let error as StorageError: throw CommandProblem(text: "\(file): \(error)")
        case let refusal as AdminRejection:
          reasons.append("node \(source.node.rawValue): \(ErrorText.message(refusal))")
        default: reasons.append("node \(source.node.rawValue): \(error)")
        }
      }
    }
    throw CommandProblem(text: "no member could provide its state: \(reasons.joined(separator: "; "))")
  }

  /// The members to copy from, followers first because they are less loaded.
  private func sources(in group: AdministeredGroup) async throws -> [KnownNode] {
    if let from { return [try await group.known(NodeID(from))] }
    var (followers, leaders): ([KnownNode], [KnownNode]) = ([], [])
    for known in group.nodes where known.role.isMember {
      guard let status = try? await group.status(of: known), status.configuration?.isWitness(known.node) != true else {
        continue
      }
      if status.part == .leader { leaders.append(known) } else { followers.append(known) }
    }
    guard !followers.isEmpty || !leaders.isEmpty else {
      throw CommandProblem(text: "no member responds", code: .unusable)
    }
    return followers + leaders
  }
}

/// Writes a backup file as the parts of the state arrive.
private final class BackupSink: Sendable {
  private struct State {
    var files: DiskFiles
    var writer: BackupWriter<DiskFiles>?
  }

  private let name: String
  private let cluster: ClusterID
  private let state: Mutex<State>

  init(_ path: String, cluster: ClusterID) throws {
    let url = URL(fileURLWithPath: path)
    name = url.lastPathComponent
    self.cluster = cluster
    do throws(StorageError) {
      let files = try DiskFiles(existing: url.deletingLastPathComponent().path)
      // Fail before sending any request to the group.
      if try files.list().contains(name) {
        throw .file(FileError(operation: "create", file: name, reason: .exists))
      }
      state = Mutex(State(files: files))
    } catch {
      throw CommandProblem(text: "\(path): \(error)", code: .unusable)
    }
  }

  func append(_ part: StatePart) throws {
    try state.withLock { state in
      if state.writer == nil {
        state.writer = try BackupWriter(
          name, BackupDescription(cluster: cluster, last: part.last), mark: .random(in: .min ... .max), in: &state.files
        )
      }
      try state.writer!.append(part.bytes, in: &state.files)
    }
  }

  /// Makes the file durable and gives it its final name. Returns its size in bytes.
  func finish() throws -> Int {
    try state.withLock { state in
      guard state.writer != nil else { throw CommandProblem(text: "the member sent no state") }
      return try state.writer!.finish(in: &state.files)
    }
  }

  /// Removes what was written.
  func abandon() {
    state.withLock { state in
      if let writer = state.writer { try? state.files.remove(writer.unfinishedName) }
    }
  }
}
