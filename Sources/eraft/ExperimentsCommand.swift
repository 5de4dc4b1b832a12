import ArgumentParser

/// `eraft experiments`: lists which experiment corresponds to which published figure or claim.
struct ExperimentsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "experiments",
    abstract: "List the paper's experiments and their specs.",
    discussion: """
      `eraft reproduce` runs all of them, `eraft reproduce E1 E15` runs a subset, and `eraft sweep SPEC` runs \
      one without evaluating its claims. IWQoS: "Elastic, Geo-Distributed RAFT", 2019; Whitewater: its manuscript; \
      BW-Raft: its successor, arXiv 2203.07920.
      """
  )

  func run() throws { try outcome().deliver() }

  func outcome() -> CommandOutcome {
    var table = TextTable([.left("id"), .left("what it asks"), .left("published"), .left("spec")])
    for experiment in PaperExperiment.all {
      table.add([experiment.id, experiment.question, experiment.published, experiment.spec])
    }
    return CommandOutcome(output: [table.text])
  }
}

/// An experiment of the paper.
struct PaperExperiment {
  /// Its number, such as `E7`.
  var id: String
  /// What it asks.
  var question: String
  /// The figure or claim that it is compared with.
  var published: String
  /// The spec that it runs, if that is not named after it.
  var sweep: String?

  /// The name of its built-in spec.
  var spec: String { "iwqos19/\(sweep ?? id)" }

  private init(_ id: String, _ question: String, _ published: String, sweep: String? = nil) {
    (self.id, self.question, self.published, self.sweep) = (id, question, published, sweep)
  }

  /// All of them in the order of their numbers.
  static let all = [
    PaperExperiment("E1", "election time by group size", "BW-Raft, figure electTime"),
    PaperExperiment("E2", "time to consensus by group size", "BW-Raft, figure consensusTime"),
    PaperExperiment("E3", "read latency by group size", "BW-Raft, figure delay-read"),
    PaperExperiment("E4", "write latency by group size", "BW-Raft, figure delay-write", sweep: "E3"),
    PaperExperiment("E5", "read throughput by number of clients", "BW-Raft, figure throughput-read"),
    PaperExperiment("E6", "write throughput by number of clients", "BW-Raft, figure throughput-write"),
    PaperExperiment("E7", "read latency over 50 days", "Whitewater, figure 7"),
    PaperExperiment("E8", "write latency over 50 days", "Whitewater, figure 7", sweep: "E7"),
    PaperExperiment("E9", "cost", "IWQoS: 84.5 % less than Multi-Raft"),
    PaperExperiment("E10", "scaling steps", "IWQoS: 5 to 7 times smaller than Multi-Raft's"),
    PaperExperiment("E11", "goodput within an SLO", "IWQoS: 9 times; BW-Raft: 9.4 times"),
    PaperExperiment("E12", "six months of operation", "IWQoS: no data lost, no crash"),
    PaperExperiment("E13", "number of nodes", "BW-Raft: 50 times as many as Raft"),
    PaperExperiment("E14", "the workloads of YCSB", "used, without published figures"),
    PaperExperiment("E15", "leader offload", "Geo-Raft's README, a formula"),
    PaperExperiment("E16", "writes over a distance", "Geo-Raft's scripts, without figures"),
    PaperExperiment("E17", "loss of a secretary", "Geo-Raft's README, in words"),
    PaperExperiment("E18", "loss of the leader with live secretaries", "Geo-Raft's README, in words"),
    PaperExperiment("E19", "reads by number of observers", "Geo-Raft's README, a formula"),
    PaperExperiment("E20", "observer feed source", "Geo-Raft's README, in words"),
    PaperExperiment("E21", "ack routes", "two prototypes, without figures"),
    PaperExperiment("E22", "an early prototype's benchmark", "its code, without figures"),
    PaperExperiment("E23", "election and membership change", "eraft's README, two recordings"),
    PaperExperiment("E24", "what each ingredient saves", "nothing", sweep: "E9"),
    PaperExperiment("E25", "the cheapest design, by workload and network", "nothing"),
    PaperExperiment("E26", "maps of saving and goodput, by load and write share", "nothing"),
    PaperExperiment("E27", "goodput at equal cost with faults, and by SLO", "IWQoS: 9 times", sweep: "headline"),
    PaperExperiment("E28", "saving and goodput by spot price", "Geo-Raft's README: a tenth", sweep: "E26"),
    PaperExperiment("E29", "autoscalers when one site runs out of capacity", "IWQoS: 84.5 % less than Multi-Raft"),
    PaperExperiment("E30", "cost with faults", "IWQoS: 84.5 % less than Multi-Raft", sweep: "headline"),
    PaperExperiment("E31", "the highest load of each design with faults", "nothing"),
  ]

  /// The same as a table of `docs/results/reproduction.md`.
  static var reference: String {
    let lines = all.map { "| [\($0.id)](../../experiments/\($0.spec).yaml) | \($0.question) | \($0.published) |" }
    return (["| id | asks | published |", "| --- | --- | --- |"] + lines).joined(separator: "\n")
  }
}
