import Foundation
import Raft
import RaftBase
import RaftPolicies
import Testing

/// Checks docs/reference/policy-protocol.md against the code.
struct ReadmeTests {
  static func keys(of value: Any) -> Set<String> {
    switch value {
    case let object as [String: Any]: object.reduce(into: Set(object.keys)) { $0.formUnion(keys(of: $1.value)) }
    case let list as [Any]: list.reduce(into: []) { $0.formUnion(keys(of: $1)) }
    default: []
    }
  }

  @Test("Every observation key and action keyword appears in policy-protocol.md")
  func words() throws {
    let text = try String(
      contentsOf: Support.policies.appendingPathComponent("../../docs/reference/policy-protocol.md"), encoding: .utf8)
    var observation = Support.observation()
    observation.forecasts = [observation.persistence]
    observation.events = [PolicyEvent(.start, at: .zero)]
    let proposal = ProposedAction(.dismiss(NodeID(1)), because: "")
    observation.outcomes = [ActionOutcome(proposal, requestedAt: .zero, status: .done, refusal: nil)]
    let json = try JSONSerialization.jsonObject(with: Data(ObservationJSON.encode(observation)))
    let keys = Self.keys(of: json)
    #expect(keys.count > 40)
    for key in keys.sorted() {
      #expect(text.contains("`\(key)`") || text.contains("`\(key)[]`"), "policy-protocol.md does not tell of \(key)")
    }
    let words =
      Action.Kind.allCases.map(\.rawValue) + FleetRole.allCases.map(\.rawValue) + Purchase.allCases.map(\.rawValue)
      + NodeObservation.Role.allCases.map(\.rawValue) + NodeObservation.State.allCases.map(\.rawValue)
      + SystemKind.allCases.map(\.rawValue) + PolicyEvent.Kind.allCases.map(\.rawValue)
    for word in words { #expect(text.contains("`\(word)`"), "policy-protocol.md does not tell of \(word)") }
    #expect(text.contains("at most \(ProposedAction.longestReason) bytes"))
  }
}
