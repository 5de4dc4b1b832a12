import RaftKeyValue

extension PutCondition {
  /// The condition's text in the timeline.
  var words: String {
    switch self {
    case .always: "in any case"
    case .ifAbsent: "if absent"
    case .ifPresent: "if present"
    }
  }
}

extension OperationResult {
  /// The result's text in the timeline; `text` formats a value.
  func words(_ text: (Value?) -> String) -> String {
    switch self {
    case .value(let value): "found \(text(value))"
    case .stored: "stored"
    case .deleted(let existed): existed ? "deleted" : "found nothing to delete"
    case .swapped(true, _): "swapped"
    case .swapped(false, let found): "not swapped, found \(text(found))"
    case .incremented(let sum): "now \(sum)"
    case .appended(let length), .length(let length): "\(length) bytes long"
    case .refused(let refusal): "refused: \(refusal.words)"
    case .exchanged(let isDone, let old): "\(isDone ? "put" : "not put"), found \(text(old))"
    case .values(let values): "found \(values.map(text).joined(separator: " "))"
    case .present(let count): "found \(count)"
    case .removed(let count): "deleted \(count)"
    case .reply: "done"
    case .machine(let bytes): "answered \(text(bytes))"
    }
  }
}

extension OperationResult.Rejection {
  fileprivate var words: String {
    switch self {
    case .notAnInteger: "the value is no integer"
    case .overflow: "the sum is beyond 64 bits"
    case .tooLarge: "the key or the value is too large"
    case .wrongType: "the key holds a value of another type"
    case .noStateMachine: "the group replicates keys alone"
    }
  }
}
