import Raft
import RaftPolicies

/// The events that have not been delivered to a policy yet.
struct PolicyInbox {
  /// The maximum number of events, and of outcomes, in one observation. The newest are kept.
  static let capacity = 256
  /// The minimum time from a decision to a wake-up for a rejection or a ready event. These can occur instantly, so
  /// without it the clock might never advance.
  static let pause = TimeSpan.seconds(1)

  var wakeUps: Set<PolicyEvent.Kind>
  /// Whether no event wakes the policy before its first decision.
  private let startsLate: Bool
  private var events = [PolicyEvent(.start, at: .zero)]
  /// The first event that the policy wakes for, and when it does so.
  private(set) var wakeUp: (kind: PolicyEvent.Kind, at: Instant)?
  private var decisions = 0
  private var lastDecision: Instant?
  /// When each pool last rejected a request.
  private(set) var rejections: [Placement: Instant] = [:]

  init(wakeUps: Set<PolicyEvent.Kind>, startsLate: Bool) {
    (self.wakeUps, self.startsLate) = (wakeUps, startsLate)
    if wakeUps.contains(.start), !startsLate { wakeUp = (.start, .zero) }
  }

  /// Queues an event; returns the wake-up time if the event made it earlier.
  mutating func add(_ event: PolicyEvent) -> Instant? {
    if event.kind == .rejection, let pool = event.placement { rejections[pool] = event.at }
    if events.count == Self.capacity { events.removeFirst() }
    events.append(event)
    guard wakeUps.contains(event.kind), decisions > 0 || !startsLate else { return nil }
    var due = event.at
    if event.kind == .rejection || event.kind == .ready, let lastDecision { due = max(due, lastDecision + Self.pause) }
    if let wakeUp, wakeUp.at <= due { return nil }
    wakeUp = (wakeUp?.kind ?? event.kind, due)
    return due
  }

  mutating func recordRejection(by pools: [Placement], at time: Instant) {
    for pool in pools { rejections[pool] = time }
  }

  /// Empties the inbox for a decision.
  mutating func drain(at now: Instant) -> (decision: Int, events: [PolicyEvent]) {
    defer { (events, wakeUp, decisions, lastDecision) = ([], nil, decisions + 1, now) }
    return (decisions, events)
  }
}
