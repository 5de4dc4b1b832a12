import Raft
import RaftKeyValue
import RaftRecords

/// A command in the history of a run: its invocation and response.
package struct HistoryEntry: Hashable, Sendable {
  package var client: ClientID
  /// Its number within the client's session.
  package var sequence: SequenceNumber
  /// The client's site.
  package var site: String
  package var operation: Operation
  /// When the first attempt was sent: the command took no effect before.
  package var invoked: Instant
  /// When the client learnt or gave up on the outcome.
  package var returned: Instant
  /// The consistency level of a read; meaningless for writes.
  package var consistency: ReadConsistency
  /// The outcome as known to the client.
  package var outcome: CommandRecord.Outcome

  package init(
    client: ClientID, sequence: SequenceNumber, site: String, operation: Operation, invoked: Instant,
    returned: Instant, consistency: ReadConsistency, outcome: CommandRecord.Outcome
  ) {
    self.client = client
    self.sequence = sequence
    self.site = site
    self.operation = operation
    self.invoked = invoked
    self.returned = returned
    self.consistency = consistency
    self.outcome = outcome
  }

  /// Makes the entry of a finished command.
  package init(_ record: CommandRecord, names: NameTable) {
    self.init(
      client: record.client, sequence: record.sequence, site: names.site(record.site), operation: record.operation,
      invoked: record.started, returned: record.ended, consistency: record.consistency, outcome: record.outcome)
  }

  /// Makes the entry for a key's initial value; `number` distinguishes it from other such entries.
  init(initial entry: KeyedValue, number: Int) {
    let before = Instant(nanoseconds: -1)
    self.init(
      client: .sessionless, sequence: SequenceNumber(UInt64(number)), site: "", operation: .put(entry.key, entry.value),
      invoked: before, returned: before, consistency: .linearizable, outcome: .ok(.stored))
  }

  /// The key and its initial value, if this is such an entry.
  package var initial: KeyedValue? {
    guard returned < .zero, case .put(let key, let value) = operation else { return nil }
    return KeyedValue(key, value)
  }

  /// The most dots that one value's padding may be written as.
  static let mostDots = 1 << 24

  /// The description of the lines of `history.jsonl`.
  static let reference = """
    One JSON object per line, one line per command, in completion order. An operation in `latency.csv` consists of \
    one or more commands, such as a get and a put for a `read-modify-write`.

    | member | value |
    | --- | --- |
    | `client`, `sequence` | the client ID, and the command's sequence number in its session |
    | `site` | the client's site |
    | `op` | `get`, `put`, `delete`, `cas`, `increment`, `append`, `exchange`, `length`, `get-many`, `count-present`, \
    `put-many` or `delete-many` |
    | `key` | the key of a single-key operation |
    | `keys` | the keys of a multi-key operation |
    | `value` | the value put, appended, exchanged or swapped in; absent otherwise |
    | `values` | for `put-many`: the values, one for each key |
    | `when` | for `exchange`: `always`, `if-absent` or `if-present` |
    | `expected` | for `cas`: the value expected, `null` for an absent key |
    | `by` | for `increment`: the number to add |
    | `invoked_ns`, `returned_ns` | when the first attempt was sent and when the client got the outcome or gave up, \
    in nanoseconds since the start of the run |
    | `consistency` | `linearizable`, `bounded` or `local`; ignored for writes |
    | `outcome` | `ok`, `failed` (definitely no effect) or `unknown` (it may take effect at any time from `invoked_ns` on) |
    | `result` | only when `ok`: an object whose form depends on the operation |

    A result is `{"value":V}` with `null` for an absent key, `{"stored":true}`, `{"existed":true}` or \
    `{"existed":false}` for a delete, `{"swapped":true,"found":null}` or `{"swapped":false,"found":V}` for a compare \
    and swap, `{"number":N}` after an increment, `{"length":N}` after an append, \
    `{"exchanged":true,"old":V}` or `{"exchanged":false,"old":V}` for an exchange, `{"bytes":N}` for a length, \
    `{"values":[V,...]}`, `{"present":N}` or `{"removed":N}` for several keys, or `{"refused":"not-an-integer"}`, \
    `"overflow"` or `"too-large"`.

    Each preloaded key has a line before the first command that accesses it: a `put` of \
    client 0 without a site, invoked and returned at -1 ns. A key without such a line was absent.

    Keys and values are bytes. Valid UTF-8 is written as a JSON string, with control characters escaped; anything \
    else is hex-encoded in an object, such as `{"hex":"00ff"}`. A run of 1,024 dots or more, which pads a large \
    value, is written as its length: `{"head":"3.17;","dots":4091,"tail":""}`. Numbers are integers of up to 64 bits.
    """
}

extension OperationResult.Rejection {
  /// The rejection's name in the history.
  var word: String {
    switch self {
    case .notAnInteger: "not-an-integer"
    case .overflow: "overflow"
    case .tooLarge: "too-large"
    case .wrongType: "wrong-type"
    case .noStateMachine: "no-state-machine"
    }
  }

  /// Parses a rejection's name.
  init?(word: String) {
    switch word {
    case "not-an-integer": self = .notAnInteger
    case "overflow": self = .overflow
    case "too-large": self = .tooLarge
    case "wrong-type": self = .wrongType
    case "no-state-machine": self = .noStateMachine
    default: return nil
    }
  }
}

extension PutCondition {
  /// The condition's name in the history.
  var word: String {
    switch self {
    case .always: "always"
    case .ifAbsent: "if-absent"
    case .ifPresent: "if-present"
    }
  }

  /// Parses a condition's name.
  init?(word: String) {
    guard let found = PutCondition.allCases.first(where: { $0.word == word }) else { return nil }
    self = found
  }
}
