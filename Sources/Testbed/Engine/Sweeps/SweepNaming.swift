import RaftExperiment

/// Names the directories of a sweep's runs: a number, followed by the abbreviated values.
enum SweepNaming {
  /// The maximum length of a name's description, in characters.
  static let limit = 60

  /// The unique names, in run order.
  static func names(of sweep: LoadedSweep) -> [String] {
    let width = String(sweep.runs.count).count
    return sweep.runs.map { run in
      let digits = String(run.number)
      let number = String(repeating: "0", count: width - digits.count) + digits
      let parts = zip(sweep.axes, run.choices).map { axis, choice in part(axis.name, choice.label) }
      return "\(number)-\(trimmed(String(parts.joined(separator: "-").prefix(limit))))"
    }
  }

  /// Abbreviates a value. A bare number is meaningless, so it is prefixed with the last word of its key.
  private static func part(_ name: String, _ label: String) -> String {
    let value = plain(label)
    guard value.first?.isLetter != true else { return value }
    let key = plain(String(name.split(separator: ".").last ?? "value"))
    return value.isEmpty ? key : "\(key)-\(value)"
  }

  /// Keeps letters, digits and dots, and collapses everything else into single dashes.
  private static func plain(_ text: String) -> String {
    var result = ""
    for scalar in text.unicodeScalars {
      let isPlain = scalar.isASCII && (scalar.properties.isAlphabetic || ("0"..."9").contains(scalar) || scalar == ".")
      if isPlain {
        result.unicodeScalars.append(scalar)
      } else if result.last != "-" {
        result.append("-")
      }
    }
    return trimmed(result)
  }

  private static func trimmed(_ text: String) -> String {
    String(text.drop { $0 == "-" || $0 == "." }.reversed().drop { $0 == "-" || $0 == "." }.reversed())
  }
}
