import Testing

@testable import RaftExperiment

@Suite("Settings that a world ignores")
struct IgnoredSettingsTests {
  private static let machines = "machines: [{address: a, site: us-east-1}, {address: b, site: us-east-2}]"
  private static let worlds = [
    "simulated": "world: simulated", "local": "world: local", "netns": "world: netns",
    "emulated": "world: remote\nhosts: {emulate_links: true, \(machines)}",
    "remote": "world: remote\nhosts: {\(machines)}",
  ]

  private func load(_ setting: String, in world: String) throws -> LoadedSpec {
    try SpecLoader.parse(
      """
      name: ignored
      sites: [us-east-1, us-east-2]
      workload: [{rate: 10/s}]
      \(setting.hasPrefix("group") ? "" : "group: {voters: {us-east-1: 3}}")
      \(Self.worlds[world]!)
      \(setting)
      """)
  }

  /// A setting, and the worlds that warn of it.
  private static let cases: [(String, Set<String>)] = [
    ("", []),
    ("resources: measured", []),
    ("resources: {egress: 20Mbps}", []),
    ("resources: {preset: measured, egress: 20Mbps}", []),
    ("resources: c5.large", ["local", "netns", "emulated", "remote"]),
    ("resources: ideal", ["local", "netns", "emulated", "remote"]),
    ("resources: {preset: measured, cpu_per_message: 1ms}", ["local", "netns", "emulated", "remote"]),
    ("resources: {disk_sync: 5ms}", ["local", "netns", "emulated", "remote"]),
    ("group: {voters: {us-east-1: 3}, busy_poll: 1ms}", ["simulated"]),
    ("links: {jitter: {model: normal, deviation: 1ms}}", ["remote"]),
    ("links: {bandwidth: 10Mbps}", ["emulated", "remote"]),
    ("links: {congestion: reno}", ["local", "emulated", "remote"]),
    ("links: {congestion: none, loss: 1%}", ["netns", "remote"]),
    ("links: {loss: 1%}", ["local", "emulated", "remote"]),
    ("links: {ordering: unordered, loss: 1%}", ["netns", "remote"]),
    ("links: {queue_limit: 64KiB, bandwidth: 10Mbps}", ["local", "emulated", "remote"]),
    ("links: {queue_limit: 64KiB}", ["simulated", "local", "emulated", "remote"]),
    ("links: {routes: cloud}", ["local", "emulated", "remote"]),
    ("faults: [{at: 1s, link: {loss: 1%}}]", ["local", "emulated", "remote"]),
    ("faults: [{at: 1s, link: {bandwidth: 1Mbps}}]", ["emulated", "remote"]),
  ]

  @Test("are warnings in exactly those worlds, also in the spec that a run records", arguments: cases)
  func warnings(setting: String, worlds: Set<String>) throws {
    for world in Self.worlds.keys {
      let loaded = try load(setting, in: world)
      #expect(loaded.warnings.isEmpty != worlds.contains(world), "\(world): \(loaded.warnings)")
      #expect(loaded.warnings.count == loaded.spec.ignoredSettings.count)
      #expect(try SpecLoader.parse(loaded.spec.canonicalYAML).spec.ignoredSettings == loaded.spec.ignoredSettings)
    }
  }

  @Test("name the key that sets them")
  func keys() throws {
    let loaded = try load("links: {overrides: [{delay: 5ms}, {loss: 1%}]}", in: "local")
    #expect(loaded.warnings.map(\.key) == ["links.overrides[1].loss"])
    #expect(loaded.spec.worldLimitations.map(\.key) == ["links.overrides[1].loss"])
  }
}
