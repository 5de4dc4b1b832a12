import Glibc

/// A failed system call.
package struct SystemError: Error, Hashable, Sendable, CustomStringConvertible {
  /// What failed: a file, a program or an operation.
  package let subject: String
  /// The `errno` value.
  package let code: Int32

  /// Creates an error; without a code it uses the current `errno`.
  package init(_ subject: String, _ code: Int32 = errno) {
    self.subject = subject
    self.code = code
  }

  /// What failed and why, such as `/etc/none: no such file or directory`.
  package var description: String { "\(subject): \(Self.reason(code))" }

  /// The `strerror` text for a code, or for the current `errno`, for use within a sentence.
  package static func reason(_ code: Int32 = errno) -> String {
    var text = [CChar](repeating: 0, count: 256)
    guard strerror_r(code, &text, text.count) == 0 else { return "error \(code)" }
    return text.withUnsafeBufferPointer { String(cString: $0.baseAddress!) }.lowercased()
  }
}
