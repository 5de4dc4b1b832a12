import Raft
import RaftBase

/// The declaration of a kind of fault. Parsing, writing, validation, the spec reference and the effect follow from it.
package struct FaultType: Hashable, Sendable {
  /// In the order of `eraft list faults`. Each is declared in a file in `Kinds/`.
  package static let all: [FaultType] = [
    .crash, .stop, .restart, .pause, .partition, .heal, .link, .transfer, .add, .remove, .replace, .drain, .promote,
    .clock, .disk, .revoke,
  ]

  /// Groups the keys in the reference.
  enum Scope { case nodes, network, group }
  typealias KeyProblem = (key: String, message: String)
  typealias Check<Value> = @Sendable (Value, _ key: String, Validation) -> Void

  /// The key that selects the kind, and its label in `faults.csv`.
  package let name: String
  package let summary: String
  let scope: Scope
  let field: Field<Arguments>
  let parameters: [any AnyFaultParameter]
  /// What the reference calls the fault in the description of `for`; nil if the kind does not accept `for`.
  let lasting: String?
  let spanKey: Arguments.Key<TimeSpan>
  /// A fault that changes membership needs a system with one group.
  package let changesMembers: Bool
  /// Whether it accepts `every`; by default, unless it changes membership.
  let repeats: Bool
  /// Checks the fault's own keys against each other while it is read.
  let checkKeys: @Sendable (Fault) -> KeyProblem?
  /// Checks the fault against the rest of the spec.
  let validate: Check<Fault>
  /// Rejects faults that worlds with real processes do not support.
  let validateRealWorld: Check<Fault>
  let inject: @Sendable (Fault, any FaultInjector) -> Void

  /// `codec` reads the value of the key `name`, which the closures receive. `syntax` extends the summary in the reference.
  init<Value: Hashable & Sendable>(
    _ name: String, _ codec: Codec<Value>, _ scope: Scope, _ summary: String, syntax: String = "",
    parameters: [any AnyFaultParameter] = [], lasting: String? = nil, spanKey: String = "for",
    changesMembers: Bool = false, repeats: Bool? = nil,
    checkKeys: @escaping @Sendable (Fault) -> KeyProblem? = { _ in nil },
    validate: @escaping Check<Value>, validateRealWorld: @escaping Check<Value> = { _, _, _ in },
    inject: @escaping @Sendable (Value, Fault, any FaultInjector) -> Void
  ) {
    let own = FaultParameter(name, codec, "\(summary.prefix(1).uppercased())\(summary.dropFirst()).\(syntax)")
    (self.name, self.summary, self.scope, field) = (name, summary, scope, own.field)
    (self.parameters, self.lasting, self.spanKey) = (parameters, lasting, .init(name: spanKey))
    (self.changesMembers, self.repeats, self.checkKeys) = (changesMembers, repeats ?? !changesMembers, checkKeys)
    // A fault has this kind only if its key was read.
    self.validate = { validate($0[own]!, "\($1).\(name)", $2) }
    self.validateRealWorld = { validateRealWorld($0[own]!, "\($1).\(name)", $2) }
    self.inject = { inject($0[own]!, $0, $1) }
  }

  package static func == (left: Self, right: Self) -> Bool { left.name == right.name }
  package func hash(into hasher: inout Hasher) { hasher.combine(name) }
}

/// A key of a fault.
struct FaultParameter<Value: Hashable & Sendable>: AnyFaultParameter {
  let key: Arguments.Key<Value>
  let field: Field<Arguments>
  let defaultValue: (any Hashable & Sendable)?

  /// `fallback` is the reference's text for an omitted key.
  init(_ name: String, _ codec: Codec<Value>, default value: Value? = nil, fallback: String? = nil, _ meaning: String) {
    let key = Arguments.Key<Value>(name: name)
    self.key = key
    defaultValue = value
    field = Field(name, codec.optional(), \Arguments.[key], fallback: fallback, meaning)
  }
}

protocol AnyFaultParameter: Sendable {
  var field: Field<Arguments> { get }
  var defaultValue: (any Hashable & Sendable)? { get }
}
