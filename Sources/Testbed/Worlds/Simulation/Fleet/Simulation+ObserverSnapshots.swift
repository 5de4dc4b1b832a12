import Raft
import RaftKeyValue
import RaftStorage

/// The snapshots that observers encode for each other. As on a real node, that takes time on another thread.
extension Simulation {
  mutating func encodeObserverSnapshot(_ slot: Int) {
    guard let state = machines[slot].process.effects.frozen.first else { return }
    if let model = groups[machines[slot].group.slot].snapshots {
      machines[slot].encoding = state.modelled(by: model)
    } else {
      // Nil reports a failure to the observer.
      machines[slot].encoding = try? state.encoded()
    }
    let span = TimeSpan(nanoseconds: machines[slot].times.cpu(bytes: machines[slot].encoding?.content.count ?? 0))
    queue.schedule(at: now + span, .disk(slot, incarnation: machines[slot].incarnation))
  }

  mutating func finishObserverSnapshot(_ slot: Int) {
    guard case .observer(let server) = machines[slot].process else { return }
    server.pointee.snapshotEncoded(machines[slot].encoding.take(), at: machines[slot].clock.local(now))
    if !machines[slot].isTurnScheduled { serve(slot) }
  }
}
