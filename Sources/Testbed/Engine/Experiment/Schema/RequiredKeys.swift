import RaftBase

/// The keys that one mapping of a spec must have, as a rule of the JSON Schema. It is waived if the sweep may supply them.
struct RequiredKeys {
  private struct Requirement {
    /// At least one of these is needed.
    var names: [String]
    /// The key that triggers the requirement, if any. It must have one of `values`, or any value if that is empty.
    var trigger: String?
    var values: [String] = []
  }

  private let path: SchemaPath
  private let requirements: [Requirement]

  /// The rules for the mapping at `path`, from the defaults that the reference gives for its keys.
  static func rules(for members: [ValueShape.Member], at path: SchemaPath) -> [RequiredKeys] {
    let all = members.flatMap { requirements(of: $0, among: members) }
    switch path.steps {
    case []: return all.map { RequiredKeys(path: path, requirements: [$0]) }
    case [.key("workload"), .everyItem]:
      // Later phases inherit the load.
      return [
        RequiredKeys(path: SchemaPath(steps: [.key("workload"), .item(0)]), requirements: all),
        RequiredKeys(
          path: SchemaPath(steps: [.key("workload"), .laterItems]), requirements: [Requirement(names: ["from"])]),
      ]
    case [.key("faults"), .everyItem]:
      return [RequiredKeys(path: path, requirements: all + [Requirement(names: FaultType.all.map(\.name))])]
    default: return all.isEmpty ? [] : [RequiredKeys(path: path, requirements: all)]
    }
  }

  private static func requirements(of member: ValueShape.Member, among members: [ValueShape.Member]) -> [Requirement] {
    guard let clause = member.key?.fallback.split(separator: "; ").first(where: { $0.contains("required") }) else {
      return []
    }
    let words = clause.matches(of: /`(.*?)`/).map { String($0.1) }
    if clause == "required" { return [Requirement(names: [member.name])] }
    if clause.hasPrefix("one of") { return [Requirement(names: words)] }
    guard clause.hasPrefix("required by") else { return [] }
    // The words are either values of another key, such as the models, or other keys.
    if let selector = members.first(where: { words.allSatisfy($0.shape.words.contains) }) {
      return [Requirement(names: [member.name], trigger: selector.name, values: words)]
    }
    return words.map { Requirement(names: [member.name], trigger: $0) }
  }

  func write(to json: inout JSONWriter) {
    func writeUntouched(to json: inout JSONWriter) {
      json.object("propertyNames") { $0.object("not") { $0.string("pattern", sweptKeys) } }
    }
    json.object("if") { json in
      SchemaPath(steps: [.key("sweep")]).descend(in: &json) { json in
        // An axis is named by its key, unless it has cases; then its name means nothing.
        json.object("patternProperties") { $0.object(sweptKeys) { $0.string("type", "object") } }
        json.array("allOf", [SchemaPath(steps: [.everyValue, .everyValue])]) { json, cases in
          json.object { cases.descend(in: &$0, writeUntouched) }
        }
      }
    }
    json.object("then") { json in
      path.descend(in: &json) { json in
        json.array("allOf", requirements) { json, requirement in json.object { Self.write(requirement, to: &$0) } }
      }
    }
  }

  /// Matches the keys of a sweep that replace the mapping, or set one of the keys in question or something inside it.
  private var sweptKeys: String {
    let names = Set(requirements.flatMap(\.names) + requirements.compactMap(\.trigger)).sorted()
    let enclosing = path.steps.indices.map { SchemaPath(steps: Array(path.steps[...$0])).pattern }
    let inside = path.appending(.key("(\(names.joined(separator: "|")))")).pattern + SchemaPath.anySuffix
    return "^(\((enclosing + [inside]).joined(separator: "|")))$"
  }

  private static func write(_ requirement: Requirement, to json: inout JSONWriter) {
    if let trigger = requirement.trigger {
      json.object("if") { json in
        json.strings("required", [trigger])
        guard !requirement.values.isEmpty else { return }
        SchemaPath(steps: [.key(trigger)]).descend(in: &json) { $0.strings("enum", requirement.values) }
      }
      json.object("then") { $0.strings("required", requirement.names) }
    } else if requirement.names.count == 1 {
      json.strings("required", requirement.names)
    } else {
      json.array("anyOf", requirement.names) { json, name in json.object { $0.strings("required", [name]) } }
    }
  }
}
