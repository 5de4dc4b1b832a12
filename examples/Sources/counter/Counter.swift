import Logging
import RaftService
import ServiceLifecycle

/// A number that all nodes agree on.
struct Counter: CodableStateMachine {
  var total = 0

  mutating func apply(_ amount: Int) -> Int {
    total += amount
    return total
  }
  func answer(_ query: String) -> Int { total }
}

/// Adds one each second.
struct Clock: Service {
  let replica: Replica<Counter>

  func run() async throws {
    while !Task.isShuttingDownGracefully {
      print("the total is", try await replica.submit(1, within: .seconds(60)))
      try await Task.sleep(for: .seconds(1))
    }
  }
}

@main
struct Program {
  /// `counter NODE [--create]`, for the nodes 1, 2 and 3.
  static func main() async throws {
    let node = NodeID(UInt32(CommandLine.arguments[1])!)
    var configuration = ReplicaConfiguration(
      group: "counter", node: node, members: [1: "127.0.0.1:22101", 2: "127.0.0.1:22102", 3: "127.0.0.1:22103"],
      directory: "counter-\(node.rawValue)")
    configuration.isFirstStart = CommandLine.arguments.contains("--create")
    let replica = Replica(Counter(), configuration)
    let services: [any Service] = [replica, Clock(replica: replica)]
    try await ServiceGroup(
      services: services, gracefulShutdownSignals: [.sigterm, .sigint], logger: Logger(label: "counter")
    ).run()
  }
}
