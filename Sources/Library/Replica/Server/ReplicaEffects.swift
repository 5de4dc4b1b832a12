import Raft
import RaftStorage

/// Where a reply goes: opaque to the server, chosen by the host.
package struct ClientAddress: Hashable, Sendable {
  package var rawValue: UInt64
  package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A reply and its destination.
package struct RoutedReply<State: ReplicatedState>: Sendable {
  package var to: ClientAddress
  package var reply: ReplicaReply<State>
  /// Whether it is the result of a read that has waited. Such reads were admitted while the interface was idle, and are
  /// released together, so a host that cannot send them in time rejects them instead.
  package var isDeferredRead: Bool

  package init(to address: ClientAddress, reply: ReplicaReply<State>, isDeferredRead: Bool = false) {
    self.isDeferredRead = isDeferredRead
    to = address
    self.reply = reply
  }

  /// Turns a deferred read's result into a rejection if the host's queued replies need over twice their limit.
  package mutating func rejectIfQueued(for delay: TimeSpan, limit: TimeSpan?) {
    guard isDeferredRead, let limit, delay > limit * 2 else { return }
    reply.outcome = .overloaded(by: delay, limit: limit)
  }
}

/// A command that a server applied.
package struct AppliedCommand: Hashable, Sendable {
  /// The client that sent it.
  package var client: ClientID
  /// Its sequence number.
  package var sequence: SequenceNumber
  /// Its log index.
  package var index: LogIndex

  package init(client: ClientID, sequence: SequenceNumber, index: LogIndex) {
    self.client = client
    self.sequence = sequence
    self.index = index
  }
}

/// An entry that an observer applied.
package struct ObservedEntry: Sendable {
  /// Its log index and term.
  package var position: LogPosition
  package var entry: Entry
}

/// The actions that a server requests from its host. Buffers keep their capacity between turns.
package struct ReplicaEffects<State: ReplicatedState>: Sendable {
  /// Messages to other members, which may be sent immediately.
  package var messages: ContiguousArray<Envelope> = []
  /// Writes to make durable, in order with `snapshots`.
  package var writes: ContiguousArray<Write> = []
  /// Snapshots to make durable; each follows the writes issued before it.
  package var snapshots: ContiguousArray<SnapshotSave> = []
  /// States to encode into snapshots and make durable. This may be slow: the server does not wait for it.
  package var frozen: ContiguousArray<FrozenState> = []
  /// Values that the server no longer needs. Deallocating a large state is slow, so a host may do it off-thread.
  package var discarded: ContiguousArray<any Sendable> = []
  /// Replies to clients.
  package var replies: ContiguousArray<RoutedReply<State>> = []
  package var events: ContiguousArray<Event> = []
  /// Members that fell further behind this leader, or have caught up; see `Effects`.
  package var lags: ContiguousArray<MemberProgress> = []
  /// Commands applied, when ``ReplicaSettings/reportsApplied`` is on.
  package var applied: ContiguousArray<AppliedCommand> = []
  /// Committed entries that an observer applied, when ``ReplicaSettings/reportsObserved`` is on.
  package var observed: ContiguousArray<ObservedEntry> = []
  /// How many client operations were executed in the turn: commands applied and reads served.
  package var operations = 0
  /// How many lookups those reads made beyond the first of each: a scan takes CPU time for every one.
  package var additionalKeys = 0
  /// In a weighted simulation, how many reads the turn executed beyond the first of each bundle.
  package var bundledReads = 0

  /// No effects.
  package init() {}

  @inline(__always)
  mutating func countRead(_ query: State.Input.Read) {
    operations += 1
    additionalKeys += State.Input.additionalLookups(of: query)
  }

  package var isEmpty: Bool {
    messages.isEmpty && writes.isEmpty && snapshots.isEmpty && frozen.isEmpty && replies.isEmpty && events.isEmpty
      && lags.isEmpty && applied.isEmpty && observed.isEmpty
  }

  /// Removes all effects, keeping the buffers' capacity.
  package mutating func removeAll() {
    if !messages.isEmpty { messages.removeAll(keepingCapacity: true) }
    if !writes.isEmpty { writes.removeAll(keepingCapacity: true) }
    if !snapshots.isEmpty { snapshots.removeAll(keepingCapacity: true) }
    if !frozen.isEmpty { frozen.removeAll(keepingCapacity: true) }
    if !discarded.isEmpty { discarded.removeAll(keepingCapacity: true) }
    if !replies.isEmpty { replies.removeAll(keepingCapacity: true) }
    if !events.isEmpty { events.removeAll(keepingCapacity: true) }
    if !lags.isEmpty { lags.removeAll(keepingCapacity: true) }
    if !applied.isEmpty { applied.removeAll(keepingCapacity: true) }
    if !observed.isEmpty { observed.removeAll(keepingCapacity: true) }
    (operations, additionalKeys, bundledReads) = (0, 0, 0)
  }
}
