/// Packet capture at the switch: records each packet twice, on ingress and on egress.
///
/// It runs as a separate process in the switch's namespace. The kernel timestamps the packets, so scheduling delays of
/// the recorder do not matter unless the kernel's ring overflows.
package final class PacketRecorder {
  private let source: PacketSource
  private let writer: CaptureWriter

  /// Begins to capture into a directory, which is created or cleared of an earlier capture; `limit` is in bytes.
  ///
  /// No packet is missed once this returns. Beyond the limit, the oldest packets are removed.
  package init(directory: String, limit: Int) throws(CaptureError) {
    writer = try CaptureWriter(CaptureDirectory(path: directory), limit: limit)
    source = try PacketSource()
  }

  /// Writes packets until `isOver` returns true, and then those still pending. `isOver` is called whenever none is
  /// pending, and should block for a few milliseconds so that the recorder does not spin.
  package func record(until isOver: () -> Bool) throws(CaptureError) -> RecordingReport {
    repeat { try drain() } while !isOver()
    try drain()
    return try writer.finish(dropped: try source.dropped())
  }

  /// Writes up to 100,000 pending packets, about a second's worth, so that a stop request is noticed under any load.
  private func drain() throws(CaptureError) {
    for _ in 0..<100_000 {
      guard let packet = try source.next() else { break }
      try writer.write(packet)
    }
  }
}
