import Raft
import RaftBase

/// A fault and its schedule.
package struct TimedFault: Hashable, Sendable {
  package var timing: Timing
  package var fault: Fault

  /// When a fault is injected, measured from the start of the run.
  package enum Timing: Hashable, Sendable {
    case once(at: TimeSpan)
    /// At `from` and every `period` after it, before `until` or else the end of the run.
    case every(period: TimeSpan, from: TimeSpan, until: TimeSpan?)
  }

  /// The injection times in a run of a given length, in order.
  package func times(within duration: TimeSpan) -> [TimeSpan] {
    switch timing {
    case .once(let moment): return moment <= duration ? [moment] : []
    case .every(let period, let from, let until):
      let end = min(until ?? duration, duration)
      return Array(stride(from: from.nanoseconds, to: end.nanoseconds, by: Int(period.nanoseconds)))
        .map(TimeSpan.nanoseconds)
    }
  }
}

/// A fault of some kind, with the values of its keys.
package struct Fault: Hashable, Sendable {
  package let kind: FaultType
  var arguments: Arguments

  subscript<Value>(parameter: FaultParameter<Value>) -> Value? { arguments[parameter.key] }

  /// How long the fault lasts before it is undone; nil when it is permanent.
  package var span: TimeSpan? { arguments[kind.spanKey] }

  package func inject(with injector: any FaultInjector) { kind.inject(self, injector) }

  /// The problem to report when a required key is not set.
  func missing(_ name: String, expected: String) -> FaultType.KeyProblem? {
    arguments.values[name] == nil ? (name, "found nothing, expected \(expected)") : nil
  }
}
