import Raft

@testable import RaftStorage

extension RecoveredStorage {
  /// The recovered state, one line per item. Payloads are shown as length and checksum.
  var summary: String {
    let hard = state.hardState
    let configuration = state.snapshot.configuration
    let vote = hard.vote.map { "\($0.rawValue)" } ?? "none"
    let members = [
      configuration.voters, configuration.outgoing, configuration.learners, configuration.learnersNext,
    ].map { "\($0.map(\.rawValue))" }.joined(separator: " ")
    let last = state.snapshot.last
    var lines = [
      "term \(hard.term.rawValue), vote \(vote), commit \(hard.commit.rawValue)",
      "snapshot \(last.index.rawValue)@\(last.term.rawValue) \(members) \(snapshot.map { Self.digest((try? $0.joined) ?? []) } ?? "none")",
      "discarded \(discarded.map { "\($0.file) from \($0.offset)" } ?? "nothing")",
    ]
    for (place, entry) in state.entries.enumerated() {
      let what =
        switch entry.payload {
        case .empty: "empty"
        case .command(let bytes): "command \(Self.digest(bytes))"
        case .configuration(let change):
          "configuration \(change.transition) \(change.steps.map { "\($0)" }.joined(separator: " "))"
        }
      lines.append("\(last.index.rawValue + UInt64(place) + 1)@\(entry.term.rawValue) \(what)")
    }
    return lines.joined(separator: "\n") + "\n"
  }

  private static func digest(_ bytes: [UInt8]) -> String {
    "\(bytes.count) \(String(bytes.withUnsafeBytes { CRC32C.checksum($0) }, radix: 16))"
  }
}
