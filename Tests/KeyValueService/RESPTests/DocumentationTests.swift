import Foundation
import TestSupport
import Testing

@testable import RaftRESP

@Suite("The client protocol documentation")
struct DocumentationTests {
  /// The first word of each code span in the second column of the page's command table.
  private func documented() throws -> [String] {
    let page = Checkout.root.appendingPathComponent("docs/reference/service/redis.md")
    let text = try String(contentsOf: page, encoding: .utf8)
    let start = try #require(text.range(of: "| family | commands | remarks |"))
    let rows = text[start.upperBound...].split(separator: "\n", omittingEmptySubsequences: false).dropFirst(2)
      .prefix { $0.hasPrefix("|") }
    return rows.flatMap { row in
      let pieces = row.split(separator: "|")[1].split(separator: "`").filter { $0.first?.isLetter == true }
      return pieces.map { String($0.prefix { $0 != " " }) }
    }
  }

  @Test("It lists the commands that exist, each once, and no others")
  func commands() throws {
    let existing = CommandName.allCases.map { "\($0.specification.name)".uppercased() }
    #expect(try documented().sorted() == existing.sorted())
  }
}
