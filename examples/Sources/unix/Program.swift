import Logging
import RaftService
import ServiceLifecycle

/// Words that all nodes agree on.
struct Sentence: CodableStateMachine {
  var words: [String] = []

  mutating func apply(_ word: String) -> Int {
    words.append(word)
    return words.count
  }
  func answer(_ query: String) -> [String] { words.suffix(5) }
}

/// Appends a word each second.
struct Speaker: Service {
  let replica: Replica<Sentence>
  let word: String

  func run() async throws {
    while !Task.isShuttingDownGracefully {
      let count = try await replica.submit(word, within: .seconds(60))
      print("word \(count); the last ones are", try await replica.read("the last ones").joined(separator: " "))
      try await Task.sleep(for: .seconds(1))
    }
  }
}

@main
struct Program {
  /// `unix NODE [--create]`, for the nodes 1, 2 and 3, in the same directory.
  static func main() async throws {
    let node = NodeID(UInt32(CommandLine.arguments[1])!)
    var configuration = ReplicaConfiguration(
      group: "sentence", node: node, members: [1: "unix-1.socket", 2: "unix-2.socket", 3: "unix-3.socket"],
      directory: "unix-\(node.rawValue)")
    configuration.transport = UnixSockets()
    configuration.isFirstStart = CommandLine.arguments.contains("--create")
    let replica = Replica(Sentence(), configuration)
    let services: [any Service] = [replica, Speaker(replica: replica, word: "word-\(node.rawValue)")]
    try await ServiceGroup(
      services: services, gracefulShutdownSignals: [.sigterm, .sigint], logger: Logger(label: "unix")
    ).run()
  }
}
