import Foundation
import TestSupport

@testable import RaftExperiment

/// The specs that tests start from.
enum Samples {
  /// The smallest spec.
  static let minimal = """
    name: minimal
    sites: [us-east-1, us-west-2]
    group: {voters: {us-east-1: 2, us-west-2: 1}}
    workload:
      - rate: 100/s
    """

  /// The minimal spec with lines after it.
  static func minimal(with lines: String) -> String { minimal + "\n" + lines }

  static let packageRoot = Checkout.root

  static let experiments = packageRoot.appendingPathComponent("experiments")

  static let examples = ["plain-raft", "leader-crash", "partition", "saturation", "membership", "steady-writes"]

  static func example(_ name: String) throws -> String {
    try String(contentsOf: experiments.appendingPathComponent("\(name).yaml"), encoding: .utf8)
  }

  /// A spec's errors, one line each; empty if it is valid.
  static func problems(_ text: String, set overrides: [String] = []) -> [String] {
    do throws(SpecError) {
      _ = try SpecLoader.parse(text, overrides: overrides)
      return []
    } catch {
      return error.problems.map(\.description)
    }
  }
}
