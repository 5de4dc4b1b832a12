import Glibc

/// A call of the system that failed.
package struct SystemError: Error, Hashable, Sendable, CustomStringConvertible {
  /// What failed: a file, a program, or what could not be done.
  package let subject: String
  /// The system's number for the reason, as in `errno`.
  package let code: Int32

  /// Makes an error; without a code it is that of the call that just failed.
  package init(_ subject: String, _ code: Int32 = errno) {
    self.subject = subject
    self.code = code
  }

  /// What failed and why, such as `/etc/none: no such file or directory`.
  package var description: String { "\(subject): \(Self.reason(code))" }

  /// The system's words for a number, or for why the last call failed, to stand in a sentence.
  package static func reason(_ code: Int32 = errno) -> String {
    var text = [CChar](repeating: 0, count: 256)
    guard strerror_r(code, &text, text.count) == 0 else { return "error \(code)" }
    return text.withUnsafeBufferPointer { String(cString: $0.baseAddress!) }.lowercased()
  }
}
