import RaftBase
import Testing

@Suite("Shell quoting")
struct ShellWordTests {
  @Test(
    "any text reaches a program unchanged",
    arguments: ["", "a b", "it's", "$HOME `x` \"y\" \\", "~", "*", "two\nlines", "é"])
  func roundTrip(text: String) throws {
    let result = try ChildProcess.run(["sh", "-c", "printf %s \(ShellWord.quoted(text))"])
    #expect(result.output == text)
  }

  @Test("plain words and paths are not quoted")
  func plain() {
    #expect(ShellWord.quoted("runs/E9-1.5,x=y") == "runs/E9-1.5,x=y")
  }
}
