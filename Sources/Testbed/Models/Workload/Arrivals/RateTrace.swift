/// The limits of a recorded load.
package enum RateTrace {
  /// The most points that a trace may have.
  package static let maximumPoints = 1_000_000
  /// The largest time in seconds and the largest rate in operations per second.
  package static let largestNumber = 1e9
}
