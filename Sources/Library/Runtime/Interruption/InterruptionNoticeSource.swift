import Foundation
import Raft
import RaftWire

/// The source of an interruption notice.
enum InterruptionNoticeSource: Sendable, Hashable, CustomStringConvertible {
  /// A signal to the process.
  case signal
  /// The machine's metadata service, with the action and the time that it names, if it names one.
  case metadata(action: String, time: String?)
  /// An administrator, or the driver of an experiment.
  case order(InterruptionNotice)
  /// An administrator, who dismisses a node of the fleet.
  case administrator

  /// The time left according to the provider; nil for a notice from another source.
  ///
  /// If the service gives no valid time, this is the shortest notice period of any cloud: 30 seconds. EC2 starts to
  /// hibernate immediately.
  func timeLeft(at now: Date) -> TimeSpan? {
    guard case .metadata(let action, let text) = self else { return nil }
    if action == "hibernate" { return .zero }
    guard let end = text.flatMap(Self.time) else { return .seconds(30) }
    return .milliseconds(Int64(max(0, end.timeIntervalSince(now)) * 1_000))
  }

  /// The time left according to the notice itself; nil if it names no valid time.
  func announcedTimeLeft(at now: Date) -> TimeSpan? {
    switch self {
    case .metadata(_, let text): text.flatMap(Self.time) == nil ? nil : timeLeft(at: now)
    case .order(let notice): notice.timeLeft
    case .signal, .administrator: nil
    }
  }

  /// Reads a time as EC2 writes it, `2017-09-18T08:22:00Z`, or as Azure does, `Mon, 19 Sep 2016 18:29:47 GMT`.
  private static func time(_ text: String) -> Date? {
    let reader = DateFormatter()
    reader.locale = Locale(identifier: "en_US_POSIX")
    reader.timeZone = TimeZone(secondsFromGMT: 0)
    for form in ["yyyy-MM-dd'T'HH:mm:ss'Z'", "EEE, dd MMM yyyy HH:mm:ss 'GMT'"] {
      reader.dateFormat = form
      if let time = reader.date(from: text) { return time }
    }
    return nil
  }

  var description: String {
    switch self {
    case .signal: "a signal"
    case .metadata(let action, let time): "the metadata service (\(action)\(time.map { " at \($0)" } ?? ""))"
    case .order(let notice): "an order (\(notice.action), \(notice.timeLeft) left)"
    case .administrator: "an administrator"
    }
  }
}
