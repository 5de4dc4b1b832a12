/// A progress line that is overwritten in place on a terminal, and otherwise printed periodically as a plain line.
///
/// Write the returned text to standard error unchanged. It reads no clock: the caller passes the elapsed wall-clock
/// time.
struct StatusLine {
  /// Returns to the start of the line and clears it.
  private static let wipe = "\r\u{1B}[K"

  private let isTerminal: Bool
  private let period: Double
  private var last: Double?
  private var isShown = false

  /// Limits updates to one per interval of wall-clock time.
  init(isTerminal: Bool, terminalPeriod: Double = 0.1, plainPeriod: Double = 5) {
    self.isTerminal = isTerminal
    period = isTerminal ? terminalPeriod : plainPeriod
  }

  /// The text to write after `wallSeconds`; nil if it is too early for another update.
  mutating func update(wallSeconds: Double, _ text: () -> String) -> String? {
    // Without a terminal, work that finishes within the first period prints no progress, only its result.
    guard wallSeconds - (last ?? (isTerminal ? -.infinity : 0)) >= period else { return nil }
    last = wallSeconds
    isShown = true
    return isTerminal ? Self.wipe + text() : text() + "\n"
  }

  /// The text that clears the line on a terminal, to write before any other output; nil if there is nothing to clear.
  mutating func clear() -> String? {
    guard isTerminal, isShown else { return nil }
    isShown = false
    return Self.wipe
  }

  /// A wall time in minutes and seconds, or hours, minutes and seconds, rounded up.
  static func clock(_ seconds: Double) -> String {
    // Capped at 100 days, which is effectively for ever and cannot overflow.
    let whole = Int(min(max(seconds, 0), 8_640_000).rounded(.up))
    func two(_ value: Int) -> String { value < 10 ? "0\(value)" : "\(value)" }
    let (minutes, rest) = (whole / 60, two(whole % 60))
    return minutes < 60 ? "\(minutes):\(rest)" : "\(minutes / 60):\(two(minutes % 60)):\(rest)"
  }
}
