import ArgumentParser
import RaftBase
import RaftPolicies

/// `--policy` and `--param`, which run a policy as `eraft evaluate` does.
struct PolicyOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Replace the spec's policy and its settings by a command line, quoted, or a built-in policy.",
      valueName: "command"
    ))
  var policy: String?

  @Option(help: ArgumentHelp("One of the policy's parameters. Can be repeated.", valueName: "key=value"))
  var param: [String] = []

  func validate() throws {
    if let policy, Self.words(of: policy)?.isEmpty != false {
      throw ValidationError("--policy: found \"\(policy)\", expected a name, or a command with matching quotes")
    }
  }

  /// The `policy.name` that replaces the spec's.
  var name: String? { policy.map { builtInPolicyNames.contains($0) ? $0 : ExternalPolicy.name } }

  var overrides: [String] {
    var keys = name.map { ["name=\($0)"] } ?? []
    if name == ExternalPolicy.name, let words = policy.flatMap(Self.words) {
      var json = JSONWriter()
      json.array(nil, words) { $0.string(nil, $1) }
      keys += ["command=\(String(decoding: json.bytes, as: UTF8.self))", "wake=all", "timeout=60s"]
    }
    // The parameters of these policies are keys of `policy` itself.
    let hasKeys = ShippedPolicy.all.contains { $0.name == name && TunablePolicy(rawValue: $0.name) == nil }
    return (keys + param.map { hasKeys ? $0 : "params.\($0)" }).map { "policy.\($0)" }
  }

  /// Splits a command line as a POSIX shell does, without expansions; nil if a quote or an escape is left open.
  static func words(of line: String) -> [String]? {
    var (words, word, rest) = ([String](), String?.none, line[...])
    while let part = rest.prefixMatch(of: /\s+|'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|([^\s'"\\]+)/) {
      rest = rest[part.range.upperBound...]
      if let quoted = part.2 {
        word = (word ?? "") + String(quoted).replacing(/\\(["\\])/) { $0.1 }
      } else if let text = part.1 ?? part.3 ?? part.4 {
        word = (word ?? "") + text
      } else if let complete = word.take() {
        words.append(complete)
      }
    }
    if let word { words.append(word) }
    return rest.isEmpty ? words : nil
  }
}
