import Raft
import RaftBase
import RaftCloud

extension RevocationKeys {
  /// The keys of all ``RevocationRule``s; a key that several share appears once.
  static var ruleFields: [Field<Draft>] {
    var seen: Set<String> = []
    return RevocationKind.rules.flatMap { $0.fields }.filter { seen.insert($0.name).inserted }
  }
}

extension RevocationRule {
  static var parameterNames: [String] { parameters.map(\.name) }

  /// Reads arguments that contain all parameters.
  init(arguments: Arguments) {
    self = .blank
    for binding in Self.bindings { binding.read(arguments, &self) }
  }

  var arguments: Arguments { Self.bindings.reduce(into: Arguments()) { $1.write(self, &$0) } }

  fileprivate static var fields: [Field<RevocationKeys.Draft>] { bindings.map(\.field) }

  fileprivate static func meaning(of name: String) -> String? { parameters.first { $0.name == name }?.meaning }

  private static var bindings: [Binding<Self>] {
    parameters.map { parameter in
      switch parameter.property {
      case .duration(let path): Binding(parameter.name, .positiveDuration, path)
      case .number(let path): Binding(parameter.name, .positiveNumber, path)
      case .probability(let path): Binding(parameter.name, .probability, path)
      case .price(let path): Binding(parameter.name, .usdPerHour, path)
      case .band(let path):
        Binding(parameter.name, .choice(InterruptionBand.allCases.map { ($0.description, $0) }), path)
      }
    }
  }
}

/// Connects a spec key to a property of a model.
private struct Binding<Model> {
  let field: Field<RevocationKeys.Draft>
  let read: (Arguments, inout Model) -> Void
  let write: (Model, inout Arguments) -> Void

  init<Value: Hashable & Sendable>(_ name: String, _ codec: Codec<Value>, _ path: WritableKeyPath<Model, Value>) {
    let key = Arguments.Key<Value>(name: name)
    let users = RevocationKind.rules.filter { $0.parameterNames.contains(name) }
    field = Field(
      name, codec.optional(), \RevocationKeys.Draft.arguments[key],
      fallback: "required by " + users.map { "`\($0.kind.name)`" }.joined(separator: ", "),
      users.compactMap { $0.meaning(of: name) }.joined(separator: " "))
    read = { $1[keyPath: path] = $0[key]! }
    write = { $1[key] = $0[keyPath: path] }
  }
}
