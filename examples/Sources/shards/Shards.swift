import Logging
import RaftService
import ServiceLifecycle

/// An account. Each has its own Raft group.
struct Account: CodableStateMachine {
  var balance = 0

  mutating func apply(_ amount: Int) -> Int {
    balance += amount
    return balance
  }
  func answer(_ query: String) -> Int { balance }
}

/// Waits until all groups respond, pays into some of them in a closed loop, and prints the throughput.
struct Payments: Service {
  let replica: Replica<Account>
  let busy: Int
  let clients: Int
  let seconds: Int

  func run() async throws {
    // Each node reads a third of the groups, which waits for their elections.
    let began = ContinuousClock.now
    let node = Int(replica.configuration.node.rawValue)
    _ = try await each(clients) { client in
      for group in stride(from: client * 3 + node - 1, to: replica.configuration.groups, by: clients * 3) {
        _ = try await replica.read("balance", in: GroupID(UInt16(group)), within: .seconds(120))
      }
    }
    print("all groups answer after", ContinuousClock.now - began)
    let end = ContinuousClock.now + .seconds(seconds)
    let payments = try await each(clients) { client in
      var count = 0
      while ContinuousClock.now < end {
        _ = try await replica.submit(1, in: GroupID(UInt16((client * 3 + node + count) % busy)), within: .seconds(60))
        count += 1
      }
      return count
    }
    print(payments.reduce(0, +) / seconds, "payments/s")
    // Stay up: the other nodes' payments may need this node for a quorum.
    try await gracefulShutdown()
  }

  private func each<Result: Sendable>(
    _ count: Int, _ work: @escaping @Sendable (Int) async throws -> Result
  ) async throws -> [Result] {
    try await withThrowingTaskGroup(of: Result.self) { tasks in
      for client in 0..<count { tasks.addTask { try await work(client) } }
      return try await tasks.reduce(into: []) { $0.append($1) }
    }
  }
}

@main
struct Program {
  /// `shards NODE GROUPS BUSY CLIENTS SECONDS`, for the nodes 1, 2 and 3, with empty data directories.
  static func main() async throws {
    let numbers = CommandLine.arguments.dropFirst().map { Int($0)! }
    let node = NodeID(UInt32(numbers[0]))
    var configuration = ReplicaConfiguration(
      group: "shards", node: node, members: [1: "127.0.0.1:22301", 2: "127.0.0.1:22302", 3: "127.0.0.1:22303"],
      directory: "shards-\(node.rawValue)", isFirstStart: true)
    configuration.groups = numbers[1]
    let replica = Replica(Account(), configuration)
    let payments = Payments(replica: replica, busy: numbers[2], clients: numbers[3], seconds: numbers[4])
    try await ServiceGroup(
      services: [replica, payments], gracefulShutdownSignals: [.sigterm, .sigint], logger: Logger(label: "shards")
    ).run()
  }
}
