import Foundation
import Testing

@testable import RaftSweeps

@Suite("Slurm submission")
struct SlurmSubmissionTests {
  @Test("A job array element runs several tasks if there are too many")
  func script() throws {
    let elements = SlurmSubmission.divide([1, 2, 4, 5, 6, 9, 12], among: 3)
    #expect(elements == [1...2, 4...5, 6...12])
    let script = SlurmSubmission.script(program: "/bin/echo", directory: "/it's here", elements: elements)
    for (element, tasks) in [("1", "1..2"), ("3", "6..12")] {
      let process = Process()
      let output = Pipe()
      process.executableURL = URL(fileURLWithPath: "/bin/sh")
      process.arguments = ["-c", script]
      process.environment = ["SLURM_ARRAY_TASK_ID": element]
      process.standardOutput = output
      try process.run()
      let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
      #expect(text == "sweep --plan /it's here --task \(tasks)\n")
    }
  }
}
