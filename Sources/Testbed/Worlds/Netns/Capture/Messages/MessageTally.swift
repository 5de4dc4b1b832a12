/// Traffic totals by sender role and frame type.
package struct MessageTally: Hashable, Sendable {
  /// The total for one role and one frame type.
  package struct Line: Hashable, Sendable {
    /// The senders' role, such as `leader`, `secretary` or `client`; `unknown` if no handshake was captured.
    package var role: String
    /// The type of frame, such as `append-entries`.
    package var message: String
    package var frames: Int
    /// The size of the frames, including frame headers but not packet headers.
    package var bytes: Int
  }

  /// Statistics of the TCP streams that were searched for frames.
  package struct Streams: Hashable, Sendable {
    /// Directions of TCP connections that held frames.
    package var read = 0
    /// Directions that are encrypted.
    package var encrypted = 0
    /// Directions that carry another protocol, or in which no frame boundary was found.
    package var unreadable = 0
    /// The number of resynchronisations, after a gap or in a stream that predates the capture.
    package var recoveries = 0
    /// Bytes of readable streams that are missing, or lie between a gap and the next frame found.
    package var skippedBytes = 0
    /// Complete frames that cannot be decoded.
    package var undecodable = 0
  }

  /// The totals sorted by role, then by descending bytes.
  package internal(set) var lines: [Line] = []
  package internal(set) var streams = Streams()
  /// The number of frames with no captured arrival.
  package internal(set) var unarrived = 0

  /// The bytes that senders in a role sent in the given frame types; nil means all types.
  package func bytes(role: String, messages: Set<String>? = nil) -> Int {
    lines.reduce(0) { $0 + ($1.role == role && messages?.contains($1.message) ?? true ? $1.bytes : 0) }
  }
}
