import Logging
import RaftService
import ServiceLifecycle

/// A work queue that assigns each job to one worker, on any node.
struct JobQueue: CodableStateMachine {
  enum Command: Codable { case add(String), take(worker: UInt32), finish(Int) }
  struct Job: Codable { var number: Int, text: String, worker: UInt32? }

  var jobs: [Job] = []
  var added = 0

  mutating func apply(_ command: Command) -> Job? {
    switch command {
    case .add(let text):
      added += 1
      jobs.append(Job(number: added, text: text, worker: nil))
      return jobs.last
    case .take(let worker):
      // A restarted worker resumes its job.
      guard let next = jobs.firstIndex(where: { $0.worker == worker }) ?? jobs.firstIndex(where: { $0.worker == nil })
      else { return nil }
      jobs[next].worker = worker
      return jobs[next]
    case .finish(let number):
      guard let place = jobs.firstIndex(where: { $0.number == number }) else { return nil }
      return jobs.remove(at: place)
    }
  }
  func answer(_ query: String) -> Int { jobs.count }
}

/// Enqueues a job and runs one, in a loop.
struct Worker: Service {
  let replica: Replica<JobQueue>
  let node: UInt32

  func run() async throws {
    while !Task.isShuttingDownGracefully {
      _ = try await replica.submit(.add("greet \(node)"), within: .seconds(60))
      guard let job = try await replica.submit(.take(worker: node), within: .seconds(60)) else { continue }
      try await Task.sleep(for: .milliseconds(500))
      _ = try await replica.submit(.finish(job.number), within: .seconds(60))
      print("worker \(node) did job \(job.number): \(job.text);", try await replica.read("open"), "are open")
    }
  }
}

@main
struct Program {
  /// `jobs NODE [--create]`, for the nodes 1, 2 and 3.
  static func main() async throws {
    let node = NodeID(UInt32(CommandLine.arguments[1])!)
    var configuration = ReplicaConfiguration(
      group: "jobs", node: node, members: [1: "127.0.0.1:22201", 2: "127.0.0.1:22202", 3: "127.0.0.1:22203"],
      directory: "jobs-\(node.rawValue)")
    configuration.isFirstStart = CommandLine.arguments.contains("--create")
    let replica = Replica(JobQueue(), configuration)
    let services: [any Service] = [replica, Worker(replica: replica, node: node.rawValue)]
    try await ServiceGroup(
      services: services, gracefulShutdownSignals: [.sigterm, .sigint], logger: Logger(label: "jobs")
    ).run()
  }
}
