import RaftBase

/// The position of a value in a spec, in the notations that the JSON Schema needs.
struct SchemaPath {
  enum Step: Equatable {
    case key(String)
    case everyValue
    case item(Int)
    case everyItem
    /// All items but the first.
    case laterItems
  }

  /// Extends a ``pattern`` to everything inside the value.
  static let anySuffix = #"([.\[].*)?"#

  var steps: [Step] = []

  func appending(_ step: Step) -> SchemaPath { SchemaPath(steps: steps + [step]) }

  /// The key by which a sweep sets the value, if the path has only keys.
  var dottedKey: String? {
    let names = steps.compactMap { step -> String? in if case .key(let name) = step { name } else { nil } }
    return names.count == steps.count ? names.joined(separator: ".") : nil
  }

  /// A regular expression, without anchors, for the keys by which a sweep sets the value.
  var pattern: String {
    let parts = steps.map { step -> String in
      switch step {
      case .key(let name): #"\.\#(name)"#
      case .everyValue: #"\.[^.\[]+"#
      case .item(let index): #"\[\#(index)\]"#
      case .everyItem, .laterItems: #"\[[0-9]+\]"#
      }
    }
    return String(parts.joined().trimmingPrefix(#"\."#))
  }

  /// The JSON Pointer to the value's schema.
  var pointer: String {
    steps.reduce("#") { pointer, step in
      switch step {
      case .key(let name): "\(pointer)/properties/\(name)"
      case .everyValue: "\(pointer)/additionalProperties"
      case .item(let index): "\(pointer)/items/\(index)"
      case .everyItem, .laterItems: "\(pointer)/items"
      }
    }
  }

  /// Writes a schema that applies the keywords of `body` to the value, if it is present.
  func descend(in json: inout JSONWriter, _ body: (inout JSONWriter) -> Void) {
    let rest = SchemaPath(steps: Array(steps.dropFirst()))
    switch steps.first {
    case nil: body(&json)
    case .key(let name): json.object("properties") { $0.object(name) { rest.descend(in: &$0, body) } }
    case .everyValue: json.object("additionalProperties") { rest.descend(in: &$0, body) }
    case .everyItem: json.object("items") { rest.descend(in: &$0, body) }
    case .item(let index):
      json.array("items", Array(0...index)) { json, position in
        json.object { if position == index { rest.descend(in: &$0, body) } }
      }
    case .laterItems:
      json.array("items", [true]) { $0.bool(nil, $1) }
      json.object("additionalItems") { rest.descend(in: &$0, body) }
    }
  }
}
