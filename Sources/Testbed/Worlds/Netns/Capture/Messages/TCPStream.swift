import Raft
import RaftWire

/// One direction of a TCP connection: what the sender's host sent, and how much of it reached the receiver's.
final class TCPStream {
  var assembly = StreamAssembly()
  var frames: FrameStream
  /// What reached the receiver's host; nil before the first segment did.
  private var arrivals: StreamProgress?
  /// The frames that have not arrived, with their end offsets.
  private var waiting: [(end: Int64, row: Int)] = []

  /// Starts at the connection's initial sequence number, or mid-stream if `sequence` is nil.
  init(beginning sequence: UInt32?) {
    frames = FrameStream(fromBeginning: sequence != nil)
    if let sequence {
      assembly.begin(after: sequence)
      arrivals = StreamProgress(end: Int64(sequence &+ 1))
    }
  }

  /// Records a frame that ends at a stream offset; false if it has already arrived.
  func expect(end: Int64, row: Int) -> Bool {
    if let arrived = arrivals?.end, arrived >= end { return false }
    waiting.append((end, row))
    return true
  }

  /// Records that a segment reached the receiver's host, and calls `arrived` with the rows whose frames are now
  /// complete there.
  func arrive(_ sequence: UInt32, length: Int, _ arrived: (Int) -> Void) {
    guard length > 0 else { return }
    let start = StreamOffset.near(arrivals?.end ?? assembly.end ?? Int64(sequence), sequence)
    if arrivals == nil { arrivals = StreamProgress(end: start) }
    arrivals?.add(start..<start + Int64(length))
    reportArrivals(arrived)
  }

  /// Records that the receiver acknowledged everything before `sequence`. Data that was not seen arriving did arrive,
  /// at an unknown time.
  func acknowledge(_ sequence: UInt32, _ arrived: (Int) -> Void) {
    guard let end = arrivals?.end else { return }
    arrivals?.advance(to: StreamOffset.near(end, sequence))
    reportArrivals(arrived)
  }

  /// Gives up all frames that have not arrived.
  func abandon(_ lost: (Int) -> Void) {
    for frame in waiting { lost(frame.row) }
    waiting.removeAll()
  }

  private func reportArrivals(_ arrived: (Int) -> Void) {
    guard let end = arrivals?.end else { return }
    let count = waiting.prefix { $0.end <= end }.count
    for frame in waiting[..<count] { arrived(frame.row) }
    waiting.removeFirst(count)
  }
}
