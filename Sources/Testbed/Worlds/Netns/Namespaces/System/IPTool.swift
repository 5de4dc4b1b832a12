import Glibc
import RaftBase

/// The iproute2 programs: `ip`, which creates namespaces and veth pairs in batches, and `tc`.
enum IPTool {
  /// Where `ip` is; nil when it is missing.
  static let path = find("ip")

  /// Searches the system directories, which an ordinary user's `PATH` often omits, and `PATH`.
  private static func find(_ name: String) -> String? {
    let listed = getenv("PATH").map { String(cString: $0) }?.split(separator: ":").map(String.init) ?? []
    return (["/usr/sbin", "/sbin", "/usr/bin", "/bin"] + listed).map { "\($0)/\(name)" }.first { access($0, X_OK) == 0 }
  }

  /// Runs the lines in this thread's network namespace, and stops at the first that fails.
  static func run(batch lines: [String]) throws(NamespaceError) {
    guard let path else { throw .noTool }
    if let complaint = try run(path, batch: lines) { throw .toolFailed(complaint) }
  }

  /// The same with `tc`.
  static func runTrafficControl(batch lines: [String]) throws(NamespaceError) {
    guard let path = find("tc") else { throw .stepFailed("the program tc is missing") }
    if let complaint = try run(path, batch: lines) { throw .stepFailed("tc failed: \(complaint)") }
  }

  /// Returns the program's error message if it failed.
  private static func run(_ path: String, batch lines: [String]) throws(NamespaceError) -> String? {
    let result: ChildProcess.Result
    do throws(SystemError) {
      // Not in its own process group, so that a Ctrl-C that ends this process also stops the command.
      result = try ChildProcess.run([path, "-batch", "-"], input: lines.map { $0 + "\n" }.joined(), leadsGroup: false)
    } catch {
      throw .stepFailed("\(path) could not be started: \(error)")
    }
    let said = (result.output + result.errors).split(whereSeparator: \.isNewline).joined(separator: "; ")
    guard said.isEmpty else { return said }
    return result.end == .exit(code: 0) ? nil : "it ended with \(result.end)"
  }
}
