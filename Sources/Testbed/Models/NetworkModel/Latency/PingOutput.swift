import Raft
import RaftBase

/// The replies in the output of `ping` on Linux, BusyBox, macOS or Windows.
struct PingOutput {
  private struct Reply {
    /// Counted on where the 16 bits of `icmp_seq` wrap around.
    var number: Int
    /// When it was sent, with `ping -D`.
    var sent: TimeSpan?
    var roundTrip: TimeSpan
  }

  private var replies: [Reply] = []

  static func recognizes(_ text: UserText) -> Bool {
    String(decoding: text.utf8.prefix(20_000), as: UTF8.self).split(whereSeparator: \.isNewline).contains(
      where: isReply)
  }

  /// The word before the round trip is translated, but `TTL` and `ms` are not. IPv6 on Windows has no TTL.
  private static func isReply(_ line: Substring) -> Bool {
    let line = line.lowercased()
    return line.contains("ms") && (line.contains("ttl=") || line.contains("hlim=") || line.contains(": time"))
      && !line.contains("statistics")
  }

  init(_ text: UserText) throws(UserFileError) {
    var (target, probes) = (Substring?.none, 0)
    for (index, line) in text.string.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
      func error(_ expected: String) -> UserFileError {
        UserFileError(
          .line(index + 1, column: nil), found: "'\(UserFileError.excerpt(String(line)))'", expected: expected)
      }
      // Windows numbers no pings, but prints a line for each, from its first reply to the empty line before its totals.
      if !replies.isEmpty, !line.isEmpty { probes += 1 }
      guard Self.isReply(line), !line.contains("(DUP!)") else { continue }
      guard !line.contains("<") else { throw error("a measured round trip: one below 1 ms needs another ping program") }
      guard let milliseconds = Self.milliseconds(in: line), milliseconds > 0,
        milliseconds <= RoundTripTrace.longestRoundTrip.milliseconds
      else { throw error("a round trip such as time=72.5 ms") }
      let stamp = line.first == "[" ? Double(line.dropFirst().prefix { $0 != "]" }.replacing(",", with: ".")) : nil
      let source = line.split(separator: ": ").first?.split(separator: " ").last
      guard source == target ?? source else { throw error("replies from \(target ?? "") only, as above") }
      target = source
      guard let number = number(of: line, orElse: probes) else {
        throw error("one run of ping, but its numbers start again")
      }
      let sent = stamp.flatMap { (0..<9e9).contains($0) ? TimeSpan(seconds: $0 - milliseconds / 1_000) : nil }
      replies.append(Reply(number: number, sent: sent, roundTrip: TimeSpan(milliseconds: milliseconds)))
    }
    // A slow reply can arrive after the next.
    replies.sort { $0.number < $1.number }
  }

  /// The replies, at the times at which their requests were sent.
  func samples(interval: TimeSpan?, noting: (TableNote) -> Void) throws(UserFileError) -> [RoundTripTrace.Sample] {
    guard let first = replies.first, let last = replies.last else { return [] }
    let hasTimestamps = replies.allSatisfy { $0.sent != nil }
    guard !hasTimestamps || interval == nil else {
      throw UserFileError(.file, found: "timestamps", expected: "none, since --period is given")
    }
    if !hasTimestamps, interval == nil {
      noting(
        TableNote(
          found: "pings without timestamps", readAs: "one per second", advice: "use ping -D, or eraft import --period"))
    }
    if let note = TableNote(lostPings: last.number - first.number + 1 - replies.count) { noting(note) }
    var previous = TimeSpan.nanoseconds(-1)
    return replies.map { reply in
      let numbered = (interval ?? .seconds(1)) * Int64(reply.number - first.number)
      let stamped = TimeSpan.microseconds(((reply.sent ?? .zero) - (first.sent ?? .zero)).nanoseconds / 1_000)
      // Round trips are printed with three digits, so the times of a flood of pings can be out of order.
      previous = max(previous + .nanoseconds(1), hasTimestamps ? stamped : numbered)
      return RoundTripTrace.Sample(at: previous, roundTrip: reply.roundTrip)
    }
  }

  /// Nil if the line belongs to another run.
  private func number(of line: Substring, orElse probes: Int) -> Int? {
    guard let range = line.firstRange(of: "seq="),
      let sequence = Int(line[range.upperBound...].prefix(while: \.isNumber))
    else { return probes }
    guard let last = replies.last?.number else { return sequence }
    let number = last + Int(Int16(truncatingIfNeeded: sequence &- last))
    return number > last || number > last - 64 && !replies.suffix(64).contains { $0.number == number } ? number : nil
  }

  private static func milliseconds(in line: Substring) -> Double? {
    for field in line.split(separator: "=").dropFirst() {
      let digits = field.prefix { $0.isNumber || $0 == "." || $0 == "," }
      if field.dropFirst(digits.count).drop(while: { $0 == " " }).hasPrefix("ms") {
        return Double(digits.replacing(",", with: "."))
      }
    }
    return nil
  }
}
