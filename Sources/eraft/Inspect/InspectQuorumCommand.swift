import ArgumentParser
import Foundation

/// `eraft inspect quorum FILE`: computes commit indexes and vote results with the Raft core's quorum logic.
struct InspectQuorumCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "quorum",
    abstract: "Compute commit indexes and vote results for quorum configurations.",
    discussion: """
      FILE holds a JSON list of cases such as

        {"kind": "joint", "c": [1, 2, 3], "cj": [3, 4],
         "acked": {"1": 12, "3": 7, "4": 9}, "votes": {"1": true}}

      kind   majority, or joint for a configuration with two halves
      c      the ids of the voters; with joint, of the incoming half
      cj     the ids of the outgoing half; only with joint
      acked  by id, the last index that the voter acknowledged
      votes  by id, whether the voter granted its vote

      The output is a JSON list with one object per case: {"committed": 7, "vote": "pending"}. committed is present \
      if the case has acked, and vote (won, lost or pending) if it has votes. Ids and indexes are integers from 0 \
      to 2^64 - 1.

      As in etcd's quorum package, a voter missing from acked has acknowledged index 0, a voter missing from votes \
      has not voted yet, and entries for non-voters are ignored. A half without voters wins every vote and has \
      committed every index, so in a joint configuration the other half decides. With no voters at all, committed \
      is the string "infinity".

      Exit codes: 0 success; 2 invalid input (one line on standard error gives the reason).
      """
  )

  @Argument(help: "The file with the cases; - for standard input.", completion: .file(extensions: ["json"]))
  var file: String

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    do throws(QuorumInputProblem) {
      var reader = QuorumCaseReader(source: file == "-" ? "standard input" : file)
      let decisions = try reader.decisions(of: try InputFile.bytes(of: file, source: reader.source))
      guard !decisions.isEmpty else { return CommandOutcome(output: ["[]"]) }
      return CommandOutcome(output: ["[", decisions.map { "  " + $0 }.joined(separator: ",\n"), "]"])
    } catch {
      return CommandOutcome(errors: [error.description], code: .unusable)
    }
  }
}

/// Reads a whole file of a bounded size.
enum InputFile {
  /// The largest file that is read.
  static let limit = 64 << 20

  /// The bytes of a file, or of standard input for `-`.
  static func bytes(of path: String, source: String) throws(QuorumInputProblem) -> [UInt8] {
    guard let file = path == "-" ? .standardInput : FileHandle(forReadingAtPath: path) else {
      throw QuorumInputProblem(source: source, found: "a file that cannot be opened", expected: "a JSON file")
    }
    var data = Data()
    do {
      while data.count <= limit, let block = try file.read(upToCount: 1 << 20), !block.isEmpty { data.append(block) }
    } catch {
      throw QuorumInputProblem(source: source, found: "a file that cannot be read", expected: "a JSON file")
    }
    guard data.count <= limit else {
      throw QuorumInputProblem(
        source: source, found: "more than \(limit >> 20) MiB", expected: "at most \(limit >> 20) MiB")
    }
    return Array(data)
  }
}
