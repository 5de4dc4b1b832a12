import Foundation

/// Selects the short or the long form of the campaigns in tests.
package enum TestEffort {
  /// Whether `ERAFT_FULL` is 1, as in `.ci/run --full`.
  package static let isFull = ProcessInfo.processInfo.environment["ERAFT_FULL"] == "1"

  package static func choose<Size>(short: Size, full: Size) -> Size { isFull ? full : short }

  /// All cases of a campaign, or in the short form every `step`th.
  package static func sample<Case>(_ cases: some Sequence<Case>, every step: Int) -> [Case] {
    cases.enumerated().filter { isFull || $0.offset.isMultiple(of: step) }.map(\.element)
  }
}
