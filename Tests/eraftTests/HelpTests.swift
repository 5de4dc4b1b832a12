import ArgumentParser
import Testing

@testable import eraft

struct HelpTests {
  @Test("eraft --help lists each command once, on one line of 80 columns, and the everyday ones first")
  func commands() {
    let sections = EraftCommand.helpMessage(columns: 80).split(separator: "\n\n").map { $0.split(separator: "\n") }
    let groups = sections.filter { $0[0].hasSuffix("SUBCOMMANDS:") }
    let listed = groups.flatMap { $0.dropFirst().map { String($0.split(separator: " ")[0]) } }
    let visible = EraftCommand.configuration.subcommands.map { $0.configuration }.filter(\.shouldDisplay)
    #expect(listed == visible.map(\.commandName))
    #expect(groups.first?.first == "EVERYDAY SUBCOMMANDS:")
    #expect(groups.allSatisfy { $0.dropFirst().count < 10 })
  }
}
