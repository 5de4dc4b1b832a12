import RaftBase

/// The policies that can be selected by name: the built-in ones, and those that a program registers.
///
/// A program passes the names that it adds to `SpecLoader`, so that specs may use them, and the registry to
/// `ExperimentRun`, which creates the policy.
package struct PolicyRegistry: Sendable {
  /// A policy with a name.
  package struct Entry: Sendable {
    /// The name that specs use.
    package var name: String
    /// What it does, in one line.
    package var summary: String
    /// Creates a new instance of the policy.
    package var make: @Sendable () -> any MembershipPolicy

    package init(name: String, summary: String, make: @escaping @Sendable () -> any MembershipPolicy) {
      self.name = name
      self.summary = summary
      self.make = make
    }
  }

  /// A registration or lookup error.
  package enum Problem: Error, Hashable, Sendable, CustomStringConvertible {
    /// A policy with this name is already registered.
    case nameTaken(String)
    /// No policy has this name; includes the closest match and all valid names.
    case unknown(String, nearest: String?, expected: [String])

    /// What was found and what was expected.
    package var description: String {
      switch self {
      case .nameTaken(let name): return "there is already a policy named \(name)"
      case .unknown(let name, let nearest, let expected):
        let hint = NearestName.hint(nearest)
        return "there is no policy named \(name), expected one of \(expected.joined(separator: ", "))\(hint)"
      }
    }
  }

  /// The policies, in the order in which they are listed.
  package private(set) var entries: [Entry]

  /// The names registered in addition to the built-in ones.
  package var addedNames: [String] { entries.dropFirst(ShippedPolicy.all.count).map(\.name) }

  /// Creates a registry of the shipped policies with their default settings.
  package init() {
    entries = ShippedPolicy.all.map { policy in
      Entry(name: policy.name, summary: policy.summary) { policy.makePolicy() }
    }
  }

  /// Adds a policy. Throws when its name is taken.
  package mutating func register(_ entry: Entry) throws(Problem) {
    if entries.contains(where: { $0.name == entry.name }) { throw .nameTaken(entry.name) }
    entries.append(entry)
  }

  /// Creates the named policy. Throws if the name is unknown.
  package func makePolicy(named name: String) throws(Problem) -> any MembershipPolicy {
    if let entry = entries.first(where: { $0.name == name }) { return entry.make() }
    let names = entries.map(\.name)
    throw .unknown(name, nearest: NearestName.of(name, among: names), expected: names)
  }
}
