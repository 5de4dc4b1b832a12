import Raft
import RaftBase

/// A key of `policy.params` that a built-in policy takes.
package struct PolicyParameter: Sendable {
  enum Domain {
    case number(ClosedRange<Double>, default: Double)
    case count(ClosedRange<Int>, default: Int)
    /// The first is the default.
    case word([String])
  }

  package let name: String
  let domain: Domain

  init(_ name: String, _ domain: Domain) {
    self.name = name
    self.domain = domain
  }

  static func seconds(_ name: String, default seconds: Double) -> PolicyParameter {
    PolicyParameter("\(name)_seconds", .number(0...86_400, default: seconds))
  }

  /// What was expected instead of a value; nil when the value is valid.
  package func expectation(insteadOf value: JSONValue) -> String? {
    switch domain {
    case .number(let range, _):
      if case .number(let number) = value, range.contains(number.double) { return nil }
      return "a number in \(range.lowerBound) ... \(range.upperBound)"
    case .count(let range, _):
      if case .number(let number) = value, let whole = number.integer, range.contains(whole) { return nil }
      return "a whole number in \(range.lowerBound) ... \(range.upperBound)"
    case .word(let words):
      if case .string(let word) = value, words.contains(word) { return nil }
      return "one of \(words.joined(separator: ", "))"
    }
  }
}

/// The validated `policy.params` of a built-in policy; missing keys have their defaults.
package struct PolicyParameters: Hashable, Sendable {
  private let members: [JSONValue.Member]

  package init(_ members: [JSONValue.Member] = []) { self.members = members }

  func number(_ parameter: PolicyParameter) -> Double {
    if case .number(let number) = value(of: parameter) { return number.double }
    switch parameter.domain {
    case .number(_, let number): return number
    case .count(_, let count): return Double(count)
    case .word: preconditionFailure("\(parameter.name) is a word")
    }
  }

  func count(_ parameter: PolicyParameter) -> Int { Int(number(parameter)) }

  func span(_ parameter: PolicyParameter) -> TimeSpan { TimeSpan(seconds: number(parameter)) }

  func word(_ parameter: PolicyParameter) -> String {
    if case .string(let word) = value(of: parameter) { return word }
    guard case .word(let words) = parameter.domain else { preconditionFailure("\(parameter.name) is a number") }
    return words[0]
  }

  private func value(of parameter: PolicyParameter) -> JSONValue? { members.first { $0.key == parameter.name }?.value }
}
