/// The observers that a node feeds, and their progress: soft state that expires.
///
/// Observers that are far behind share one window of `limits.bytes`, plus a small allowance each.
struct FeedSubscriptions: Sendable {
  /// What bounds the windows in which entries are sent.
  let limits: SendingWindow.Limits
  /// Who lacks more entries than this is far behind.
  let bulkEntries: Int

  struct Subscription: Sendable {
    var observer: NodeID
    var stream: FeedStream
    var state: State
    /// Until when the observer is taken for interested.
    var expires: Instant
    /// The last entry that the observer said it has.
    var received: LogIndex
    /// The messages with entries on their way to it, and how much may be.
    private var inflights = Inflights()
    private var window = SendingWindow(least: FeedSubscriptions.firstWindow)

    init(observer: NodeID, stream: FeedStream, after received: LogIndex, expires: Instant) {
      self.observer = observer
      self.stream = stream
      self.received = received
      self.expires = expires
      state = .entries(next: received.next, limit: received)
    }

    /// What is on its way to the observer.
    fileprivate var inFlight: Int {
      if case .snapshot(let transfer) = state { transfer.inFlight } else { inflights.bytes }
    }

    /// Whether the observer is to be sent more than `count` entries up to `end`, or a snapshot: then it is sent bulk.
    fileprivate func lacks(moreThan count: Int, upTo end: LogIndex) -> Bool {
      if case .entries(let next, _) = state { end - next.previous > count } else { true }
    }

    /// Whether the window allows more entries in flight.
    fileprivate func hasRoom(isCrowded: @autoclosure () -> Bool) -> Bool {
      window.hasRoom(besides: inflights.bytes, isCrowded: isCrowded())
    }

    /// How many bytes the next message is to have at most: the window is not to be overrun by much.
    func longestMessage(_ limit: Int) -> Int { min(limit, max(0, window.bytes - inflights.bytes)) }

    /// Notes entries that were sent.
    mutating func sent(_ entries: [Entry], through last: LogIndex, at now: Instant) {
      guard !entries.isEmpty else { return }
      inflights.add(last, bytes: entries[...].cost)
      window.sent(through: last.rawValue, at: now)
    }

    /// Records the observer's position and its window in entries.
    fileprivate mutating func asked(
      after position: LogIndex, room: Int, at now: Instant, _ limits: SendingWindow.Limits
    ) {
      received = position
      let before = inflights.bytes
      inflights.free(through: position)
      if inflights.bytes < before {
        window.received(before - inflights.bytes, of: before, through: position.rawValue, at: now, limits)
      }
      guard case .entries(let next, _) = state else { return }
      state = .entries(next: max(next, position.next), limit: position + room)
    }
  }

  enum State: Sendable {
    /// The next entry to send, and the last one that the observer has room for.
    case entries(next: LogIndex, limit: LogIndex)
    /// A snapshot in chunks.
    indirect case snapshot(SnapshotTransfer)
  }

  /// The bytes of entries that may be on their way to an observer that has not answered yet.
  static let firstWindow = 256 << 10

  private(set) var all: ContiguousArray<Subscription> = []

  init(limits: SendingWindow.Limits, bulkEntries: Int) {
    self.limits = limits
    self.bulkEntries = bulkEntries
  }

  var isEmpty: Bool { all.isEmpty }

  /// Whether as much bulk is on its way to those that are far behind as may be to one of them, `others` included, which
  /// the node sends to members.
  func isCrowded(upTo end: LogIndex, besides others: Int = 0) -> Bool {
    var bytes = others
    for feed in all where feed.lacks(moreThan: bulkEntries, upTo: end) { bytes += feed.inFlight }
    return bytes >= limits.bytes
  }

  /// Whether entries may follow on those that are on their way to an observer, which is to have all up to `end`.
  func mayFeedMore(_ place: Int, upTo end: LogIndex, besides others: @autoclosure () -> Int = 0) -> Bool {
    all[place].hasRoom(
      isCrowded: all[place].lacks(moreThan: bulkEntries, upTo: end) && isCrowded(upTo: end, besides: others()))
  }

  /// Records an observer's position and its window in entries.
  mutating func asked(_ place: Int, after position: LogIndex, room: Int, at now: Instant) {
    all[place].asked(after: position, room: room, at: now, limits)
  }

  subscript(place: Int) -> Subscription {
    _read { yield all[place] }
    _modify { yield &all[place] }
  }

  /// The index of an observer's subscription to `stream`, created if necessary; nil if the stream is stale or there are
  /// too many observers.
  mutating func place(
    of observer: NodeID, _ stream: FeedStream, after received: LogIndex, expires: Instant, limit: Int
  ) -> Int? {
    if let place = all.firstIndex(where: { $0.observer == observer }) {
      guard stream >= all[place].stream else { return nil }
      if stream > all[place].stream {
        all[place] = Subscription(observer: observer, stream: stream, after: received, expires: expires)
      }
      all[place].expires = expires
      return place
    }
    guard all.count < limit else { return nil }
    all.append(Subscription(observer: observer, stream: stream, after: received, expires: expires))
    return all.count - 1
  }

  func place(of observer: NodeID) -> Int? { all.firstIndex { $0.observer == observer } }

  mutating func remove(at place: Int) { all.remove(at: place) }

  /// Removes expired subscriptions.
  mutating func expire(at now: Instant) { all.removeAll { $0.expires <= now } }
}
