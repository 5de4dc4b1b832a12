import RaftBase

/// The JSON Schema of specs, for editors and linters, made from the table that reads specs.
///
/// It checks keys, types, units and required keys. Ranges, names and the rules between keys are left to `eraft validate`.
package enum SpecSchema {
  private typealias Value = (path: SchemaPath, shape: ValueShape)

  package static let json: String = {
    let spec = ValueShape.spec
    let all = values(in: spec, at: SchemaPath())
    let sweepable = all.filter { !$0.path.steps.isEmpty && $0.path.steps.first != .key("sweep") }
    var json = JSONWriter(isSpaced: true)
    json.object(lined: true) { json in
      json.string("$schema", "http://json-schema.org/draft-07/schema#")
      json.string("title", "eraft spec")
      write(spec, to: &json)
      let rules = all.flatMap { RequiredKeys.rules(for: $0.shape.members, at: $0.path) }
      json.array("allOf", lined: true, rules) { json, rule in json.object { rule.write(to: &$0) } }
      json.object("definitions", lined: true) { writeSweepDefinitions(sweepable, to: &$0) }
    }
    return String(decoding: json.bytes, as: UTF8.self)
  }()

  /// A value and all those inside it.
  private static func values(in shape: ValueShape, at path: SchemaPath) -> [Value] {
    var inner: [(SchemaPath.Step, ValueShape)] = shape.members.map { (.key($0.name), $0.shape) }
    if case .values(let value) = shape.mapping { inner.append((.everyValue, value)) }
    if case .each(let item) = shape.list { inner.append((.everyItem, item)) }
    if case .pair(let first, let second) = shape.list { inner += [(.item(0), first), (.item(1), second)] }
    return [(path, shape)] + inner.flatMap { values(in: $1, at: path.appending($0)) }
  }

  // MARK: Types

  /// Each keyword constrains only one JSON type, so alternatives need no `anyOf`, whose errors are hard to read.
  private static func write(_ shape: ValueShape, to json: inout JSONWriter) {
    guard !shape.isAnything else { return }
    let types = types(of: shape)
    json.strings("type", types)
    if types == ["string"], shape.patterns.isEmpty {
      json.strings("enum", shape.words)
    } else {
      if !shape.words.isEmpty { json.strings("examples", shape.words) }
      if types.contains("string"), !shape.isAnyText {
        json.string("pattern", "^(\((shape.words + shape.patterns).joined(separator: "|")))$")
      }
    }
    if let minimum = shape.numbers?.minimum { json.integer("minimum", minimum) }
    if let maximum = shape.numbers?.maximum { json.integer("maximum", maximum) }
    switch shape.list {
    case .each(let item): json.object("items", lined: true) { write(item, to: &$0) }
    case .pair(let first, let second):
      json.array("items", [first, second]) { json, item in json.object { write(item, to: &$0) } }
      json.integer("minItems", 2)
      json.integer("maxItems", 2)
    case nil: break
    }
    switch shape.mapping {
    case .values(let value): json.object("additionalProperties") { write(value, to: &$0) }
    case .members(let members):
      json.object("properties", lined: true) { json in
        for member in members { json.object(member.name, lined: true) { write(member, to: &$0) } }
      }
      json.bool("additionalProperties", false)
    case nil: break
    }
  }

  private static func write(_ member: ValueShape.Member, to json: inout JSONWriter) {
    if let key = member.key {
      json.string("description", "\(key.meaning)\n\nValue: \(key.value). Default: \(key.fallback).")
    }
    write(member.shape, to: &json)
    guard member.key?.path == "sweep" else { return }
    json.array("allOf", ["axes", "sweptValues"]) { json, name in
      json.object { $0.string("$ref", "#/definitions/\(name)") }
    }
  }

  private static func types(of shape: ValueShape) -> [String] {
    var types: [String] = []
    if shape.isAnyText {
      types = ["string", "number", "boolean"]
    } else {
      if shape.isFlag { types.append("boolean") }
      if let numbers = shape.numbers { types.append(numbers.areWhole ? "integer" : "number") }
      if !shape.words.isEmpty || !shape.patterns.isEmpty { types.append("string") }
    }
    if shape.list != nil { types.append("array") }
    if shape.mapping != nil { types.append("object") }
    return types
  }

  // MARK: Sweeps

  private static func writeSweepDefinitions(_ values: [Value], to json: inout JSONWriter) {
    json.object("axes", lined: true) { json in
      json.integer("minProperties", 1)
      json.object("additionalProperties", lined: true) { json in
        json.strings("type", ["array", "string", "object"])
        json.integer("minItems", 1)
        json.string("pattern", #"^-?[0-9_]+\.\.-?[0-9_]+$"#)
        json.integer("minProperties", 1)
        json.object("additionalProperties") { $0.string("$ref", "#/definitions/case") }
      }
    }
    json.object("sweptValues", lined: true) { json in
      writeDottedKeys(of: values, to: &json) { json, path in json.object("items") { $0.string("$ref", path.pointer) } }
      // Only an axis of cases may have a name that is not a spec key.
      json.object("additionalProperties") { $0.string("type", "object") }
    }
    json.object("case", lined: true) { json in
      json.string("type", "object")
      writeDottedKeys(of: values, to: &json) { $0.string("$ref", $1.pointer) }
      json.bool("additionalProperties", false)
    }
  }

  private static func writeDottedKeys(
    of values: [Value], to json: inout JSONWriter, schema: (inout JSONWriter, SchemaPath) -> Void
  ) {
    json.object("properties", lined: true) { json in
      for (path, _) in values {
        if let key = path.dottedKey { json.object(key) { schema(&$0, path) } }
      }
    }
    json.object("patternProperties", lined: true) { json in
      for (path, shape) in values where path.dottedKey == nil {
        json.object("^\(path.pattern)\(shape.isAnything ? SchemaPath.anySuffix : "")$") { schema(&$0, path) }
      }
    }
  }
}

extension JSONWriter {
  mutating func strings(_ key: String, _ texts: [String]) { array(key, texts) { $0.string(nil, $1) } }
}
