// swift-tools-version: 6.1

import Foundation
import PackageDescription

/// CI sets `ERAFT_STRICT=1`: there a warning is an error.
let environment = ProcessInfo.processInfo.environment
let strict = environment["ERAFT_STRICT"] == "1"

let settings: [SwiftSetting] =
  [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
  ] + (strict ? [.unsafeFlags(["-warnings-as-errors"])] : [])

/// Of what reads files and command lines once, and of tests: compiled without optimising, which takes a fifth of the time. What
/// they call is optimised all the same. No library product may need such a module: packages that depend on one take no such flag.
let unoptimised = settings + [.unsafeFlags(["-Onone"])]

/// A module: a library under `Sources/<name>`, and its tests under `Tests/<name>Tests`, of which `fixtures` are files that
/// tests find by their paths. Tests may use more than the module does. One that only declares protocols has none.
///
/// Its target, and what is imported, is called `Raft<name>`: no two packages of a user's program may have targets of one name.
func module(
  _ name: String, uses modules: [String] = [], and others: [Target.Dependency] = [], testsUse more: [String] = [],
  settings: [SwiftSetting] = settings, fixtures: [String] = [], hasTests: Bool = true
) -> [Target] {
  let dependencies = targets(modules) + others
  let library = Target.target(
    name: target(name), dependencies: dependencies, path: "Sources/\(name)", swiftSettings: settings)
  guard hasTests else { return [library] }
  return [
    library,
    .testTarget(
      name: "\(name)Tests",
      dependencies: targets([name] + more) + dependencies,
      exclude: fixtures,
      swiftSettings: unoptimised
    ),
  ]
}

func target(_ module: String) -> String { module.hasPrefix("Raft") ? module : "Raft\(module)" }
func targets(_ modules: [String]) -> [Target.Dependency] { modules.map { .target(name: target($0)) } }

let argumentParser = Target.Dependency.product(name: "ArgumentParser", package: "swift-argument-parser")
let deques = Target.Dependency.product(name: "DequeModule", package: "swift-collections")
let heaps = Target.Dependency.product(name: "HeapModule", package: "swift-collections")
let lifecycle = Target.Dependency.product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
let signals = Target.Dependency.product(name: "UnixSignals", package: "swift-service-lifecycle")
let yams = Target.Dependency.product(name: "Yams", package: "Yams")
let nio: [Target.Dependency] = ["NIOCore", "NIOPosix", "NIOHTTP1"].map { .product(name: $0, package: "swift-nio") }
let logging = Target.Dependency.product(name: "Logging", package: "swift-log")
let coreMetrics = Target.Dependency.product(name: "CoreMetrics", package: "swift-metrics")

/// Lowest first: a module uses only those above it.
let modules: [Target] = [
  module("Raft", fixtures: ["Transcripts/README.md", "Transcripts/Scenarios"]),
  module("RaftCodable", uses: ["Raft"]),
  module("Base", uses: ["Raft"], and: ["ProcessIntrinsics"]),
  module(
    "KeyValue", uses: ["Raft"],
    and: ["ProcessIntrinsics", .target(name: "CRocksDB", condition: .when(traits: ["RocksDB"]))]),
  module(
    "Storage", uses: ["Raft", "Base"], and: ["CRC32CIntrinsics", "ProcessIntrinsics", deques], fixtures: ["Released"]),
  module("RaftFiles", uses: ["Storage"]),
  module("RaftTransport", hasTests: false),
  module("Server", uses: ["Raft", "KeyValue", "Storage"], and: [deques, heaps]),
  module("Emulation", uses: ["Raft", "Base"]),
  module("Wire", uses: ["Raft", "KeyValue", "Server", "Emulation"]),
  module("Workload", uses: ["Raft", "Base", "KeyValue", "Server", "Emulation"], and: ["ProcessIntrinsics"]),
  module("Verification", uses: ["Raft", "KeyValue", "Server", "Emulation", "Workload"]),
  module(
    "Simulation",
    uses: ["Raft", "Base", "KeyValue", "Storage", "Server", "Emulation", "Workload", "Verification"],
    and: ["ProcessIntrinsics", deques, heaps]),
  module(
    "RaftTesting",
    uses: [
      "Raft", "KeyValue", "Storage", "RaftFiles", "RaftTransport", "Server", "Emulation", "Workload", "Simulation",
    ]),
  module("Deployment", uses: ["Raft", "Base", "KeyValue", "Server", "Wire", "Emulation"]),
  module("Cloud", uses: ["Raft", "Base", "Emulation"]),
  module("Policies", uses: ["Raft", "Base", "Emulation"]),
  module("RaftPolicyKit", testsUse: ["Raft", "Base", "Emulation", "Policies"]),
  module(
    "Experiment",
    uses: ["Raft", "Base", "KeyValue", "Server", "Wire", "Emulation", "Deployment", "Cloud", "Workload", "Policies"],
    and: [yams], settings: unoptimised, fixtures: ["Released"]),
  module(
    "Traces", uses: ["Raft", "Base", "KeyValue", "Server", "Emulation", "Workload"], fixtures: ["Format1", "Format2"]),
  module(
    "Recomputation",
    uses: ["Raft", "Base", "KeyValue", "Cloud", "Experiment", "Traces", "Verification"], testsUse: ["Workload"]),
  module(
    "WideArea",
    uses: ["Raft", "Base", "KeyValue", "Server", "Wire", "Emulation", "Workload", "Traces"],
    and: ["PacketIntrinsics", heaps]),
  module(
    "Recovery", uses: ["Raft", "KeyValue", "Storage", "Server", "Wire", "Deployment", "Experiment"],
    settings: unoptimised),
  module(
    "Runtime",
    uses: [
      "Raft", "Base", "KeyValue", "Storage", "RaftFiles", "RaftTransport", "Server", "Wire", "Emulation", "Deployment",
      "Workload",
    ],
    and: ["ProcessIntrinsics", "COpenSSL", deques, heaps, logging, signals] + nio,
    testsUse: ["Experiment", "Recovery"], fixtures: ["Released"]),
  module(
    "RaftService",
    uses: [
      "Raft", "RaftCodable", "RaftFiles", "RaftTransport", "KeyValue", "Server", "Wire", "Emulation", "Deployment",
      "Runtime",
    ],
    and: [coreMetrics, logging, lifecycle], testsUse: ["RaftTesting"], fixtures: ["Released"]),
  module(
    "Driver",
    uses: [
      "Raft", "Base", "KeyValue", "Server", "Emulation", "Cloud", "Workload", "Policies", "Experiment", "Traces",
      "Verification", "Simulation",
    ]),
  module(
    "Processes",
    uses: [
      "Raft", "Base", "KeyValue", "Server", "Wire", "Emulation", "Deployment", "Cloud", "Workload", "Policies",
      "Experiment", "Traces", "Verification", "WideArea", "Runtime", "Driver",
    ], and: [heaps, logging]),
].flatMap { $0 }

let package = Package(
  name: "eraft",
  products: [
    .library(name: "Raft", targets: ["Raft"]),
    .library(name: "RaftService", targets: ["RaftService"]),
    .library(name: "RaftTesting", targets: ["RaftTesting"]),
    .library(name: "RaftPolicyKit", targets: ["RaftPolicyKit"]),
  ],
  traits: [
    .default(enabledTraits: ["Mutants"]),
    .trait(
      name: "Mutants",
      description: "Known-bad variants of the protocol for `eraft fuzz --mutants`; without it no node can play one"
    ),
    .trait(
      name: "RocksDB", description: "Stores that keep their keys in RocksDB, for which librocksdb-dev has to be there"),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.0"),
    .package(url: "https://github.com/apple/swift-collections", from: "1.3.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.0"),
    .package(url: "https://github.com/apple/swift-metrics", from: "2.13.0"),
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
    .package(url: "https://github.com/jpsim/Yams", from: "6.2.0"),
  ],
  targets: modules + [
    .executableTarget(
      name: "eraft",
      dependencies: targets([
        "Raft", "Base", "KeyValue", "Storage", "Server", "Emulation", "Workload", "Verification", "Simulation", "Cloud",
        "Policies", "Experiment", "Traces", "Recomputation", "Driver", "Wire", "Deployment", "WideArea", "Recovery",
        "Runtime", "Processes",
      ]) + [argumentParser, logging],
      swiftSettings: unoptimised
    ),
    .testTarget(
      name: "eraftTests", dependencies: ["eraft", argumentParser], exclude: ["Released"], swiftSettings: unoptimised),
    // Programs as users write them: they see of the library what other packages see.
    .testTarget(name: "RaftClientTests", dependencies: ["Raft"], packageAccess: false, swiftSettings: unoptimised),
    .executableTarget(
      name: "eraft-bench",
      dependencies: targets([
        "Raft", "Base", "KeyValue", "Storage", "Server", "Wire", "Emulation", "Workload", "Experiment", "Traces",
        "Verification", "Simulation", "Driver",
      ]) + ["AllocationCounter", argumentParser],
      path: "Sources/Benchmarks",
      swiftSettings: settings
    ),
    // Counts allocations for the benchmarks, which alone link it.
    .target(name: "AllocationCounter"),
    // Headers without sources: the processor's checksum instruction, prefetching and calls of the system that Swift cannot make, libpcap
    // with calls of Linux for network namespaces, OpenSSL, and RocksDB's C interface, which only its trait needs.
    .systemLibrary(name: "CRC32CIntrinsics"),
    .systemLibrary(name: "ProcessIntrinsics"),
    .systemLibrary(name: "PacketIntrinsics", providers: [.apt(["libpcap-dev"])]),
    .systemLibrary(name: "COpenSSL", providers: [.apt(["libssl-dev"])]),
    .systemLibrary(name: "CRocksDB", providers: [.apt(["librocksdb-dev"])]),
  ]
)
