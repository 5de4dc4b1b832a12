import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValue
import RaftNetworkModel
import RaftNodeHarness
import RaftProcessWorlds
import RaftRuntime
import RaftTraces
import RaftWire
import RaftWorkload

/// `eraft load SPEC`: drives the nodes of a real group with the workload of a spec.
struct LoadCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "load",
    abstract: "Send a spec's workload to a real group.",
    discussion: """
      The clients of one of the spec's sites send requests to the nodes in the configuration. As in a simulation, \
      they find the leader, time out and retry on other nodes. Latency is measured from each operation's scheduled \
      start. Ctrl-C stops the load and lets in-flight operations finish. Do not run two loads for the same site \
      concurrently: their sessions would collide.

      Before the load starts, the spec's keys that are missing from the store are written; existing keys are left \
      unchanged. --as-is skips this step. Exit codes: 0 every operation completed; 1 some failed or have an unknown \
      outcome; 2 invalid command line, spec or configuration.
      """
  )

  @OptionGroup var options: SpecOptions

  @Option(
    help: ArgumentHelp("The configuration of any node of the group.", valueName: "file"),
    completion: .file(extensions: ["yaml"]))
  var config: String

  @Option(help: "The site whose clients to run; by default the spec's first site with clients.")
  var site: String?

  @Option(help: ArgumentHelp("Also write the results as JSON.", valueName: "file"))
  var json: String?

  @Flag(help: "Use the store as it is, without preloading the spec's missing keys.")
  var asIs = false

  @Flag(help: .hidden)
  var driven = false

  @Flag(help: .hidden)
  var fill = false

  func run() async throws {
    let loaded: LoadedSpec
    let node: NodeConfiguration
    do {
      loaded = try options.load()
      node = try NodeFile.load(path: config)
    } catch {
      try CommandOutcome(errors: error.problems.map(\.description), code: .unusable).deliver()
      return
    }
    do {
      try node.checkIsolation()
    } catch {
      try CommandOutcome(errors: ["\(config): \(ErrorText.message(error))"], code: .unusable).deliver()
      return
    }
    let spec = loaded.spec
    if driven, let site {
      if fill { return try await LoadProcess.fill(spec, site: site, configuration: node) }
      return try await LoadProcess.run(spec, site: site, configuration: node)
    }
    let busy = spec.busySites.map { spec.sites[$0] }
    guard let site = site ?? busy.first, let place = busy.firstIndex(of: site) else {
      let found = site ?? "none"
      try CommandOutcome(
        errors: ["--site: found \(found), expected one of \(busy.joined(separator: ", "))"], code: .unusable
      ).deliver()
      return
    }
    let here = SiteID(UInt16(spec.sites.firstIndex(of: site) ?? 0))
    let generator = LoadGenerator(
      cluster: node.cluster, nodes: node.nodes.filter { $0.role != .secretary },
      site: node.sites.contains(site) ? site : node.site, sites: node.sites,
      links: node.links, sharedLinks: node.sharedLinks, tls: node.tls)
    let interruption = Interruption()
    do {
      if !asIs {
        let keys = PreparedKeys(for: spec.workload.map(\.load))
        var clients = try SiteClients(
          filling: keys, into: .used, site: here, servers: Self.servers(node, near: site),
          random: RandomSource(seed: spec.seed))
        clients.continueSessions(above: Self.sequenceNow)
        guard try await KeyFill(of: keys.count).run(clients, by: generator, interruption) else {
          return try CommandOutcome(
            errors: ["eraft: cannot preload the spec's keys: the load was not started"], code: .violation
          ).deliver()
        }
      }
      var clients = try SiteClients(
        site: here, place: SitePlace(index: place, of: busy.count), servers: Self.servers(node, near: site),
        phases: spec.workload.map { $0.load(at: site, outOf: busy.count) }, stop: spec.duration,
        settings: spec.clients, random: RandomSource(seed: spec.seed, stream: UInt64(place)))
      clients.continueSessions(above: Self.sequenceNow)
      for (index, name) in generator.sites.enumerated() {
        let readers = node.nodes.filter { $0.role == .observer && $0.site == name }
        clients.setReaders(readers.map(\.node), at: SiteID(UInt16(index)))
      }
      try await drive(clients, by: generator, spec, interruption).deliver()
    } catch let refusal as NodeStartError {
      try CommandOutcome(errors: ["eraft: \(refusal)"], code: .unusable).deliver()
    }
  }

  /// The store may have sessions with the same IDs from an earlier load, so sequence numbers start at the wall-clock
  /// time.
  private static var sequenceNow: SequenceNumber { SequenceNumber(UInt64(Date().timeIntervalSince1970 * 1e6)) }

  private func drive(
    _ clients: SiteClients, by generator: LoadGenerator, _ spec: ExperimentSpec, _ interruption: Interruption
  ) async throws -> CommandOutcome {
    let summary = LoadSummary(warmup: spec.warmup, duration: spec.duration)
    let began = MonotonicClock.now
    var watch: Task<Void, Never>?
    defer { watch?.cancel() }
    try await generator.run(clients, for: spec.duration, seed: spec.seed) { handle in
      watch = interruption.watch(handle) { summary.stopped(after: MonotonicClock.now - began) }
    } observe: { record in
      summary.add(record, since: began)
    }
    if let json { try ResultFile.write(summary.json.utf8, to: json) }
    return CommandOutcome(output: [summary.table], code: summary.isClean ? .success : .violation)
  }

  /// The nodes that clients may send requests to, those at the clients' own site first.
  private static func servers(_ node: NodeConfiguration, near site: String) -> [NodeID] {
    let serving = node.nodes.filter(\.role.isMember)
    return (serving.filter { $0.site == site } + serving.filter { $0.site != site }).map(\.node)
  }
}
