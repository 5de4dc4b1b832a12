import Foundation
import RaftBase

/// A Slurm job array, queried and cancelled with Slurm's own commands.
package struct SlurmArray: Hashable {
  /// The job ID.
  package let job: String
  /// The cluster that has the job; nil for the default one.
  let cluster: String?

  /// How many elements of an array are running, and how many are pending.
  struct Queue: Hashable {
    var running = 0
    var waiting = 0

    var isEmpty: Bool { running + waiting == 0 }
  }

  /// The form in which `sbatch --parsable` prints it.
  var text: String { job + (cluster.map { ";\($0)" } ?? "") }

  package var cancelCommand: [String] { ["scancel"] + Self.option(for: cluster) + [job] }

  /// How many elements have not ended.
  func queue() throws -> Queue {
    let lines: [Substring]
    do {
      lines = try Self.squeue(["--array", "--jobs=\(job)", "--format=%t"], on: cluster)
    } catch let error as SweepError where error.description.contains("Invalid job id") {
      // Slurm forgets jobs some minutes after their end.
      return Queue()
    }
    let states = lines.filter { $0.wholeMatch(of: /[A-Z]{1,3}/) != nil }
    let running = states.count { $0 == "R" || $0 == "CG" }
    return Queue(running: running, waiting: states.count - running)
  }

  /// Ends all elements that have not ended.
  package func cancel() throws { _ = try Self.run(cancelCommand) }

  /// This user's unfinished job with the given name; nil if there is none.
  static func find(named name: String, on clusters: String?) throws -> SlurmArray? {
    var cluster: String?
    for line in try squeue(["--user=\(getuid())", "--name=\(name)", "--format=%F"], on: clusters) {
      if line.hasPrefix("CLUSTER: ") { cluster = String(line.dropFirst("CLUSTER: ".count)) }
      if line.allSatisfy(\.isWholeNumber) { return SlurmArray(job: String(line), cluster: cluster ?? clusters) }
    }
    return nil
  }

  static func option(for clusters: String?) -> [String] { clusters.map { ["--clusters=\($0)"] } ?? [] }

  private static func squeue(_ options: [String], on clusters: String?) throws -> [Substring] {
    try run(["squeue", "--noheader", "--all"] + option(for: clusters) + options).split(whereSeparator: \.isNewline)
  }

  /// Runs a Slurm command and returns its output.
  static func run(_ command: [String], input: String = "") throws -> String {
    // The user's defaults for these commands are filters, which would hide a running job or show one that has ended.
    let unset = ProcessInfo.processInfo.environment.keys.filter { $0.hasPrefix("SQUEUE_") || $0.hasPrefix("SCANCEL_") }
    let prefix = unset.isEmpty || command[0] == "sbatch" ? [] : ["env"] + unset.flatMap { ["-u", $0] }
    let result: ChildProcess.Result
    do {
      result = try ChildProcess.run(prefix + command, input: input, usualSignals: [SIGINT, SIGTERM, SIGPIPE])
    } catch {
      throw SweepError("\(error); --slurm needs the commands of Slurm")
    }
    guard result.end == .exit(code: 0) else {
      // A site's wrapper may give its reason on standard output.
      let reason = (result.errors + "\n" + result.output).split(whereSeparator: \.isNewline).joined(separator: "; ")
      throw SweepError("\(command[0]): \(result.end): \(reason)")
    }
    return result.output
  }
}

extension SlurmArray {
  /// The job in the output of `sbatch`, which a site's wrapper may surround with other lines; nil unless there is exactly one.
  init?(sbatchOutput output: String) {
    let jobs = output.split(whereSeparator: \.isNewline).compactMap {
      $0.wholeMatch(of: /\s*(?:Submitted batch job )?(\d+)(?:(?:;| on cluster )(\S+))?\s*/)
    }
    guard jobs.count == 1 else { return nil }
    self.init(job: String(jobs[0].1), cluster: jobs[0].2.map(String.init))
  }
}
