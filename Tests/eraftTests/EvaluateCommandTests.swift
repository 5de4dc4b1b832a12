import ArgumentParser
import Testing

@testable import eraft

@Suite struct EvaluateCommandTests {
  @Test func optionsReachTheAnalysis() throws {
    let options = [
      "--set=a=1", "--set=b=2", "--seeds=11..20", "--baseline=x", "--baseline=y", "--ablations", "--agent=m:a",
      "--wake=none", "--jobs=2", "--fresh", "--slurm", "--sbatch=--time=5", "--style=ieee", "--fast",
    ]
    let arguments = try EvaluateCommand.parse(options).arguments(program: "p", suite: "s")
    #expect(arguments.sorted() == (["evaluate", "--eraft=p", "--suite=s"] + options).sorted())
  }

  @Test(arguments: [([], "e/suite-3"), (["--suite=3"], "e/suite-3"), (["--suite=x"], "x")])
  func suitesAreNamedByVersion(options: [String], directory: String) throws {
    #expect(try EvaluateCommand.parse(options).suiteDirectory(bundledIn: "e") == directory)
  }
}
