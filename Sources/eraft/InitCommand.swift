import ArgumentParser
import Foundation
import RaftBase
import RaftExperiment

/// `eraft init [FILE]`: writes a study to start from.
struct InitCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "init",
    abstract: "Write a commented study to start from, and the JSON Schema that editors complete its keys with.",
    discussion: "An existing spec is never overwritten. \(schemaFile) next to it is."
  )

  static let schemaFile = "eraft.schema.json"

  @Argument(help: ArgumentHelp("The spec to create.", valueName: "file"))
  var file = "study.yaml"

  @Flag(help: "Print the JSON Schema of specs, and write nothing.")
  var schema = false

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    if schema { return CommandOutcome(output: [SpecSchema.json]) }
    let schemaPath = file[..<(file.lastIndex(of: "/").map(file.index(after:)) ?? file.startIndex)] + Self.schemaFile
    do {
      try NewFile.write(Self.study, to: file)
      try Data((SpecSchema.json + "\n").utf8).write(to: URL(fileURLWithPath: String(schemaPath)), options: .atomic)
    } catch {
      return CommandOutcome(errors: ["eraft: \(ErrorText.message(error))"], code: .unusable)
    }
    let spec = ShellWord.quoted(file)
    return CommandOutcome(output: [
      "wrote \(file) and \(schemaPath); next:", "  eraft validate \(spec)", "  eraft sweep \(spec)",
      "  eraft plot runs/study-sweep",
    ])
  }

  static let study = """
    # yaml-language-server: $schema=./\(schemaFile)
    #
    # Compares three systems at three loads, with three seeds each.
    #   eraft validate FILE   checks this file, and estimates what it needs
    #   eraft sweep FILE      runs it into runs/study-sweep/
    #   eraft list keys       describes every key

    name: study
    duration: 20s
    warmup: 5s                   # excluded from the results: the first election, and the fleet's start

    sites: [us-east-1, us-west-2, eu-central-1]   # regions of the latency matrix

    group:
      voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}
      count: 3                   # Raft groups; multi-raft only

    fleet:                       # geo-raft only
      observers: {us-west-2: 1, eu-central-1: 1}
    spot: {start_up: 1s, boot: 1s}   # shortened to fit the run

    workload:
      - mix: ycsb-b              # 95 % reads
        rate: 300/s              # open loop, all sites together
        # diurnal: {amplitude: 50%, period: 15s}

    clients: {read_from: nearest}    # followers serve reads too, for a fair baseline
    slo: {read: 300ms, write: 500ms} # slower operations do not count as goodput

    # faults:
    #   - {at: 10s, crash: leader, restart_after: 3s}

    sweep:                       # one run per combination; remove it to use eraft run
      system: [raft, multi-raft, geo-raft]
      workload[0].rate: [100/s, 300/s, 1000/s]
      seed: 1..3

    """
}
