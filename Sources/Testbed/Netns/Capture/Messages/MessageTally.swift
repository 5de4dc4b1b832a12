/// How much was said on the wire, by who said it and what it was.
package struct MessageTally: Hashable, Sendable {
  /// What senders in one role sent of one type of frame.
  package struct Line: Hashable, Sendable {
    /// The senders' role, such as `leader`, `secretary` or `client`; `unknown` when no handshake told it.
    package var role: String
    /// The type of frame, such as `append-entries`.
    package var message: String
    /// How many frames.
    package var frames: Int
    /// Their bytes, headers of frames included, those of packets not.
    package var bytes: Int
  }

  /// What happened to the streams in which the frames were looked for.
  package struct Streams: Hashable, Sendable {
    /// Directions of TCP connections that held frames.
    package var read = 0
    /// Directions that are encrypted.
    package var encrypted = 0
    /// Directions of something else, and those in which no frame's beginning was found.
    package var unreadable = 0
    /// How often the beginning of a frame was found again, after a hole or in a stream older than the capture.
    package var recoveries = 0
    /// Bytes of readable streams that are missing, or lie between a hole and the next frame that was found.
    package var skippedBytes = 0
    /// Frames that are whole and cannot be decoded.
    package var undecodable = 0
  }

  /// The lines by role, then by bytes, the most first.
  package internal(set) var lines: [Line] = []
  /// What happened to the streams.
  package internal(set) var streams = Streams()
  /// How many frames did not arrive, or were not seen to.
  package internal(set) var unarrived = 0

  /// The bytes that senders in a role sent of some types of frame; nil stands for all types.
  package func bytes(role: String, messages: Set<String>? = nil) -> Int {
    lines.reduce(0) { $0 + ($1.role == role && messages?.contains($1.message) ?? true ? $1.bytes : 0) }
  }
}
