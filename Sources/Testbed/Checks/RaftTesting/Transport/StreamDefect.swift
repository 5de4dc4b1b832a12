/// A defect that a transport check found.
struct StreamDefect: Error {
  var defect: TrialFailure.Defect
  var check = ""
  var expected: String
  var found: String

  init(_ defect: TrialFailure.Defect, expected: String, found: String) {
    self.defect = defect
    self.expected = expected
    self.found = found
  }

  /// Classifies the difference between the bytes sent and received; nil if there is none.
  init?(sent: [UInt8], arrived: [UInt8]) {
    guard sent != arrived else { return nil }
    let place = zip(sent, arrived).enumerated().first { $1.0 != $1.1 }?.offset ?? min(sent.count, arrived.count)
    defect =
      if arrived.count < sent.count {
        .losesBytes
      } else if arrived.count > sent.count {
        .repeatsBytes
      } else {
        StreamDefect.count(sent) == StreamDefect.count(arrived) ? .reordersBytes : .altersBytes
      }
    expected = "the \(sent.count) bytes that were sent"
    found = "\(arrived.count) bytes, which differ from byte \(place) on"
  }

  /// How often each byte occurs.
  private static func count(_ bytes: [UInt8]) -> [Int] {
    var counts = [Int](repeating: 0, count: 256)
    for byte in bytes { counts[Int(byte)] += 1 }
    return counts
  }
}

/// The outcome of a call with a timeout.
enum CallEnd<Result: Sendable>: Sendable {
  case returned(Result)
  case threw(String)
  case late

  /// Makes a call, and waits at most `limit` for it.
  static func of(_ call: @escaping @Sendable () async throws -> Result, within limit: Duration) async -> CallEnd {
    let (ends, end) = AsyncStream.makeStream(of: CallEnd.self, bufferingPolicy: .bufferingOldest(1))
    let calling = Task {
      do {
        end.yield(.returned(try await call()))
      } catch {
        end.yield(.threw("\(error)"))
      }
    }
    let timer = Task {
      // Sleep in steps, so that time during which other tests occupy all threads does not count against the call.
      for _ in 0..<1_000 { try await Task.sleep(for: limit / 1_000) }
      end.yield(.late)
      // A call that honours cancellation ends; other calls are not awaited.
      calling.cancel()
    }
    defer { timer.cancel() }
    for await end in ends { return end }
    return .late
  }
}
