/// Hides from a command the wake-ups that only its wrappers asked for, and delivers their events with its next decision.
struct WakeUpFilter {
  /// The most events, and outcomes, that the protocol allows in one observation.
  private static let capacity = 256

  private var events: [PolicyEvent] = []
  private var outcomes: [ActionOutcome] = []
  private var hiddenDecisions = 0

  /// The observation for a command that wakes for `wakeUps`; nil if it is not to be asked.
  mutating func filter(_ observation: Observation, wakeUps: Set<PolicyEvent.Kind>) -> Observation? {
    events = (events + observation.events).suffix(Self.capacity)
    outcomes = (outcomes + observation.outcomes).suffix(Self.capacity)
    var view = observation
    view.wakeUps = wakeUps
    if let trigger = observation.trigger {
      guard let wanted = ([trigger] + events.map(\.kind)).first(where: wakeUps.contains) else {
        hiddenDecisions += 1
        return nil
      }
      view.trigger = wanted
    }
    (view.events, view.outcomes, view.decision) = (events, outcomes, observation.decision - hiddenDecisions)
    (events, outcomes) = ([], [])
    return view
  }
}
