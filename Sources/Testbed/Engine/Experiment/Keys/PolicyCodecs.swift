import Foundation
import RaftBase
import RaftPolicies

/// The values of `policy.params`, `policy.wake` and `policy.command`.
enum PolicyCodecs {
  static let parameters = Codec<[JSONValue.Member]>(
    type: "a mapping",
    read: { node, key, reading in
      guard node.entries != nil else {
        reading.refuse(key, at: node.place, "found \(node.found), expected a mapping such as {target: 0.6}")
        return nil
      }
      guard case .object(let members) = json(node, key, reading) else { return nil }
      return members
    }, write: { $0.isEmpty ? nil : node(.object($0)) })

  private static func json(_ node: SpecNode, _ key: String, _ reading: SpecReading) -> JSONValue? {
    reading.recordLocation(key, at: node.place)
    switch node.content {
    case .scalar("", isPlain: true):
      reading.refuse(key, at: node.place, "found nothing, expected a value")
      return nil
    case .scalar(let text, _):
      // Quotes are ignored: the spec is written to the run directory without them, and must mean the same there.
      if node.isEmpty || ["None", "null"].contains(text) { return .null }
      return Bool(text.lowercased()).map(JSONValue.bool) ?? number(text) ?? .string(text)
    case .sequence(let items):
      let values = items.enumerated().compactMap { json($1, "\(key)[\($0)]", reading) }
      return values.count == items.count ? .array(values) : nil
    case .mapping(let entries):
      let members = entries.compactMap { entry in
        json(entry.value, "\(key).\(entry.key)", reading).map { JSONValue.Member(key: entry.key, value: $0) }
      }
      return members.count == entries.count ? .object(members) : nil
    }
  }

  /// A number as JSON, YAML or Python writes it. Labels such as `007` and `2024_01` stay text.
  private static func number(_ text: String) -> JSONValue? {
    guard let parts = text.wholeMatch(of: /(?:\+|(-))?(\d+|\d{1,3}(?:_\d{3})+)?(?:\.(\d+)?)?([eE][+-]?\d+)?/),
      parts.2 != nil || parts.3 != nil
    else { return nil }
    let json = "\(parts.1 ?? "")\(parts.2 ?? "0")\(parts.3.map { ".\($0)" } ?? "")\(parts.4 ?? "")"
    var reader = JSONReader(strict: ArraySlice(json.replacing("_", with: "").utf8))
    let value = try? reader.value()
    return reader.peek() == nil ? value : nil
  }

  private static func node(_ value: JSONValue) -> SpecNode {
    switch value {
    case .null: .text("None")
    case .bool(let flag): .text("\(flag)")
    case .number(let number): .text(number.description)
    case .string(let text): SpecNode(content: .scalar(text, isPlain: false), place: SpecNode.nowhere)
    case .array(let values): .list(values.map(node))
    case .object(let members): .mapping(members.map { ($0.key, node($0.value)) })
    }
  }

  /// Whether a built-in policy accepts all of these parameters. Reports the first invalid one.
  static func validate(_ members: [JSONValue.Member], for policy: TunablePolicy, _ key: String, _ reading: SpecReading)
    -> Bool
  {
    let names = policy.parameters.map(\.name)
    for member in members {
      let key = "\(key).\(member.key)"
      guard let parameter = policy.parameters.first(where: { $0.name == member.key }) else {
        reading.refuse(
          key,
          "found a parameter that \(policy.rawValue) does not take, expected one of \(names.joined(separator: ", "))"
            + ProblemPhrases.suggestion(for: member.key, among: names))
        return false
      }
      if let expected = parameter.expectation(insteadOf: member.value) {
        reading.refuse(key, "found \(member.value.sketch), expected \(expected)")
        return false
      }
    }
    return true
  }

  static let wakeUps: Codec<Set<PolicyEvent.Kind>?> = {
    let (kind, all) = (Codec<PolicyEvent.Kind>.words(), PolicyEvent.Kind.allCases)
    let list = kind.list("", of: "events, all or none", allowsEmpty: true)
    return Codec(
      type: "`all`, `none`, or a list of \(kind.type)",
      read: { node, key, reading in
        switch node.text {
        case "all": .some(Set(all))
        case "none": .some(Set())
        default: list.read(node, key, reading).map { Set($0) }
        }
      },
      write: { $0.flatMap { kinds in kinds.isEmpty ? .text("none") : list.write(all.filter(kinds.contains)) } })
  }()

  /// Resolves to absolute paths the arguments that name a file in the spec's directory but not in the working
  /// directory. A bare program name is left for `PATH` lookup.
  static func resolve(_ command: [String], besideSpec spec: String) -> [String] {
    let folder = URL(fileURLWithPath: spec).deletingLastPathComponent()
    return command.enumerated().map { index, word in
      guard index > 0 || word.contains("/"), !FileManager.default.fileExists(atPath: word) else { return word }
      let path = folder.appendingPathComponent(word).path
      var isDirectory: ObjCBool = false
      let isFile = FileManager.default.fileExists(atPath: path, isDirectory: &isDirectory) && !isDirectory.boolValue
      return isFile && !word.hasPrefix("/") ? path : word
    }
  }
}
