import RaftBase

/// The JSON Schema of specs, for completion in editors, made from the table that reads specs.
///
/// It knows keys and closed sets of words. Units and the rules between keys are left to `eraft validate`.
package enum SpecSchema {
  package static var json: String {
    var json = JSONWriter(isSpaced: true)
    json.object(lined: true) { json in
      json.string("$schema", "http://json-schema.org/draft-07/schema#")
      json.string("title", "eraft spec")
      json.string("type", "object")
      writeMembers(of: "", among: SpecReference.keys, to: &json)
    }
    return String(decoding: json.bytes, as: UTF8.self)
  }

  /// Describes the keys whose paths continue `prefix`. These keywords constrain only mappings and lists, so a key that may also be
  /// a word needs no alternative.
  private static func writeMembers(of prefix: String, among keys: [SpecKey], to json: inout JSONWriter) {
    let inner = keys.filter { $0.path.hasPrefix(prefix) }
    let members = inner.filter { !$0.path.dropFirst(prefix.count).contains { $0 == "." || $0 == "[" } }
    guard !members.isEmpty else { return }
    json.object("properties", lined: true) { json in
      for key in members {
        json.object(String(key.path.dropFirst(prefix.count)), lined: true) { write(key, among: inner, to: &$0) }
      }
    }
    json.bool("additionalProperties", false)
  }

  private static func write(_ key: SpecKey, among keys: [SpecKey], to json: inout JSONWriter) {
    json.string("description", "\(key.meaning)\n\nValue: \(key.type). Default: \(key.fallback).")
    // The type is Markdown, in which every second piece between backticks is a literal.
    let pieces = key.type.split(separator: "`", omittingEmptySubsequences: false).enumerated()
    let words = pieces.filter { $0.offset % 2 == 1 }.map { String($0.element) }
    let isClosed = pieces.allSatisfy { $0.offset % 2 == 1 || ["", ", ", ", or "].contains($0.element) }
    if words == ["true", "false"] {
      json.string("type", "boolean")
    } else if !words.isEmpty {
      json.array(isClosed ? "enum" : "examples", words.filter { !$0.contains("{") }) { $0.string(nil, $1) }
    }
    writeMembers(of: key.path + ".", among: keys, to: &json)
    if keys.contains(where: { $0.path.hasPrefix(key.path + "[].") }) {
      json.object("items", lined: true) { writeMembers(of: key.path + "[].", among: keys, to: &$0) }
    }
  }
}
