import RaftWorkload

/// The forms that a value of a spec may take, derived from the types and defaults that the spec reference documents.
///
/// Each property adds an alternative: a value is valid if it has any one of the forms.
struct ValueShape {
  struct Member {
    let name: String
    var key: SpecKey?
    var shape: ValueShape
  }

  struct Numbers {
    var areWhole = false
    var minimum: Int?
    var maximum: Int?
  }

  indirect enum List {
    case each(ValueShape)
    case pair(ValueShape, ValueShape)
  }

  indirect enum Mapping {
    case members([Member])
    /// Keys of the user's choice, such as sites.
    case values(ValueShape)
  }

  var isAnything = false
  /// Any scalar but null: the reader treats `name: 5` as text.
  var isAnyText = false
  var isFlag = false
  var words: [String] = []
  /// Regular expressions, without anchors.
  var patterns: [String] = []
  var numbers: Numbers?
  var list: List?
  var mapping: Mapping?

  var members: [Member] { if case .members(let members) = mapping { members } else { [] } }

  /// A whole spec.
  static var spec: ValueShape { ShapeReader(keys: SpecReference.keys).mapping(at: "") }

  fileprivate mutating func add(_ other: ValueShape) {
    (isAnyText, isFlag) = (isAnyText || other.isAnyText, isFlag || other.isFlag)
    (words, patterns) = (words + other.words, patterns + other.patterns)
    (numbers, list, mapping) = (numbers ?? other.numbers, list ?? other.list, mapping ?? other.mapping)
  }
}

/// Parses the reference's notation for types, such as "duration, or a mapping from sites to such".
private struct ShapeReader {
  let keys: [SpecKey]

  /// Mappings whose keys are documented at another path.
  private static let aliases = [
    "spot.revocation.base": "spot.revocation", "spot.pools[].price": "spot.price",
    "spot.pools[].revocation": "spot.revocation", "hosts[]": "hosts.machines[]",
  ]
  /// The reader ignores quotes, so every number may also be text.
  private static let decimal = "[-+]?[0-9_.]+([eE][-+]?[0-9]+)?"

  func mapping(at path: String) -> ValueShape {
    let prefix = path.isEmpty ? "" : (Self.aliases[path] ?? path) + "."
    let members = keys.compactMap { key -> ValueShape.Member? in
      let name = key.path.dropFirst(prefix.count)
      // A base model has no base of its own.
      guard key.path.hasPrefix(prefix), !name.contains("."), key.path != path else { return nil }
      return ValueShape.Member(name: String(name), key: key, shape: shape(of: key))
    }
    return ValueShape(mapping: members.isEmpty ? .values(ValueShape(isAnything: true)) : .members(members))
  }

  private func shape(of key: SpecKey) -> ValueShape {
    switch key.path {
    case "sweep": return mapping(at: key.path)
    case "workload[].mix":
      let weight = shape(of: "number", at: key.path)
      return ValueShape(
        words: OperationMix.presets.map(\.name),
        mapping: .members(OperationKind.allCases.map { .init(name: $0.rawValue, shape: weight) }))
    case "hosts.machines[].roles":
      return ValueShape(words: ["all"], list: .each(ValueShape(words: HostMachine.Guest.allCases.map(\.rawValue))))
    // Stored specs name a file in place of a long series.
    case "spot.price.steps", "spot.revocation.steps": return shape(of: "an input file, or \(key.type)", at: key.path)
    default: return shape(of: key.type, at: key.path)
    }
  }

  private func shape(of type: String, at path: String) -> ValueShape {
    if type == Codec<Bool>.flag.type {
      return ValueShape(isFlag: true, patterns: ["[Tt][Rr][Uu][Ee]|[Ff][Aa][Ll][Ss][Ee]"])
    }
    // A single site may be given without a list.
    var sum = ValueShape(isAnyText: type == Codec<[String]>.sites.type)
    var rest = type[...]
    // A list of words takes all the words that follow.
    while let match = rest.prefixMatch(of: /(a list of `.*|(?:\[.*?\]|.)+?)(?:, or |, | or |$)/) {
      sum.add(alternative(String(match.1), such: sum, at: path))
      rest = rest[match.range.upperBound...]
    }
    return sum
  }

  /// `such` is what the earlier alternatives allow.
  private func alternative(_ text: String, such: ValueShape, at path: String) -> ValueShape {
    func inner(_ type: Substring) -> ValueShape { type == "such" ? such : shape(of: String(type), at: path + "[]") }
    if ["a mapping", "mappings", "machines"].contains(text) || text.hasPrefix("`{") { return mapping(at: path) }
    if text.hasPrefix("`") { return ValueShape(words: [String(text.dropFirst().dropLast())]) }
    if let scalar = Self.scalar(text.trimmingPrefix("a ")) { return scalar }
    if let match = text.wholeMatch(of: /(?:a )?lists? of (.*)/) { return ValueShape(list: .each(inner(match.1))) }
    if let match = text.wholeMatch(of: /\[(.*), (.*)\]/) {
      return ValueShape(list: .pair(inner(match.1), inner(match.2)))
    }
    if let match = text.wholeMatch(of: /a mapping from sites to (.*)/) {
      return ValueShape(mapping: .values(inner(match.1)))
    }
    preconditionFailure("the type '\(text)' of \(path) has no JSON Schema")
  }

  private static func scalar(_ type: Substring) -> ValueShape? {
    func quantity(_ units: String, or numbers: ValueShape.Numbers? = nil) -> ValueShape {
      ValueShape(patterns: ["\(decimal) *\(units)"], numbers: numbers)
    }
    // Zero needs no unit.
    func quantityOrZero(_ units: String) -> ValueShape {
      ValueShape(patterns: ["\(decimal) *\(units)", "[-+]?[0.]+"], numbers: .init(minimum: 0, maximum: 0))
    }
    return switch type {
    case "duration": quantityOrZero("(ns|us|ms|s|min|h|d)")
    case "size": quantityOrZero("(B|kB|KiB|MB|MiB|GB|GiB)")
    case "rate": quantity("/(s|min|h)")
    case "bandwidth": quantity("[kMGT]?bps")
    case "drift in ppm": quantity("ppm")
    case "probability": quantity("(%|ppm)?", or: .init(minimum: 0, maximum: 1))
    case "fraction": quantity("(%|ppm)?", or: .init())
    case "number": quantity("", or: .init())
    case "USD", "USD per hour": quantity("", or: .init(minimum: 0))
    case "whole number", "whole numbers": quantity("", or: .init(areWhole: true, minimum: 0))
    case "range": ValueShape(patterns: ["[0-9]+ *(\\.\\.|-) *[0-9]+"])
    case "an input file": ValueShape(patterns: [".*\\.csv"])
    case "name", "word", "words", "path", "address", "time", "site", "sites", "zone", "zones", "target", "targets",
      "matrix's name", "machine's name", "type that the spec defines":
      ValueShape(isAnyText: true)
    default: nil
    }
  }
}
