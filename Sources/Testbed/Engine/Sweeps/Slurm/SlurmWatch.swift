import Foundation

/// Waits for a job array, and reports the progress of the sweep.
struct SlurmWatch {
  let plan: SweepPlan
  let directory: String
  let array: SlurmArray
  /// The longest time between two queries, in seconds: all users of a cluster share its controller.
  private static let longestPeriod = 5.0

  /// Returns true when the array has left the queue, and false if interrupted.
  func wait(isInterrupted: () -> Bool, progress: (SweepProgress) -> Void) -> Bool {
    var results = plan.results(in: directory)
    let kept = results.count(where: \.isComplete)
    var period = 0.5
    while true {
      // Query the queue first: once it is empty, the results are final.
      let queue = Result { try array.queue() }
      update(&results)
      let (count, ended) = (Double(plan.tasks.count), results.count { !$0.isMissing })
      progress(
        SweepProgress(
          ended: ended, total: results.count, failed: results.count(where: \.isBad), share: Double(ended) / count,
          kept: Double(kept) / count, remark: Self.remark(queue)))
      if case .success(let queue) = queue, queue.isEmpty { return true }
      let next = Date(timeIntervalSinceNow: period)
      period = min(period * 2, Self.longestPeriod)
      while Date() < next {
        if isInterrupted() { return false }
        usleep(100_000)
      }
    }
  }

  /// Reads new results. Complete runs are not read again.
  private func update(_ results: inout [SweepResult]) {
    let present = Set((try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? [])
    for (place, task) in plan.tasks.enumerated() where !results[place].isComplete {
      results[place] = task.result(of: plan, in: directory, isPresent: present.contains(task.run))
    }
  }

  private static func remark(_ queue: Result<SlurmArray.Queue, any Error>) -> String {
    switch queue {
    case .success(let queue): "\(queue.running) running, \(queue.waiting) pending"
    case .failure: "Slurm is not responding"
    }
  }
}
