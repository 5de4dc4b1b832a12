/// The state that a component keeps for each member. A member has a new value until it is first changed.
struct SlotMap<Value: MemberState>: Sendable {
  private(set) var values: ContiguousArray<Value> = []

  subscript(slot: Int) -> Value {
    // A getter would copy the whole value to read one field.
    @inline(__always) _read { if slot < values.count { yield values[slot] } else { yield Value() } }
    @inline(__always) _modify {
      while values.count <= slot { values.append(Value()) }
      yield &values[slot]
    }
  }

  mutating func reset(_ slot: Int) { if slot < values.count { values[slot] = Value() } }
}

protocol MemberState: Sendable { init() }

extension NodeID {
  init(slot: Int) { self.init(UInt32(slot)) }
}
