import Foundation

/// The checkout that the tests were built from, whose pages, specs and fixtures they read.
package enum Checkout {
  /// Its top directory.
  package static let root = URL(fileURLWithPath: #filePath + "/../../..").standardized

  /// The absolute path of a file, given relative to ``root``.
  package static func path(_ relative: String) -> String { root.appendingPathComponent(relative).path }
}
