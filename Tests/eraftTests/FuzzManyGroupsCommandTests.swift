import ArgumentParser
import Testing

@testable import eraft

#if Mutants
  struct FuzzManyGroupsCommandTests {
    @Test(
      "A mutant is rejected under a profile that would not run it",
      arguments: [("quiescent-ignores-messages", "default"), ("vote-ignores-log", "many-groups")])
    func wrongProfile(_ mutant: String, _ profile: String) throws {
      let error = try #require(throws: (any Error).self) {
        try EraftCommand.parseAsRoot(["fuzz", "--mutant", mutant, "--profile", profile])
      }
      let end = EraftCommand.end(of: error)
      #expect(end.code == .unusable && end.errors[0].contains("does not run under profile \(profile)"))
    }
  }
#endif
