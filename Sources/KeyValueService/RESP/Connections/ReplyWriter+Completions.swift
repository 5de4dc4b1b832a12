import RaftKeyValue

/// Renders results as RESP replies.
extension ReplyWriter {
  /// The limit on the total size of the values in one reply: Redis's maximum string size.
  private static let mostBytes = 512 << 20

  /// Writes the reply to a completed request.
  mutating func completion(_ completion: RequestOutcome, _ slot: borrowing RequestQueue.Slot, connection: UInt32) {
    version = slot.version
    switch completion {
    case .done(let result): self.result(result, slot.form)
    case .text(let text): verbatim(text)
    case .role(let role): if slot.form == .hello { hello(connection: connection, role) } else { self.role(role) }
    case .moved(let endpoint): error(.moved(slot: slot.key.map(HashSlot.of) ?? 0, endpoint))
    case .noLeader: error(.clusterDown)
    case .removed: error(.removed)
    case .readOnly: error(.readOnly)
    case .busy: error(.tryAgain)
    case .loading: error(.loading)
    case .unknown: error(.unknownOutcome)
    }
  }

  /// Writes an operation's result in the given reply form.
  mutating func result(_ result: OperationResult, _ form: ReplyForm) {
    switch (result, form) {
    case (.value(let value), _): bulkOrNull(value)
    case (.stored, _): ok()
    case (.deleted(let existed), _): integer(existed ? 1 : 0)
    case (.swapped(let done, _), _): integer(done ? 1 : 0)
    case (.incremented(let value), _): integer(value)
    case (.appended(let length), _), (.length(let length), _): integer(Int64(length))
    case (.present(let count), _), (.removed(let count), _): integer(Int64(count))
    case (.values(let values), _):
      // One large value may be asked for 65,535 times.
      guard values.reduce(0, { $0 + ($1?.count ?? 0) }) <= ReplyWriter.mostBytes else { return error(.tooLarge) }
      array(values.count)
      for value in values { bulkOrNull(value) }
    case (.exchanged(_, let old), .oldValue): bulkOrNull(old)
    case (.exchanged(let done, _), .flag): integer(done ? 1 : 0)
    case (.exchanged(true, _), _): ok()
    case (.exchanged(false, _), _): null()
    case (.refused(.notAnInteger), _): error(.notAnInteger)
    case (.refused(.overflow), _): error(.overflow)
    case (.refused(.tooLarge), _): error(.tooLarge)
    // No Redis command reaches a hosted state machine.
    case (.refused(.wrongType), _), (.refused(.noStateMachine), _): error(.wrongType)
    case (.machine(let bytes), _): bulkOrNull(bytes)
    case (.reply(let reply), _): self.reply(reply)
    }
  }
}
