import Foundation
import TestSupport
import Testing

/// The three parts import in one direction: testbed, key-value service, library.
@Suite("Imports between the parts") struct ImportTests {
  private struct Module {
    var name: String
    var part: Int
    var imports: Set<String>
    var lines: Int
  }

  private static let parts = ["Library", "KeyValueService", "Testbed"]
  private let modules: [String: Module]

  init() throws {
    var modules: [String: Module] = [:]
    for (part, name) in Self.parts.enumerated() {
      for folder in try FileManager.default.contentsOfDirectory(atPath: Checkout.path("Sources/\(name)")) {
        let path = Checkout.path("Sources/\(name)/\(folder)")
        let files = try FileManager.default.subpathsOfDirectory(atPath: path).filter { $0.hasSuffix(".swift") }
        let texts = try files.map { try String(contentsOfFile: "\(path)/\($0)", encoding: .utf8) }
        let lines = texts.flatMap { $0.utf8.split(separator: 10, omittingEmptySubsequences: false).dropLast() }
        let imports = Set(lines.compactMap { Self.importedModule(in: Substring($0)) })
        let target = files.isEmpty || folder.hasPrefix("Raft") ? folder : "Raft\(folder)"
        modules[target] = Module(name: target, part: part, imports: imports, lines: lines.count)
      }
    }
    self.modules = modules
  }

  private static func importedModule(in line: Substring) -> String? {
    let words = line.utf8.split(separator: 32, maxSplits: 4).map { String(Substring($0)) }
    guard let place = words.firstIndex(of: "import"), place == words.count - 2, !words[0].hasPrefix("//") else {
      return nil
    }
    return words.last
  }

  @Test func noModuleImportsAPartAboveIt() {
    #expect(modules["RaftService"]?.imports.contains("RaftRuntime") == true)
    for module in modules.values {
      let above = module.imports.filter { modules[$0]?.part ?? 0 > module.part }
      #expect(above.isEmpty, "\(module.name) of \(Self.parts[module.part]) imports \(above.sorted())")
    }
  }

  @Test func theCoreImportsNothing() { #expect(modules["Raft"]?.imports == []) }

  @Test func aUserOfTheLibraryCompilesAtMost32000Lines() {
    #expect(modules.values.filter { $0.part == 0 }.map(\.lines).reduce(0, +) <= 32_000)
  }
}
