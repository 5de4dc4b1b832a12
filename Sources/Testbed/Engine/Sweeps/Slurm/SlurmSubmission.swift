import Foundation
import RaftBase

/// Submits a sweep's missing runs as a job array, unless an earlier array is still in the queue.
package struct SlurmSubmission {
  let plan: SweepPlan
  let directory: String
  /// The maximum number of elements that run concurrently.
  let limit: Int?
  /// The user's options for `sbatch`.
  let options: [String]
  let program: String

  /// The task numbers of each element of an array, from element 1.
  typealias Elements = [ClosedRange<Int>]

  private var absoluteDirectory: String { URL(fileURLWithPath: directory).path }
  private var unfinished: String { "\(absoluteDirectory)/\(SweepPlan.unfinished)" }
  /// Holds the ID of the last job. Until that is known, it holds ``pending``, the job's name and its clusters, one per
  /// line.
  private var record: URL { URL(fileURLWithPath: "\(unfinished)/slurm-job") }
  private static let pending = "submitting"

  package init(plan: SweepPlan, directory: String, limit: Int?, options: [String], program: String) {
    (self.plan, self.directory, self.limit, self.options, self.program) = (plan, directory, limit, options, program)
  }

  /// Submits the missing runs and waits. Returns the array that is still queued after an interruption, and any job failures.
  package func run(
    isInterrupted: () -> Bool, progress: (SweepProgress) -> Void
  ) throws -> (queued: SlurmArray?, failures: [String]) {
    // A second command for the same sweep waits for the jobs of the first, and then submits what they left.
    while let (array, elements) = try findOrSubmit() {
      let watch = SlurmWatch(plan: plan, directory: directory, array: array)
      guard watch.wait(isInterrupted: isInterrupted, progress: progress) else { return (array, []) }
      if let elements { return (nil, failures(of: array, elements: elements)) }
    }
    return (nil, [])
  }

  /// The array to wait for, with its elements if this call submitted it; nil when all runs are complete.
  private func findOrSubmit() throws -> (array: SlurmArray, elements: Elements?)? {
    guard !incompleteTasks.isEmpty else { return nil }
    try FileManager.default.createDirectory(atPath: unfinished, withIntermediateDirectories: true)
    // Locks out concurrent commands. Some cluster file systems have no locks, which must not prevent a sweep.
    let lock = open("\(unfinished)/slurm-lock", O_RDWR | O_CREAT | O_CLOEXEC, 0o666)
    defer { close(lock) }
    flock(lock, LOCK_EX)
    if let array = try queuedArray() { return (array, nil) }
    // Check again: the array may have completed runs since the first check.
    let tasks = incompleteTasks
    guard !tasks.isEmpty else { return nil }
    var count = min(tasks.count, mostElements)
    while true {
      let elements = Self.divide(tasks, among: count)
      do {
        return (try submit(elements), elements)
      } catch let error as SweepError where elements.count > 1 && Self.isAboutJobCount(error) {
        if let array = try queuedArray() { return (array, elements) }
        // Such a limit depends on the account, the QOS and the user's other jobs, so it is found by trying.
        count = elements.count / 2
      }
    }
  }

  /// Whether an array is still in the queue, or has completed the sweep and no table has been written since.
  func isOutstanding() throws -> Bool {
    try FileManager.default.fileExists(atPath: record.path) && (incompleteTasks.isEmpty || queuedArray() != nil)
  }

  private var incompleteTasks: [Int] {
    zip(plan.tasks, plan.results(in: directory)).filter { !$1.isComplete }.map(\.0.number)
  }

  /// The last array, if it is still in the queue.
  private func queuedArray() throws -> SlurmArray? {
    guard let text = try? String(contentsOf: record, encoding: .utf8) else { return nil }
    let lines = text.split(separator: "\n").map(String.init)
    let array =
      lines.count > 1 && lines[0] == Self.pending
      ? try SlurmArray.find(named: lines[1], on: lines.dropFirst(2).first) : SlurmArray(sbatchOutput: text)
    guard let array, try !array.queue().isEmpty else { return nil }
    return array
  }

  // MARK: Submitting

  private func submit(_ elements: Elements) throws -> SlurmArray {
    // `sbatch` can submit a job and still fail, time out or be killed. The name finds that job again.
    let name = value(of: "--job-name", "-J") ?? "\(plan.name)-\(UUID().uuidString.prefix(8).lowercased())"
    try Data("\(Self.pending)\n\(name)\n\(clusters ?? "")\n".utf8).write(to: record, options: .atomic)
    let output = try SlurmArray.run(
      [
        "sbatch", "--parsable", "--array=1-\(elements.count)\(limit.map { "%\($0)" } ?? "")", "--job-name=\(name)",
        "--requeue", "--open-mode=append", "--output=\(outputPattern)",
      ] + options, input: Self.script(program: program, directory: absoluteDirectory, elements: elements))
    guard let array = try SlurmArray(sbatchOutput: output) ?? SlurmArray.find(named: name, on: clusters) else {
      throw SweepError("sbatch: found '\(output.trimmingCharacters(in: .whitespacesAndNewlines))', expected a job ID")
    }
    try Data("\(array.text)\n".utf8).write(to: record, options: .atomic)
    return array
  }

  /// Splits the tasks evenly into at most `count` ranges. Other tasks inside a range are complete, and its element
  /// skips them.
  static func divide(_ tasks: [Int], among count: Int) -> Elements {
    (0..<count).map { tasks[$0 * tasks.count / count]...tasks[($0 + 1) * tasks.count / count - 1] }
  }

  /// The batch script that each array element runs.
  static func script(program: String, directory: String, elements: Elements) -> String {
    """
    #!/bin/sh
    set -- \(elements.map { "\($0.lowerBound)..\($0.upperBound)" }.joined(separator: " "))
    shift $((SLURM_ARRAY_TASK_ID - 1))
    exec \(ShellWord.quoted(program)) sweep --plan \(ShellWord.quoted(directory)) --task "$1"

    """
  }

  /// The maximum array size, from `MaxArraySize` and `max_array_tasks`.
  private var mostElements: Int {
    let settings = (try? SlurmArray.run(["scontrol"] + SlurmArray.option(for: clusters) + ["show", "config"])) ?? ""
    // The highest index is one less than the size, whose default is 1001.
    let indices = (settings.firstMatch(of: /MaxArraySize\s*=\s*(\d+)/).flatMap { Int($0.1) } ?? 1_001) - 1
    return max(1, min(indices, settings.firstMatch(of: /max_array_tasks=(\d+)/).flatMap { Int($0.1) } ?? .max))
  }

  /// Whether Slurm rejected an array for its size, by `MaxSubmitJobs` or a similar limit.
  private static func isAboutJobCount(_ error: SweepError) -> Bool {
    ["MaxSubmit", "GrpSubmit", "job submit limit", "Invalid job array"].contains { error.description.contains($0) }
  }

  private var clusters: String? {
    value(of: "--clusters", "-M") ?? value(of: "--cluster", "-M")
      ?? ProcessInfo.processInfo.environment["SBATCH_CLUSTERS"]
  }

  /// The last value of one of the user's options, in any of the forms that `sbatch` accepts.
  private func value(of long: String, _ short: String) -> String? {
    zip(options, options.dropFirst() + [""]).compactMap { option, next -> String? in
      if option == long || option == short { return next }
      return ["\(long)=", short].first { option.hasPrefix($0) }.map { String(option.dropFirst($0.count)) }
    }.last
  }

  // MARK: Logs

  /// Slurm expands no `%` in a path with a backslash, so there all elements share one log.
  private var sharesLog: Bool { unfinished.contains("\\") }

  private var outputPattern: String {
    sharesLog
      ? "\(unfinished.replacing("\\", with: "\\\\"))/slurm.txt"
      : "\(unfinished.replacing("%", with: "%%"))/slurm-%A_%a.txt"
  }

  /// Where to look for the reasons why an array that has ended left runs missing, a line each.
  private func failures(of array: SlurmArray, elements: Elements) -> [String] {
    let results = plan.results(in: directory)
    let failed = elements.indices.filter { elements[$0].contains { results[$0 - 1].isMissing } }
    let lines = failed.prefix(3).map { place in
      let element = "\(array.job)_\(place + 1)"
      let log = "\(directory)/\(SweepPlan.unfinished)/\(sharesLog ? "slurm" : "slurm-\(element)").txt"
      let start = "eraft: job \(element) ended before completing its runs"
      guard let data = FileManager.default.contents(atPath: log) else {
        return
          "\(start) and did not write \(log): it was cancelled, cannot reach that directory, or --output was changed; "
          + "see \((["sacct"] + SlurmArray.option(for: array.cluster)).joined(separator: " ")) --jobs=\(element)"
      }
      let last = String(decoding: data.suffix(400), as: UTF8.self).split(whereSeparator: \.isNewline).last
      return "\(start); see \(log)\(last.map { ": \($0)" } ?? "")"
    }
    return lines + (failed.count > lines.count ? ["eraft: \(failed.count) jobs in all ended early"] : [])
  }
}
