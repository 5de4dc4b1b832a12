/// The values of a mapping whose keys are declared in several places, such as a fault or a revocation model.
struct Arguments: Hashable, Sendable {
  struct Key<Value: Hashable & Sendable>: Hashable, Sendable {
    let name: String
  }

  var values: [String: any Hashable & Sendable] = [:]

  subscript<Value>(key: Key<Value>) -> Value? {
    get { values[key.name].flatMap { $0 as? Value } }
    set { values[key.name] = newValue }
  }

  private var erased: [String: AnyHashable] { values.mapValues { AnyHashable($0) } }
  static func == (left: Self, right: Self) -> Bool { left.erased == right.erased }
  func hash(into hasher: inout Hasher) { hasher.combine(erased) }
}
