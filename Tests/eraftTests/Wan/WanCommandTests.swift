import ArgumentParser
import Raft
import RaftNetns
import RaftNetworkModel
import Testing

@testable import eraft

@Suite("eraft wan")
struct WanCommandTests {
  @Test func controlCommandsAreParsedHoweverTheyAreSplit() {
    let text = "# two hosts\ngo\ncount\n\nstop\ngo\ncou"
    let expected: [ControlLineSplitter.Step] = [.follow([.go, .count]), .refuse("stop"), .follow([.go])]
    var whole = ControlLineSplitter()
    #expect(whole.read(Array(text.utf8)[...]) == expected)
    #expect(whole.read(Array("nt\n".utf8)[...]) == [.follow([.count])])
    var split = ControlLineSplitter()
    let steps = text.utf8.flatMap { split.read([$0]) }
    #expect(steps == [.follow([.go]), .follow([.count]), .refuse("stop"), .follow([.go])])
  }

  @Test func delaysUseTheSyntaxOfLinks() {
    #expect(WanMeasureRendering.delays("500us,1ms") == [.microseconds(500), .milliseconds(1)])
    for text in ["", "1ms,", "1", "1ms loss=1", "61s", "1.5ms"] { #expect(WanMeasureRendering.delays(text) == nil) }
  }

  @Test(arguments: ["--hosts 1", "--rate 0", "--seconds 0", "--delays 1", "--json /nowhere/at/all"])
  func invalidOptionsAreRejectedBeforeMeasuring(options: String) throws {
    let command = try WanMeasureCommand.parse(options.split(separator: " ").map(String.init))
    #expect(throws: (any Error).self) { try command.run() }
  }
}
