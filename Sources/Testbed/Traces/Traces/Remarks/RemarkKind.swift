extension Remark {
  /// An entry of the catalogue.
  package struct Kind: Hashable, Sendable {
    package let code: String
    package let severity: Severity
    /// The text, with the names of fields in braces.
    let template: String
    /// The text if the field `count` is 1.
    let singular: String?
    /// What it means and what to do about it, in Markdown.
    let advice: String

    init(_ code: String, _ severity: Severity, _ template: String, singular: String? = nil, advice: String) {
      (self.code, self.severity, self.template, self.singular, self.advice) = (
        code, severity, template, singular, advice
      )
    }

    static var placeholder: Regex<(Substring, Substring)> { /\{([a-z_]+)\}/ }

    /// The names of its fields.
    var fields: Set<String> {
      Set(template.matches(of: Self.placeholder).map { String($0.1) } + (singular == nil ? [] : ["count"]))
    }
  }
}

extension Remark.Kind {
  /// The content of `docs/reference/remarks.md`.
  static var reference: String {
    var page = """
      # Remarks

      A remark says something about a run that its metrics and its verdict do not show. This page lists them all, and is generated from the code.
      The summary prints the most serious first, each with its severity and its code:

      ```text
      remark: \(example.text) [\(example.severity.rawValue), \(example.code)]
      ```

      | severity | meaning |
      | --- | --- |
      | `error` | The metrics do not answer the spec's question. |
      | `warning` | The metrics hold, but mislead without the remark. |
      | `info` | A fact for the record. It is in the manifest and the report, but is not printed after a run. |

      Select remarks by code, since their wording may change. Each is an item of `typed_remarks` in [the manifest](traces.md#manifestjson), with the
      `fields` that the tables below show in braces. Where a text has a singular form, `count` is a field too. A [sweep](../guides/sweeps.md) counts its
      runs by code, and lists each run's codes in the column `remark_codes`.

      """
    for (heading, kinds) in catalogue {
      page += "\n## \(heading)\n\n| code | severity | text | what to do |\n| --- | --- | --- | --- |\n"
      for kind in kinds {
        let text = kind.template.replacing(placeholder) { "`\($0.0)`" }
        page += "| `\(kind.code)` | \(kind.severity.rawValue) | \(text) | \(kind.advice) |\n"
      }
    }
    return page
  }

  private static var example: Remark { Remark(.siteOutage, ["site": "eu-central-1", "duration_s": 25.0]) }
}
