import Raft

// Lifetimes: a spot instance occupies a slot of its pool, and is revoked by that slot's events.
//
// The provider decides a kill one `horizon` (notice and rebalance lead) ahead. Up to `now + horizon`, a slot's events
// are therefore known to the user from the signals that came or did not come. They must not be used for a second
// instance: a replacement would be revoked together with the instance that it replaces.
extension SpotMarkets {
  /// Gives a new instance the first free slot. For its first `horizon` it faces the events of a launch slot instead.
  mutating func occupySlot(_ id: InstanceID) {
    let market = spotStates[id.slot].market
    guard !pools[market].hazards.isEmpty else { return }
    let until = now + settings[market].notice.horizon
    if until > now {
      let slot = pools[market].launchSlots.firstIndex { $0 <= now } ?? pools[market].launchSlots.count
      if slot == pools[market].launchSlots.count { pools[market].launchSlots.append(until) }
      pools[market].launchSlots[slot] = until
      if let (kill, cause) = pools[market].revocation(inSlot: -1 - slot, launched: now, from: now, until: until) {
        return condemn(id, kill: kill, cause: cause)
      }
    }
    pools[market].slots.append(id)
    assignSlot(pools[market].slots.count - 1, to: id)
  }

  /// Frees an instance's slot, if it has one. The instance in the last slot moves there.
  mutating func vacateSlot(_ id: InstanceID) {
    guard let slot = spotStates[id.slot].slot?.number else { return }
    spotStates[id.slot].slot = nil
    let market = spotStates[id.slot].market
    let last = pools[market].slots.removeLast()
    guard last != id else { return }
    pools[market].slots[slot] = last
    // An event that is due at this very instant still revokes its instance.
    let due = spotStates[last.slot].slot?.revocation
    if let due, due.kill <= now + settings[market].notice.horizon {
      spotStates[last.slot].slot?.number = slot
    } else {
      assignSlot(slot, to: last)
    }
  }

  /// Schedules the revocation from an instance's slot, unless the instance has since moved to another slot.
  mutating func revokeFromSlot(_ id: InstanceID) {
    guard let (kill, cause) = spotStates[id.slot].slot?.revocation,
      kill - settings[spotStates[id.slot].market].notice.horizon == now
    else { return }
    condemn(id, kill: kill, cause: cause)
  }

  private mutating func assignSlot(_ slot: Int, to id: InstanceID) {
    let market = spotStates[id.slot].market
    let horizon = settings[market].notice.horizon
    let revocation = pools[market].revocation(
      inSlot: slot, launched: instances[id.slot].phase.launched ?? now, from: now + horizon)
    spotStates[id.slot].slot = SpotInstanceState.Slot(number: slot, revocation: revocation)
    if let revocation { queue.add(.revoke(id), at: revocation.kill - horizon) }
  }
}
