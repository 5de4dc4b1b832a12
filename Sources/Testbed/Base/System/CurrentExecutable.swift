import Glibc

/// The running program.
package enum CurrentExecutable {
  /// Opens the running binary, even if its file was replaced or deleted.
  package static let link = "/proc/self/exe"

  /// Its absolute path, regardless of how it was invoked.
  package static var path: String {
    var bytes = [CChar](repeating: 0, count: Int(PATH_MAX))
    let count = readlink(link, &bytes, bytes.count)
    guard count > 0 else { return CommandLine.arguments[0] }
    return String(decoding: bytes[..<count].map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}
