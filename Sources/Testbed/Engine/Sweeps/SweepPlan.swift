import Foundation
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftTraces

/// A sweep as stored in its directory: numbered tasks, each with its own spec.
///
/// A task needs only the directory, so tasks can run in any order, on any machine that shares it, and more than once.
package struct SweepPlan: Hashable, Sendable {
  package static let fileName = "plan.json"
  /// The subdirectory with the specs of the tasks.
  static let specs = "tasks"
  /// The subdirectory for runs in progress, leftovers of killed runs, and error messages.
  static let unfinished = "unfinished"
  /// Format 1 inlines all traces in the tasks' specs; format 2 has the long ones in `tasks/inputs/`. Format 3 adds each
  /// spec's own checksum, and what its run needs.
  private static let format: UInt64 = 3

  /// The spec's name.
  package var name: String
  /// The checksum of the binary that wrote the plan; another build may produce other results.
  var program: String
  package var axes: [String]
  /// The tasks, in the order of the combinations.
  package var tasks: [SweepTask]

  /// `specs` are the stored YAML texts of the runs, which contain the checksums of their input files.
  init(_ sweep: LoadedSweep, specs: [String], policies: [PolicyInputs.Fingerprint]) throws {
    name = sweep.runs[0].spec.name
    program = try Self.ownProgram.get()
    axes = sweep.axes.map(\.name)
    let names = SweepNaming.names(of: sweep)
    tasks = sweep.runs.indices.map { place in
      let run = sweep.runs[place]
      return SweepTask(
        number: run.number, run: names[place], values: run.choices.map(\.label), seed: run.spec.seed,
        checksum: Self.checksum(specs[place] + policies[place].text), specChecksum: Self.checksum(specs[place]),
        needs: RunNeeds(run.spec))
    }
  }

  /// The checksum of this program.
  static let ownProgram = Result {
    var sum = CRC32()
    try Data(contentsOf: URL(fileURLWithPath: CurrentExecutable.link), options: .alwaysMapped).withUnsafeBytes {
      sum.update($0)
    }
    return sum.hexadecimal
  }

  static func checksum(_ text: String) -> String {
    var sum = CRC32()
    sum.update(Array(text.utf8))
    return sum.hexadecimal
  }

  /// A checksum of the files whose change makes a sweep repeat a run of this spec; nil if they are unknown.
  package static func checksum(ofInputsTo spec: ExperimentSpec) -> String? {
    var inputs = PolicyInputs()
    let fingerprint = inputs.fingerprint(of: spec)
    return fingerprint.isComplete ? checksum(fingerprint.text) : nil
  }

  /// Loads a spec and checks that it can be swept. Throws ``SweepError`` or a `SpecError`.
  package static func load(spec path: String, overrides: [String], seed: UInt64?, hosts: String? = nil) throws
    -> LoadedSweep
  {
    func invalid(_ problem: String) -> SweepError { SweepError("\(path): \(problem)", isAboutSpec: true) }
    guard let loaded = try SpecLoader.loadSweep(path: path, overrides: overrides, seed: seed, hosts: hosts) else {
      throw invalid("sweep: found nothing, expected a mapping such as {seed: 1..5}; for one run use eraft run")
    }
    if let name = SweepTable.collision(in: loaded.axes) {
      throw invalid("sweep: found the name \(name), which is a column of sweep.csv, expected another")
    }
    return loaded
  }

  // MARK: The directory

  /// Throws if another build wrote the plan.
  package func refuseOtherProgram(in directory: String) throws {
    guard program != (try Self.ownProgram.get()) else { return }
    throw SweepError(
      "\(directory)/\(Self.fileName): found the plan of another build of eraft, expected one of this; eraft sweep SPEC --plan \(ShellWord.quoted(directory)) rewrites it"
    )
  }

  /// The current result of each task, in order.
  package func results(in directory: String) -> [SweepResult] {
    let present = Set((try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? [])
    return tasks.map { $0.result(of: self, in: directory, isPresent: present.contains($0.run)) }
  }

  package func incompleteTasks(among indices: Range<Int>, in directory: String) -> [SweepTask] {
    tasks[indices].filter { !$0.result(of: self, in: directory).isComplete }
  }

  /// The text of `sweep.csv`.
  func table(_ results: [SweepResult]) -> String {
    SweepTable(axes: axes).text(zip(tasks, results).compactMap { $1.row(of: $0) })
  }

  /// Writes `sweep.csv`, and sets aside the figures of another table. Once all tasks are complete, also clears `unfinished/`.
  package func writeTable(_ results: [SweepResult], in directory: String) throws {
    let folder = try ResultFolder(directory)
    defer { folder.close() }
    guard try SweepPlan(directory: directory) == self else {
      throw SweepError("\(directory)/\(Self.fileName): another command has replaced the plan, so no table was written")
    }
    let table = table(results)
    let old = FileManager.default.contents(atPath: "\(directory)/\(SweepTable.fileName)")
    if let old, old != Data(table.utf8) {
      let derived = try DerivedOutputs.names(in: directory)
      let oldLines = String(decoding: old, as: UTF8.self).split(separator: "\n")
      let isExtended = Set(table.split(separator: "\n")).isSuperset(of: oldLines)
      if !derived.isEmpty || !isExtended { try folder.setAside(derived + [SweepTable.fileName]) }
    }
    try folder.put(Array(table.utf8), as: SweepTable.fileName)
    if results.allSatisfy(\.isComplete) { try clearUnfinished(in: folder) }
  }

  /// Removes what tasks and jobs have left, and nothing else. The traces of failed attempts are kept.
  private func clearUnfinished(in folder: ResultFolder) throws {
    let path = "\(folder.path)/\(Self.unfinished)"
    guard FileManager.default.fileExists(atPath: path) else { return }
    let runs = Set(tasks.map(\.run))
    let names = try FileManager.default.contentsOfDirectory(atPath: path).filter { name in
      name.wholeMatch(of: /slurm(-job|-lock|(-\d+_\d+)?\.txt)|.*\.lock/) != nil
        || name.indices.contains { name[$0] == "." && runs.contains(String(name[..<$0])) }
    }
    let entries = names.map { "\(Self.unfinished)/\($0)" }
    try folder.setAside(entries.filter { $0.hasSuffix(SweepTask.failedSuffix) })
    // A worker that duplicates a task may still be writing, and then removes its own directory.
    for entry in entries { try? FileManager.default.removeItem(atPath: "\(folder.path)/\(entry)") }
    rmdir(path)
  }

  // MARK: The file

  var json: String {
    var json = JSONWriter(isSpaced: true)
    json.object(lined: true) { json in
      json.integer("format", Self.format)
      json.string("name", name)
      json.string("program", program)
      json.array("axes", axes) { $0.string(nil, $1) }
      json.array("tasks", lined: true, tasks) { json, task in
        json.object { json in
          json.integer("number", task.number)
          json.string("run", task.run)
          json.array("values", task.values) { $0.string(nil, $1) }
          json.integer("seed", task.seed)
          json.string("crc32", task.checksum)
          json.string("spec_crc32", task.specChecksum)
          json.integer("memory_bytes", task.needs.memory)
          json.integer("disk_bytes", task.needs.disk)
        }
      }
    }
    return String(decoding: json.bytes, as: UTF8.self) + "\n"
  }

  /// Reads the plan in a directory.
  package init(directory: String) throws {
    let path = "\(directory)/\(Self.fileName)"
    guard let json = FileManager.default.contents(atPath: path) else {
      throw SweepError(
        "\(path): found no plan, expected one that eraft sweep SPEC --plan \(ShellWord.quoted(directory)) wrote")
    }
    do { try self.init(Stored(json: json)) } catch { throw SweepError("\(path): \(error)") }
  }

  /// The members of the file, in any format.
  private struct Stored: Decodable {
    struct Task: Decodable {
      var number: Int
      var run, crc32: String
      var values: [String]
      var seed: UInt64
      var specCrc32: String?
      var memoryBytes, diskBytes: UInt64?
    }

    var format: UInt64
    var name, program: String
    var axes: [String]
    var tasks: [Task]
  }

  private init(_ stored: Stored) throws(JSONProblem) {
    guard (1...Self.format).contains(stored.format) else {
      throw JSONProblem("format: found format \(stored.format), expected format 1 to \(Self.format)")
    }
    name = stored.name
    program = stored.program
    axes = stored.axes
    tasks = stored.tasks.map {
      SweepTask(
        number: $0.number, run: $0.run, values: $0.values, seed: $0.seed, checksum: $0.crc32,
        specChecksum: $0.specCrc32, needs: RunNeeds(memory: $0.memoryBytes ?? 0, disk: $0.diskBytes ?? 0))
    }
    guard !tasks.isEmpty, tasks.map(\.number) == Array(1...tasks.count),
      tasks.allSatisfy({ $0.values.count == stored.axes.count })
    else { throw JSONProblem("tasks: expected tasks from 1 on with a value for each axis") }
    // The name becomes a path.
    if let task = tasks.first(where: { $0.run.isEmpty || $0.run.contains("/") || $0.run.first == "." }) {
      throw JSONProblem("tasks: found the run \"\(task.run)\", expected the name of a directory")
    }
  }
}

/// Why a sweep cannot be planned or executed, in one line.
package struct SweepError: Error, CustomStringConvertible {
  package let description: String
  /// Whether the message starts with the path of the spec, like other spec errors.
  package let isAboutSpec: Bool

  package init(_ description: String, isAboutSpec: Bool = false) {
    (self.description, self.isAboutSpec) = (description, isAboutSpec)
  }
}
