import Foundation
import TestSupport
import Testing

@testable import RaftTraces

@Suite struct SchemaReferenceTests {
  /// With `ERAFT_REWRITE=1` the file is regenerated instead of compared.
  private func expectCurrent(_ path: String, _ generated: String) throws {
    let file = Checkout.root.appendingPathComponent(path)
    if ProcessInfo.processInfo.environment["ERAFT_REWRITE"] == "1" { try Data(generated.utf8).write(to: file) }
    let text = try String(contentsOf: file, encoding: .utf8)
    #expect(text == generated, "run the tests with ERAFT_REWRITE=1 and review the difference in \(path)")
  }

  @Test func catalogPageIsCurrent() throws { try expectCurrent("docs/reference/traces.md", SchemaReference.markdown) }

  @Test func remarksPageIsCurrent() throws { try expectCurrent("docs/reference/remarks.md", Remark.Kind.reference) }

  @Test func pythonSchemaIsCurrent() throws {
    let traces = TraceFile.allCases.compactMap(\.schema).map { schema in
      let columns = schema.columns.map { "    \(json($0))" }.joined(separator: ",\n")
      return "  \"\(schema.file.name.dropLast(".csv".count))\": [\n\(columns)\n  ]"
    }
    try expectCurrent("analysis/eraft_analysis/traces/schema.json", "{\n\(traces.joined(separator: ",\n"))\n}\n")
  }

  private func json(_ column: Column) -> String {
    let type = column.type.decimals == nil ? "text" : column.type == .count ? "count" : "number"
    var members = [#""name": "\#(column.name)""#, #""type": "\#(type)""#]
    if column.isOptional { members.append(#""optional": true"#) }
    if column.isAdded { members.append(#""added": true"#) }
    if case .word(let words) = column.type { members.append(#""words": \#(words)"#) }
    return "{\(members.joined(separator: ", "))}"
  }

  @Test func everyColumnNameIsUniqueAndIncludesItsUnit() {
    for file in TraceFile.allCases {
      guard let schema = file.schema else { continue }
      #expect(schema.file == file)
      #expect(Set(schema.columns.map(\.name)).count == schema.columns.count)
      #expect(schema.columns.drop { !$0.isAdded }.allSatisfy { $0.isAdded }, "added columns come last")
      for column in schema.columns {
        let suffix: String? =
          switch column.type {
          case .seconds: "_s"
          case .milliseconds: "_ms"
          case .microseconds: "_us"
          case .ratio: "_ratio"
          case .megabits: "_mbit_s"
          case .rate: "_per_s"
          case .usd: "_usd"
          case .text, .word, .count, .share, .decimal: nil
          }
        #expect(suffix.map { column.name.hasSuffix($0) } ?? true)
      }
    }
  }
}
