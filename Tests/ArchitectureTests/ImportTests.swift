import Foundation
import TestSupport
import Testing

/// Imports go in one direction only: from the testbed to the key-value service to the library.
@Suite("Imports between the parts") struct ImportTests {
  private struct Module {
    var name: String
    var part: Int
    var imports: Set<String>
  }

  private static let parts = ["Library", "Input", "KeyValueService", "Testbed"]
  private static let scanned = Result { try scan() }
  private let modules: [String: Module]

  init() throws { modules = try Self.scanned.get() }

  private static func scan() throws -> [String: Module] {
    var modules: [String: Module] = [:]
    for (part, name) in Self.parts.enumerated() {
      for path in try Self.modulePaths(of: name) {
        let folder = URL(fileURLWithPath: path).lastPathComponent
        let files = try FileManager.default.subpathsOfDirectory(atPath: path).filter { $0.hasSuffix(".swift") }
        let texts = try files.map { try String(contentsOfFile: "\(path)/\($0)", encoding: .utf8) }
        let lines = texts.flatMap { $0.utf8.split(separator: 10, omittingEmptySubsequences: false).dropLast() }
        let imports = Set(lines.compactMap { Self.importedModule(in: Substring($0)) })
        let target = files.isEmpty || folder.hasPrefix("Raft") ? folder : "Raft\(folder)"
        modules[target] = Module(name: target, part: part, imports: imports)
      }
    }
    return modules
  }

  /// The testbed's modules are grouped by job, except for `Base`, which all groups use.
  private static func modulePaths(of part: String) throws -> [String] {
    func children(_ path: String) throws -> [String] {
      try FileManager.default.contentsOfDirectory(atPath: path).map { "\(path)/\($0)" }
    }
    let paths = try children(Checkout.path("Sources/\(part)"))
    return part == "Testbed" ? try paths.flatMap { $0.hasSuffix("/Base") ? [$0] : try children($0) } : paths
  }

  private static func importedModule(in line: Substring) -> String? {
    let words = line.utf8.split(separator: 32, maxSplits: 5).lazy.map { String(Substring($0)) }
    let modifiers = ["public", "package", "internal", "fileprivate", "private"]
    let statement = words.drop { $0.hasPrefix("@") || modifiers.contains($0) }
    guard statement.first == "import" else { return nil }
    let kinds = ["struct", "class", "enum", "protocol", "typealias", "func", "var", "let"]
    return statement.dropFirst().first { !kinds.contains($0) }.map { String($0.prefix { $0 != "." }) }
  }

  @Test(arguments: [
    "import Glibc", "  import Glibc // why", "@_exported public import Glibc", "import struct Glibc.timespec",
  ])
  func everyFormOfImportIsFound(line: String) { #expect(Self.importedModule(in: line[...]) == "Glibc") }

  @Test func noModuleImportsAPartAboveIt() {
    #expect(modules["RaftService"]?.imports.contains("RaftRuntime") == true)
    for module in modules.values {
      let above = module.imports.filter { modules[$0]?.part ?? 0 > module.part }
      #expect(above.isEmpty, "\(module.name) of \(Self.parts[module.part]) imports \(above.sorted())")
    }
  }

  /// The rule above cannot judge an import of a module that was not found.
  @Test func everyImportedModuleIsFound() {
    #expect(modules.values.flatMap(\.imports).filter { $0.hasPrefix("Raft") && modules[$0] == nil } == [])
  }

  @Test func theRealWorldsDoNotImportTheSimulator() {
    #expect(modules["RaftProcessWorlds"]?.imports.contains("RaftSimulation") == false)
  }

  @Test func theCoreImportsNothing() { #expect(modules["Raft"]?.imports == []) }
}
