import Dispatch
import Logging
import RaftService
import ServiceLifecycle

/// Transfers money in a loop, and logs each request and response with a timestamp.
struct Customer: Service {
  let replica: Replica<Bank>
  let name: String

  func run() async throws {
    // Cancel the calls in flight at shutdown.
    await cancelWhenGracefulShutdown {
      var count = 0
      while !Task.isCancelled {
        count += 1
        await moveMoney("\(name).\(count)")
        await lookAtBalances()
        try? await Task.sleep(for: .milliseconds(20))
      }
    }
  }

  private func moveMoney(_ name: String) async {
    let transfer = Bank.Transfer(
      name: name, from: .random(in: 0..<8), to: .random(in: 0..<8), amount: .random(in: 1...60))
    print("ask", now, name, transfer.from, transfer.to, transfer.amount)
    do throws(ReplicaError) {
      let receipt = try await replica.submit(transfer)
      print("told", now, name, receipt.transfers, receipt.left)
    } catch {
      print("error", now, name, error.mayHaveHappened ? "open" : "never", error)
    }
  }

  private func lookAtBalances() async {
    let began = now
    guard let found = try? await replica.read(.balances) else { return }
    print("read", began, now, found.count, found.balances.map(String.init).joined(separator: ","))
  }

  /// A monotonic clock that all processes of a machine share.
  private var now: UInt64 { DispatchTime.now().uptimeNanoseconds }
}

/// Prints this node's transfers, once it has applied all acknowledged ones.
struct Auditor: Service {
  let replica: Replica<Bank>

  func run() async throws {
    var next = 0
    let count = try await replica.read(.balances, within: .seconds(60)).count
    while next < count {
      let found = try await replica.read(.transfers(from: next), .local, within: .seconds(60))
      for transfer in found.transfers { print("took", transfer.name, transfer.from, transfer.to, transfer.amount) }
      next += found.transfers.count
    }
    print("end", count)
    try await gracefulShutdown()
  }
}

@main
struct Program {
  /// `bank NODE [--create | --audit]`, for the nodes 1, 2 and 3.
  static func main() async throws {
    let node = NodeID(UInt32(CommandLine.arguments[1])!)
    var configuration = ReplicaConfiguration(
      group: "bank", node: node, members: [1: "127.0.0.1:22301", 2: "127.0.0.1:22302", 3: "127.0.0.1:22303"],
      directory: "bank-\(node.rawValue)")
    configuration.isFirstStart = CommandLine.arguments.contains("--create")
    // On loopback, short timeouts are safe and make failover fast.
    configuration.settings.heartbeatInterval = .milliseconds(30)
    configuration.settings.electionTimeout = .milliseconds(150)...(.milliseconds(300))
    let replica = Replica(Bank(), configuration)
    let start = UInt32.random(in: 0 ... .max)
    let others: [any Service] =
      CommandLine.arguments.contains("--audit")
      ? [Auditor(replica: replica)]
      : (1...4).map { Customer(replica: replica, name: "\(node.rawValue)-\(start)-\($0)") }
    try await ServiceGroup(
      services: [replica] + others, gracefulShutdownSignals: [.sigterm, .sigint], logger: Logger(label: "bank")
    ).run()
  }
}
