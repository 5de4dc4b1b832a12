import ArgumentParser
import Foundation
import RaftBase
import RaftExperiment

/// `eraft init [FILE]`: writes a study to start from.
struct InitCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "init",
    abstract: "Write a commented spec to start from, and its schema.",
    discussion: "An existing spec is never overwritten. Another \(schemaFile) next to it is moved to .previous/."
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
      try ResultFile.write((SpecSchema.json + "\n").utf8, to: String(schemaPath))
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
    # How much read load can three systems serve on small machines? A t3.micro sends 64 Mbps, or about 240 values of
    # 32 KiB per second. Raft's three nodes saturate first. Multi-Raft adds six voters, and Geo-Raft six observers on
    # spot instances. Compare goodput, latency and cost.
    #   eraft validate FILE   checks this file, and estimates what it needs
    #   eraft sweep FILE      runs it into runs/study-sweep/
    #   eraft list keys       describes every key

    name: study
    duration: 20s
    warmup: 10s                  # excluded from the results: queues need time to fill

    sites: [us-east-1, us-west-2, eu-central-1]   # regions of the latency matrix
    resources: t3.micro          # the voters' machine; see eraft list machines

    group:
      voters: {us-east-1: 1, us-west-2: 1, eu-central-1: 1}

    workload:
      - mix: {read: 99, update: 1}
        rate: 300/s              # open loop, all sites together
        value: 32KiB
        keys: {count: 20}
        # diurnal: {amplitude: 50%, period: 10s}

    clients: {read_from: nearest}    # followers serve reads too, for a fair baseline
    slo: {read: 300ms, write: 500ms} # slower operations do not count as goodput

    # faults:
    #   - {at: 13s, crash: leader, restart_after: 3s}

    sweep:                       # one run per combination; remove it to use eraft run
      system:                    # named cases, each of which sets several keys
        raft:
          system: raft
          group.leader: us-east-1
        multi-raft:
          system: multi-raft
          group.count: 3         # one leader per site, so some are far from the clients
        geo-raft:
          system: geo-raft
          group.leader: us-east-1
          fleet: {instance: t3.micro, observers: {us-east-1: 2, us-west-2: 2, eu-central-1: 2}}
      workload[0].rate: [300/s, 600/s, 900/s]
      seed: 1..3

    """
}
