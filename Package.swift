// swift-tools-version: 6.2

import Foundation
import PackageDescription

let environment = ProcessInfo.processInfo.environment

/// CI and `make dev` set `ERAFT_STRICT=1`: there a warning is an error.
let strict = environment["ERAFT_STRICT"] == "1"

/// What `make dev` builds: a test target, or `eraft`.
let developmentTarget = environment["ERAFT_DEV"]

/// An edit then recompiles its own file and those that use the declarations it changed, instead of whole modules.
let perFile = SwiftSetting.unsafeFlags(["-no-whole-module-optimization", "-incremental", "-enable-batch-mode"])

let settings: [SwiftSetting] =
  [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
  ] + (strict ? [.unsafeFlags(["-warnings-as-errors"])] : []) + (developmentTarget == nil ? [] : [perFile])

/// For tests, and for modules that only parse files and command lines: compiles in a fifth of the time. What they call is still
/// optimised. A separate job for the module's interface would only check its declarations a second time.
let unoptimised =
  settings + [.unsafeFlags(["-Onone"] + (developmentTarget == nil ? ["-no-emit-module-separately-wmo"] : []))]

/// For modules that are generic over the replicated state: lets the module that defines a state specialise their code, which would
/// otherwise run through witness tables. The compiler exports `package` functions for that only with `-enable-testing`.
let specialisable =
  settings + (developmentTarget == nil ? [.unsafeFlags(["-cross-module-optimization", "-enable-testing"])] : [])

/// The folders of `Sources/` and `Tests/`. Each part imports only those listed before it; `ArchitectureTests` checks that.
enum Folder: String {
  case library = "Library"
  case input = "Input"
  case service = "KeyValueService"
  case testbed = "Testbed"
  case models = "Testbed/Models"
  case worlds = "Testbed/Worlds"
  case engine = "Testbed/Engine"
  case traces = "Testbed/Traces"
  case checks = "Testbed/Checks"
}

/// A module in `Sources/<folder>/<name>`, and its tests in `Tests/<folder>/<name>Tests`. `fixtures` are files that tests find by path.
///
/// It is imported as `Raft<name>`, because target names must be unique among all packages of a user's program.
func module(
  _ name: String, in folder: Folder, uses modules: [String] = [], and others: [Target.Dependency] = [],
  testsUse more: [String] = [], settings: [SwiftSetting] = settings, fixtures: [String] = [], hasTests: Bool = true
) -> [Target] {
  let dependencies = targets(modules) + others
  let library = Target.target(
    name: target(name), dependencies: dependencies, path: "Sources/\(folder.rawValue)/\(name)", swiftSettings: settings)
  guard hasTests else { return [library] }
  return [
    library,
    .testTarget(
      name: "\(name)Tests", dependencies: targets([name] + more) + dependencies + ["TestSupport"],
      path: "Tests/\(folder.rawValue)/\(name)Tests", exclude: fixtures, swiftSettings: unoptimised),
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
let rocksDB = Target.Dependency.target(name: "CRocksDB", condition: .when(traits: ["RocksDB"]))
let logging = Target.Dependency.product(name: "Logging", package: "swift-log")
let coreMetrics = Target.Dependency.product(name: "CoreMetrics", package: "swift-metrics")

/// Lowest first: a module uses only those above it.
let modules: [Target] = [
  module("Raft", in: .library, fixtures: ["Transcripts/README.md", "Transcripts/Scenarios"]),
  module("RaftTransport", in: .library, hasTests: false),
  module("RaftCodable", in: .library, uses: ["Raft"]),
  module("System", in: .library, uses: ["Raft"], and: ["ProcessIntrinsics"], hasTests: false),
  module(
    "Storage", in: .library, uses: ["Raft", "System"], and: ["CRC32CIntrinsics", "ProcessIntrinsics", deques],
    testsUse: ["StorageModel"], fixtures: ["Released"]),
  module("RaftFiles", in: .library, uses: ["Storage"]),
  module(
    "Replica", in: .library, uses: ["Raft", "Storage"], and: [deques, heaps], testsUse: ["KeyValue"],
    settings: specialisable),
  module("Wire", in: .library, uses: ["Raft", "Replica"], testsUse: ["KeyValue"], settings: specialisable),
  module("NodeConfig", in: .library, uses: ["Raft", "Wire"]),
  module(
    "Runtime", in: .library,
    uses: ["Raft", "RaftTransport", "System", "Storage", "RaftFiles", "Replica", "Wire", "NodeConfig"],
    and: ["COpenSSL", deques, logging] + nio,
    testsUse: [
      "KeyValue", "Recovery", "KeyValueNode", "Base", "NetworkModel", "Workload", "Experiment", "NodeHarness",
    ], settings: specialisable, fixtures: ["Released"]),
  module(
    "RaftService", in: .library,
    uses: ["Raft", "RaftTransport", "RaftCodable", "System", "RaftFiles", "Replica", "Wire", "NodeConfig", "Runtime"],
    and: [heaps, logging, coreMetrics, lifecycle] + nio, testsUse: ["KeyValueNode", "Base", "RaftTesting"],
    fixtures: ["Released"]),
  module("UserInput", in: .input),
  module("YAMLSchema", in: .input, uses: ["Raft", "System", "UserInput"], and: [yams], settings: unoptimised),
  module(
    "KeyValue", in: .service, uses: ["Raft", "Storage", "Replica", "Wire", "NodeConfig"],
    and: ["ProcessIntrinsics", rocksDB]),
  module("RESP", in: .service, uses: ["Raft", "KeyValue"]),
  module(
    "NodeFiles", in: .service, uses: ["Raft", "Wire", "NodeConfig", "YAMLSchema", "KeyValue"], settings: unoptimised),
  module(
    "Recovery", in: .service, uses: ["Raft", "Storage", "Wire", "KeyValue", "NodeFiles"],
    settings: unoptimised),
  module(
    "KeyValueNode", in: .service,
    uses: ["Raft", "System", "Storage", "Wire", "NodeConfig", "Runtime", "KeyValue", "RESP"],
    and: ["ProcessIntrinsics", logging, signals] + nio, hasTests: false),
  module("RaftPolicyKit", in: .engine, testsUse: ["Raft", "Base", "NetworkModel", "Policies"]),
  module("Base", in: .testbed, uses: ["Raft", "System", "UserInput"], and: ["ProcessIntrinsics"]),
  module("StorageModel", in: .models, uses: ["Raft", "Storage"], hasTests: false),
  module("NetworkModel", in: .models, uses: ["Raft", "Base"], and: [deques], settings: specialisable),
  module("Policies", in: .engine, uses: ["Raft", "Base"], testsUse: ["NetworkModel"]),
  module("Cloud", in: .models, uses: ["Raft", "Base", "NetworkModel"]),
  module("Records", in: .traces, uses: ["Raft", "KeyValue", "Base"], hasTests: false),
  module("LinkPlans", in: .models, uses: ["Raft", "NodeConfig", "Base", "NetworkModel"], hasTests: false),
  module(
    "Verification", in: .checks, uses: ["Raft", "KeyValue", "Base", "Records"], testsUse: ["NetworkModel", "Workload"]),
  module(
    "Workload", in: .models, uses: ["Raft", "KeyValue", "Base", "NetworkModel", "Records"], and: ["ProcessIntrinsics"]),
  module(
    "Traces", in: .traces, uses: ["Raft", "KeyValue", "Base", "NetworkModel", "Records", "Workload"],
    fixtures: ["Format1", "Format2", "Format3", "Format4", "Format5", "Format6"]),
  module(
    "Netns", in: .worlds, uses: ["Raft", "Wire", "KeyValue", "Base", "NetworkModel", "Traces"],
    and: ["PacketIntrinsics", heaps]),
  module(
    "Simulation", in: .worlds,
    uses: [
      "Raft", "Storage", "Wire", "KeyValue", "Base", "StorageModel", "NetworkModel", "Records", "Verification",
      "Workload",
    ],
    and: ["ProcessIntrinsics", deques], testsUse: ["Replica"]),
  module(
    "Fuzzing", in: .checks,
    uses: [
      "Raft", "Storage", "KeyValue", "Base", "StorageModel", "NetworkModel", "Verification", "Workload", "Simulation",
    ],
    and: [heaps]),
  module(
    "Experiment", in: .engine,
    uses: [
      "Raft", "NodeConfig", "KeyValue", "NodeFiles", "Base", "NetworkModel", "Policies", "Cloud", "LinkPlans",
      "Workload",
    ], and: ["COpenSSL"], testsUse: ["Wire"], settings: unoptimised, fixtures: ["Released"]),
  module(
    "Recomputation", in: .checks, uses: ["Raft", "KeyValue", "Base", "Cloud", "Verification", "Traces", "Experiment"],
    testsUse: ["Workload"]),
  module(
    "RaftTesting", in: .checks,
    uses: [
      "Raft", "RaftTransport", "Storage", "RaftFiles", "KeyValue", "Base", "StorageModel", "NetworkModel", "Workload",
      "Simulation", "Fuzzing",
    ]),
  module(
    "ExperimentEngine", in: .engine,
    uses: [
      "Raft", "KeyValue", "Base", "NetworkModel", "Policies", "Cloud", "Verification", "Workload", "Traces",
      "Simulation", "Experiment",
    ], testsUse: ["Recomputation", "SimulatedWorld"]),
  module(
    "SimulatedWorld", in: .worlds,
    uses: [
      "Raft", "KeyValue", "Base", "NetworkModel", "Policies", "Cloud", "Verification", "Workload", "Traces",
      "Simulation", "Experiment", "ExperimentEngine",
    ], hasTests: false),
  module(
    "ExperimentFuzzing", in: .checks,
    uses: [
      "Raft", "System", "KeyValue", "NetworkModel", "Policies", "Cloud", "LinkPlans", "Verification", "Workload",
      "Traces", "Fuzzing", "Experiment", "Recomputation", "ExperimentEngine", "SimulatedWorld",
    ], settings: unoptimised),
  module(
    "Sweeps", in: .engine,
    uses: [
      "Raft", "System", "Base", "NetworkModel", "Verification", "Workload", "Traces", "Experiment", "ExperimentEngine",
      "SimulatedWorld",
    ], settings: unoptimised),
  module(
    "NodeHarness", in: .worlds,
    uses: [
      "Raft", "Storage", "Wire", "NodeConfig", "Runtime", "KeyValue", "KeyValueNode", "Base", "NetworkModel",
      "LinkPlans", "Workload",
    ], and: ["ProcessIntrinsics", deques, heaps, logging] + nio),
  module(
    "ProcessWorlds", in: .worlds,
    uses: [
      "Raft", "Wire", "NodeConfig", "Runtime", "KeyValue", "KeyValueNode", "Base", "NetworkModel", "Policies", "Cloud",
      "Verification", "Workload", "Records", "Traces", "Netns", "Experiment", "ExperimentEngine", "NodeHarness",
    ], and: [heaps]),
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
      description: "Mutants of the protocol for `eraft fuzz --mutants`; without it no node can run one"
    ),
    .trait(
      name: "RocksDB", description: "Key-value stores in RocksDB; needs librocksdb-dev"),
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
        "Raft", "Storage", "Wire", "Runtime", "KeyValue", "Recovery", "KeyValueNode", "Base",
        "NetworkModel", "Policies", "Cloud", "Verification", "Workload", "Traces", "Netns", "Simulation", "Fuzzing",
        "Experiment", "Recomputation", "ExperimentEngine", "ExperimentFuzzing", "Sweeps", "NodeHarness",
        "SimulatedWorld", "ProcessWorlds",
      ]) + [argumentParser, logging],
      swiftSettings: unoptimised
    ),
    .testTarget(
      name: "eraftTests", dependencies: ["eraft", "TestSupport", argumentParser], exclude: ["Released"],
      swiftSettings: unoptimised),
    .target(name: "TestSupport", path: "Tests/Support", swiftSettings: unoptimised),
    .testTarget(name: "ArchitectureTests", dependencies: ["TestSupport"], swiftSettings: unoptimised),
    // Programs as users write them: they see only the public API.
    .testTarget(
      name: "RaftClientTests", dependencies: ["Raft"], path: "Tests/Library/RaftClientTests", packageAccess: false,
      swiftSettings: unoptimised),
    .executableTarget(
      name: "eraft-bench",
      dependencies: targets([
        "Raft", "Storage", "Wire", "KeyValue", "RESP", "Base", "StorageModel", "Verification", "Workload", "Experiment",
        "ExperimentEngine", "SimulatedWorld",
      ]) + ["AllocationCounter", argumentParser],
      path: "Sources/Testbed/Checks/Benchmarks",
      swiftSettings: settings
    ),
    // Counts allocations for the benchmarks, which alone link it.
    .target(name: "AllocationCounter", path: "Sources/Testbed/Checks/AllocationCounter"),
    // C headers: the CRC-32C instruction, prefetching and system calls that Swift cannot make, libpcap and namespaces, OpenSSL, and
    // RocksDB's C API, which only its trait needs.
    .systemLibrary(name: "CRC32CIntrinsics", path: "Sources/Library/CRC32CIntrinsics"),
    .systemLibrary(name: "ProcessIntrinsics", path: "Sources/Library/ProcessIntrinsics"),
    .systemLibrary(
      name: "PacketIntrinsics", path: "Sources/Testbed/Worlds/PacketIntrinsics", providers: [.apt(["libpcap-dev"])]),
    .systemLibrary(name: "COpenSSL", path: "Sources/Library/COpenSSL", providers: [.apt(["libssl-dev"])]),
    .systemLibrary(name: "CRocksDB", path: "Sources/KeyValueService/CRocksDB", providers: [.apt(["librocksdb-dev"])]),
  ]
)

// All test targets are linked into one bundle, so it would need every module.
if let developmentTarget { package.targets.removeAll { $0.isTest && $0.name != developmentTarget } }
