import RaftExperiment
import RaftTraces

extension RunDirectory {
  /// Writes the input files of the run's spec in place of an earlier run's. Abandons the directory if that fails.
  func store(_ inputs: [InputFile]) throws {
    claim(inputs: inputs.map(\.path), subdirectory: InputFile.directory)
    do {
      try inputs.write(to: path)
      try inputs.removeOthers(from: path)
    } catch {
      abandon()
      throw error
    }
  }
}
