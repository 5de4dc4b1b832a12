import Glibc
import RaftRuntime
import RaftSystem

/// The system's `openssl` command, version 1.1.1 or later.
enum OpenSSLCommand {
  /// Runs it without a shell, with `input` at its standard input; returns what it wrote to its standard output.
  static func run(_ arguments: [String], input: String = "") throws(CertificateError) -> String {
    let result: ChildProcess.Result
    do throws(SystemError) {
      result = try ChildProcess.run(["openssl"] + arguments, input: input, usualSignals: [SIGPIPE, SIGINT, SIGTERM])
    } catch {
      throw error.code == ENOENT ? .noCommand : .failed("\(error)")
    }
    guard result.end == .exit(code: 0) else { throw .failed(result.errors) }
    return result.output
  }
}
