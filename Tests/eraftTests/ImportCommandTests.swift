import ArgumentParser
import Testing

@testable import eraft

@Suite("The options of eraft import")
struct ImportCommandTests {
  @Test("Operations go to the analysis with their options")
  func operations() throws {
    let arguments = ["--kind", "operations", "--out", "run", "--ok", "200", "--slo", "read=5ms"]
    #expect(
      try ImportCommand.parse(arguments + ["--", "-a.csv"]).analysisArguments == [
        "import", "--out=run", "--ok=200", "--slo=read=5ms", "--", "-a.csv",
      ])
    let described = ["--decimal-mark=comma", "--end-column=b", "--operation=get", "--site=x", "--site=y", "--read=g*"]
    #expect(
      try ImportCommand.parse(described + ["--kind=operations", "--out=run", "a", "b"]).analysisArguments
        == ["import", "--out=run"] + described + ["--", "a", "b"])
    #expect(try ImportCommand.parse(arguments + ["--rows=operations", "a"]).operations.rows == "operations")
  }

  @Test("So do traces")
  func traces() throws {
    let options = ["--out=b.csv", "--time-zone=UTC", "--kind=load", "--value-column=2", "--gaps=hold", "--sum"]
    #expect(try ImportCommand.parse(options + ["a"]).analysisArguments == ["convert"] + options + ["--", "a"])
  }

  @Test("No kind takes the options of another")
  func misplaced() throws {
    func problem(_ options: String...) throws -> String? {
      try ImportCommand.parse(["a.csv", "--out=b.csv"] + options).misplacedOption
    }
    #expect(try problem("--kind=operations", "--sum") == "--sum: does not apply to operations")
    #expect(try problem("--ok=200") == "--ok: applies only to --kind operations")
    #expect(try problem("--sum") == nil)
  }
}
