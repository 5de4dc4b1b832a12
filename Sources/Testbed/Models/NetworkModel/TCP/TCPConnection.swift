import Raft

/// One direction of the TCP connection between two endpoints.
struct TCPConnection: ~Copyable {
  let from: EndpointID
  let to: EndpointID
  /// The indexes of the link that carries the data, and of the link that carries the acks.
  let link: Int
  let returnLink: Int
  /// Distinguishes this connection from earlier ones between the same endpoints.
  let serial: Int
  var sender: TCPSender
  var receiver = TCPReceiver()
  var stream = MessageStream()
  /// Whether data waits for the window or a loss is being repaired. Only then do acks and timers need events.
  var isBusy = false
  /// When the newest message was submitted; nothing is sent earlier.
  var readyAt = Instant.distantPast
  /// When the current timer event is due; any others are stale.
  var wakeAt = Instant.distantFuture
  /// The turn in which the last segment was sent, and its free payload: messages of one turn share segments.
  var lastTurn = Instant.distantFuture
  var freeInLastSegment = 0
  /// In a weighted run, how many segments each of its own stands for.
  var segmentWeight = 1.0

  init(from: EndpointID, to: EndpointID, link: Int, returnLink: Int, serial: Int, sender: consuming TCPSender) {
    (self.from, self.to, self.link, self.returnLink, self.serial) = (from, to, link, returnLink, serial)
    self.sender = sender
  }
}

/// The segments that wait for one link's bandwidth, from all connections over it.
struct LinkQueue: ~Copyable {
  struct Packet: BitwiseCopyable {
    var connection: UnsafeMutablePointer<TCPConnection>
    var serial: Int
    var run: SegmentRun
    var sentAt: Int64
    /// Dropped by the full queue. It keeps its position, without a size, so that its sender sees losses in order.
    var isDropped = false
  }

  var packets = RingBuffer<Packet>()
  var wireBytes = 0
  /// Whether a timer is set to continue draining the queue.
  var isTimerSet = false
}
