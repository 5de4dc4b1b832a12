// swift-tools-version: 6.2

import PackageDescription

// In a package of your own, name the repository instead:
//   .package(url: "file:///path/to/eraft", branch: "main", traits: [])
let package = Package(
  name: "examples",
  dependencies: [
    .package(name: "eraft", path: "..", traits: []),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.0"),
  ],
  targets: ["bank", "counter", "jobs", "shards", "unix"].map { name in
    .executableTarget(
      name: name,
      dependencies: [
        .product(name: "RaftService", package: "eraft"),
        .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
        .product(name: "Logging", package: "swift-log"),
      ])
  } + [.executableTarget(name: "policy", dependencies: [.product(name: "RaftPolicyKit", package: "eraft")])]
)
