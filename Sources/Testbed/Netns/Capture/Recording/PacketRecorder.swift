/// Packet capture at the switch: records each packet twice, on ingress and on egress.
///
/// It runs as a separate process in the switch's namespace. The kernel timestamps the packets, so scheduling delays of
/// the recorder do not matter unless the kernel's ring overflows.
package final class PacketRecorder {
  private let source: PacketSource
  private let writer: CaptureWriter

  /// Begins to capture into a directory, which is created or cleared of an earlier capture; `limit` is in bytes.
  ///
  /// From the return on, no packet is missed. Beyond the limit the oldest packets are removed.
  package init(directory: String, limit: Int) throws(CaptureError) {
    writer = try CaptureWriter(CaptureDirectory(path: directory), limit: limit)
    source = try PacketSource()
  }

  /// Writes packets until `isOver`, which is asked when none waits and should take some milliseconds to answer: the
  /// recorder rests meanwhile. Then writes what still waits.
  package func record(until isOver: () -> Bool) throws(CaptureError) -> RecordingReport {
    repeat { try drain() } while !isOver()
    try drain()
    return try writer.finish(dropped: try source.dropped())
  }

  /// Writes what waits, and no more than a second's worth at a time, so that the end is noticed under any load.
  private func drain() throws(CaptureError) {
    for _ in 0..<100_000 {
      guard let packet = try source.next() else { break }
      try writer.write(packet)
    }
  }
}
