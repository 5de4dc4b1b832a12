/// The context for parsing one spec: collects its problems, and the location of each key.
package final class SpecReading {
  /// The file name as the user gave it.
  package let source: String
  /// Reads a file that the spec refers to.
  package let readFile: (String) -> Result<[UInt8], CompanionFileError>
  /// Policies beyond those that come with eraft.
  package let policies: [String]
  /// Errors and warnings so far.
  package private(set) var problems: [SpecProblem] = []
  /// The location of each key's value.
  private var places: [String: SpecLocation] = [:]
  /// A description of the file that each key refers to, for later error messages.
  package private(set) var holdings: [String: String] = [:]

  /// The most problems that are reported; a mangled file would repeat itself.
  package static let problemLimit = 50

  package init(
    source: String, policies: [String] = [], readFile: @escaping (String) -> Result<[UInt8], CompanionFileError>
  ) {
    self.source = source
    self.policies = policies
    self.readFile = readFile
  }

  /// Whether anything so far keeps the spec from running.
  package var hasErrors: Bool { problems.contains { $0.severity == .error } }

  /// The problems in the order of the file; those of options come last.
  package var sortedProblems: [SpecProblem] {
    func position(_ problem: SpecProblem) -> (Int, Int) {
      switch problem.place {
      case .file: (0, 0)
      case .line(_, let line, let column): (line, column)
      case .option: (.max, 0)
      }
    }
    return problems.enumerated().sorted { left, right in
      let (first, second) = (position(left.element), position(right.element))
      return first != second ? first < second : left.offset < right.offset
    }.map(\.element)
  }

  /// Records the location of the value of `key`.
  package func recordLocation(_ key: String, at place: SpecLocation) { places[key] = place }

  /// Records a description of the file that `key` refers to, to be appended to an error message.
  package func recordContents(_ key: String, has holdings: String) { self.holdings[key] = holdings }

  /// Whether the spec gives the key.
  package func gives(_ key: String) -> Bool { places[key] != nil }

  /// Whether an error concerns the key or what is inside it.
  package func blames(_ key: String) -> Bool {
    problems.contains { problem in
      problem.severity == .error
        && (problem.key == key || problem.key.hasPrefix(key + ".") || problem.key.hasPrefix(key + "["))
    }
  }

  /// The location of `key` or, if it was omitted, of the nearest enclosing key.
  package func place(of key: String) -> SpecLocation {
    var key = key[...]
    while !key.isEmpty {
      if let place = places[String(key)] { return place }
      let end = key.lastIndex { $0 == "." || $0 == "[" } ?? key.startIndex
      key = key[..<end]
    }
    return .file(source)
  }

  /// Reports an error.
  package func refuse(_ key: String, at place: SpecLocation? = nil, _ message: String) {
    report(.error, key, at: place, message)
  }

  /// Reports a warning.
  package func warn(_ key: String, at place: SpecLocation? = nil, _ message: String) {
    report(.warning, key, at: place, message)
  }

  private func report(_ severity: SpecProblem.Severity, _ key: String, at place: SpecLocation?, _ message: String) {
    guard problems.count < Self.problemLimit else { return }
    problems.append(
      SpecProblem(severity: severity, place: place ?? self.place(of: key), key: key, message: message))
  }
}

/// Why a file that a spec refers to cannot be used, phrased to follow the file's name.
package struct CompanionFileError: Error {
  package var reason: String

  package init(reason: String) { self.reason = reason }
}
