import Raft
import RaftBase

/// Something about a run that its metrics and its verdict do not show. Programs read its code and fields, never its text.
package struct Remark: Hashable, Sendable, Decodable {
  /// Most serious first.
  package enum Severity: String, Hashable, Sendable, CaseIterable, Decodable {
    case error, warning, info
  }

  package enum Value: Hashable, Sendable, Decodable {
    case number(Double)
    case text(String)
    case list([String])

    package init(from decoder: any Decoder) throws {
      let value = try decoder.singleValueContainer()
      if let text = try? value.decode(String.self) {
        self = .text(text)
      } else if let items = try? value.decode([String].self) {
        self = .list(items)
      } else {
        self = .number(try value.decode(Double.self))
      }
    }
  }

  /// Not a ``Kind``, since a manifest may be older or newer than the catalogue.
  package let code: String
  package let severity: Severity
  package let fields: [String: Value]
  package let text: String

  package init(_ kind: Kind, _ values: KeyValuePairs<String, any RemarkValue> = [:]) {
    (code, severity) = (kind.code, kind.severity)
    fields = Dictionary(uniqueKeysWithValues: values.map { ($0.key, $0.value.field) })
    let isSingular = fields["count"] == .number(1)
    // One pass, so that braces within a value stay text.
    text = ((isSingular ? kind.singular : nil) ?? kind.template).replacing(Kind.placeholder) { match in
      values.first { $0.key == match.1 }?.value.phrase ?? String(match.0)
    }
  }

  package func `is`(_ kind: Kind) -> Bool { code == kind.code }

  package subscript(field: String) -> Value? { fields[field] }
}

extension [Remark] {
  /// Most serious first, and otherwise in the same order.
  package var bySeverity: [Remark] {
    Remark.Severity.allCases.flatMap { severity in filter { $0.severity == severity } }
  }
}

/// A value that can be a field of a remark.
package protocol RemarkValue {
  var field: Remark.Value { get }
  /// How the remark's text shows it.
  var phrase: String { get }
}

extension Int: RemarkValue {
  package var field: Remark.Value { .number(Double(self)) }
  package var phrase: String { "\(self)" }
}

/// With one decimal.
extension Double: RemarkValue {
  package var field: Remark.Value { .number((self * 10).rounded() / 10) }
  package var phrase: String { FixedDecimals.text(Int64((self * 10).rounded()), decimals: 1) }
}

/// In seconds. Only the text is rounded, so that a twin can repeat the time.
extension TimeSpan: RemarkValue {
  package var field: Remark.Value { .number(seconds) }
  package var phrase: String { seconds.phrase }
}

extension String: RemarkValue {
  package var field: Remark.Value { .text(self) }
  package var phrase: String { self }
}

/// The text names only the first few.
extension [String]: RemarkValue {
  package var field: Remark.Value { .list(self) }
  package var phrase: String { prefix(3).joined(separator: ", ") + (count > 3 ? " and \(count - 3) more" : "") }
}

// An item of `typed_remarks` in a manifest.
extension Remark {
  func write(to json: inout JSONWriter) {
    json.object { json in
      json.string("code", code)
      json.string("severity", severity.rawValue)
      json.object("fields") { json in
        for (name, value) in fields.sorted(by: { $0.key < $1.key }) {
          switch value {
          case .number(let number):
            if let whole = Int(exactly: number) {
              json.integer(name, whole)
            } else {
              json.number(name, number)
            }
          case .text(let text): json.string(name, text)
          case .list(let items): json.array(name, items) { $0.string(nil, $1) }
          }
        }
      }
      json.string("text", text)
    }
  }
}
