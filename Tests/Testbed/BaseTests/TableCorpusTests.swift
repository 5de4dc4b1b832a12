import Foundation
import TestSupport
import Testing

@testable import RaftBase

/// The files of `Tests/Tables`, which the Python reader of operations must read alike.
struct TableCorpusTests {
  private enum Column: String, TableColumn {
    case time = "time_s"
    case latency = "latency_ms"
    case site

    var content: TableContent { self == .site ? .text : .number }
  }

  private static func files(_ folder: String) throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: Checkout.path("Tests/Tables/\(folder)")).sorted()
  }

  /// The rows of a file as one text, or its error.
  private func read(_ path: String) throws -> String {
    let bytes = try Data(contentsOf: URL(fileURLWithPath: Checkout.path("Tests/Tables/\(path)")))
    do throws(UserFileError) {
      var table = try UserTable(UserText(bytes), needs: [[Column.time], [.latency]])
      var rows: [String] = []
      while try table.next() {
        rows.append("\(try table.number(.time).double) \(try table.number(.latency).double) \(table.text(.site))")
      }
      return rows.joined(separator: "; ")
    } catch { return error.description }
  }

  @Test(arguments: try files("accepted"))
  func everyAcceptedFileHasTheSameRows(name: String) throws {
    #expect(try read("accepted/\(name)") == "0.0 1234.0 east; 1.5 2.25 Zürich; 3.0 987.0 east")
  }

  @Test(arguments: try files("rejected"))
  func everyRejectedFileFailsAtTheLineInItsName(name: String) throws {
    let line = try #require(name.split(separator: ".").dropLast().last)
    #expect(try read("rejected/\(name)").prefix { $0 != "," && $0 != ":" } == "line \(line)")
  }
}
