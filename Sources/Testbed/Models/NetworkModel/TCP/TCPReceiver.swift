import Raft

/// The receiving side of a TCP connection: which bytes of the stream have arrived.
struct TCPReceiver {
  /// The stream offset after the highest byte received.
  private var highest = 0
  /// The missing ranges below it, in ascending order.
  private var holes: ContiguousArray<SegmentRun> = []
  private var lastArrival = Instant.distantPast

  /// The cumulative ack number: everything before this offset has arrived.
  var ackNumber: Int { holes.first?.start ?? highest }

  /// Records in-order segments and returns their arrival time, which is never before that of earlier segments.
  @inline(__always)
  mutating func receiveInOrder(through end: Int, at arrival: Instant) -> Instant {
    highest = end
    lastArrival = max(lastArrival, arrival)
    return lastArrival
  }

  /// Records any segments (new, after a gap, retransmitted or duplicate) and returns their arrival time.
  mutating func receive(_ run: SegmentRun, at arrival: Instant) -> Instant {
    if run.start > highest {
      holes.append(SegmentRun(start: highest, end: run.start))
    } else if run.start < highest {
      fillHoles(with: run)
    }
    return receiveInOrder(through: max(highest, run.end), at: arrival)
  }

  private mutating func fillHoles(with run: SegmentRun) {
    while let index = holes.firstIndex(where: { $0.end > run.start }), holes[index].start < run.end {
      let hole = holes.remove(at: index)
      if run.end < hole.end { holes.insert(SegmentRun(start: run.end, end: hole.end), at: index) }
      if hole.start < run.start { holes.insert(SegmentRun(start: hole.start, end: run.start), at: index) }
    }
  }
}
