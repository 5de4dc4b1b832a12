import Raft
import RaftKeyValue

/// Draws operations: for each phase its kinds, keys and values.
struct OperationSource: Sendable {
  /// An operation's first step.
  struct Draft {
    var kind: OperationKind
    var operation: Operation
    var continuation: ClientSlot.Continuation
  }

  /// The part of an operation that determines its routing. The rest is drawn when it starts, so a queued operation
  /// holds no value.
  struct Choice: Sendable {
    var phase: Int
    var kind: OperationKind
    /// The position of its first key; for an insert, its number among the site's inserts.
    var position: Int
  }

  /// By phase. Three separate arrays, so that drawing from one does not touch the others.
  private let mixes: ContiguousArray<OperationMix>
  private var choosers: ContiguousArray<KeyChooser>
  private let values: ContiguousArray<ValueSize>
  /// The key family for operations other than increments.
  private let families: ContiguousArray<WorkloadKey.Family>
  private var space: KeySpace
  private var random: RandomSource
  private let longestScan: Int
  /// See ``OperationWeights/keyStride``.
  private let keyStride: Int
  /// The initial keys to write, if this source only loads them.
  private var filling: KeyFilling?
  /// The rest of a fixed list of operations; nil when operations are drawn.
  private var listed: ArraySlice<Operation>?

  init(_ phases: [LoadPhase], place: SitePlace, longestScan: Int, keyStride: Int = 1, random: RandomSource) {
    mixes = ContiguousArray(phases.map(\.mix))
    choosers = ContiguousArray(phases.map { KeyChooser($0.keys, initial: $0.keyCount) })
    values = ContiguousArray(phases.map(\.value))
    families = ContiguousArray(phases.map { $0.mix.concernsCounters ? .counter : .record })
    space = KeySpace(place: place, firstInserted: phases.reduce(0) { max($0, $1.keyCount) })
    self.longestScan = longestScan
    self.keyStride = keyStride
    self.random = random
  }

  /// A source that only writes the initial keys.
  init(_ filling: KeyFilling) {
    self.init([], place: SitePlace(index: 0, of: 1), longestScan: 1, random: RandomSource(seed: 0))
    self.filling = filling
  }

  /// Sets a fixed list of operations to issue in order, instead of drawing them.
  mutating func list(_ operations: [Operation]) { listed = operations[...] }

  /// Whether nothing is left to draw.
  var isExhausted: Bool { filling?.isExhausted ?? listed?.isEmpty ?? false }

  /// Draws the next operation of a phase, for a client and sequence number.
  mutating func draw(phase: Int, client: ClientID, sequence: SequenceNumber) -> Draft {
    if filling != nil { return filling!.draw() }
    if let operation = listed?.popFirst() {
      return Draft(kind: operation.isRead ? .read : .update, operation: operation, continuation: .none)
    }
    return draft(choose(phase: phase), client: client, sequence: sequence)
  }

  /// Draws the kind and the key of a phase's next operation.
  @inline(__always)
  mutating func choose(phase: Int) -> Choice {
    let kind = mixes[phase].draw(&random)
    let position = kind == .insert ? space.insert() : choosers[phase].position(in: space, &random)
    return Choice(phase: phase, kind: kind, position: keyStride > 1 ? position - position % keyStride : position)
  }

  /// Draws the kind and the key of a bundle.
  mutating func chooseBundle(phase: Int, isRead: Bool) -> Choice {
    var choice = chooseAnyKey(phase: phase, isRead: isRead)
    choice.position -= choice.position % keyStride
    return choice
  }

  /// The same for a bundle of one group, which must have a share of such operations. The group uses its first key in each
  /// block of one stride per group.
  mutating func chooseBundle(phase: Int, isRead: Bool, in group: GroupID, of router: KeyRouter) -> Choice {
    precondition(router.groups.contains(group), "the routing lacks \(group)")
    var choice: Choice
    repeat { choice = chooseAnyKey(phase: phase, isRead: isRead) } while router.group(of: key(of: choice)) != group
    guard keyStride > 1 else { return choice }
    choice.position -= choice.position % (keyStride * router.groups.count)
    while router.group(of: key(of: choice)) != group { choice.position += 1 }
    return choice
  }

  private mutating func chooseAnyKey(phase: Int, isRead: Bool) -> Choice {
    let kind = mixes[phase].draw(isRead: isRead, &random)
    let position = kind == .insert ? space.insert() : choosers[phase].position(in: space, &random)
    return Choice(phase: phase, kind: kind, position: position)
  }

  /// The first key of an operation.
  @inline(__always)
  func key(of choice: Choice) -> Key {
    choice.kind == .insert
      ? WorkloadKey.key(space.number(ofInsert: choice.position))
      : key(at: choice.position, phase: choice.phase, kind: choice.kind)
  }

  /// Draws the rest of an operation, for a client and sequence number.
  mutating func draft(_ choice: Choice, client: ClientID, sequence: SequenceNumber) -> Draft {
    let (phase, kind) = (choice.phase, choice.kind)
    if kind == .scan { return drawScan(from: choice.position, phase: phase) }
    let key = key(of: choice)
    if kind == .insert {
      let value = ValueMaker.value(client, sequence, size: values[phase].draw(&random))
      return Draft(kind: kind, operation: .put(key, value), continuation: .reveal(number: choice.position))
    }
    let operation: Operation =
      switch kind {
      case .read, .insert, .readModifyWrite, .compareAndSwap, .scan: .get(key)
      case .update: .put(key, ValueMaker.value(client, sequence, size: values[phase].draw(&random)))
      case .delete: .delete(key)
      case .increment: .increment(key, by: 1)
      case .append: .append(key, ValueMaker.mark(client, sequence))
      }
    return Draft(kind: kind, operation: operation, continuation: drawContinuation(of: kind, phase: phase))
  }

  /// One read of consecutive keys, which wraps around at the last key and names none twice.
  @inline(never)
  private mutating func drawScan(from position: Int, phase: Int) -> Draft {
    let count = space.count(initial: choosers[phase].initial)
    let length = min(count, 1 + Int(random.next(below: UInt64(longestScan))))
    let keys = (0..<length).map { key(at: (position + $0) % count, phase: phase, kind: .scan) }
    // There is at least one key.
    return Draft(kind: .scan, operation: .getMany(NonEmpty(keys)!), continuation: .none)
  }

  /// Draws what follows the first step of an operation on an existing key.
  private mutating func drawContinuation(of kind: OperationKind, phase: Int) -> ClientSlot.Continuation {
    switch kind {
    case .readModifyWrite: return .put(size: values[phase].draw(&random))
    case .compareAndSwap: return .swap(size: values[phase].draw(&random))
    case .read, .scan, .insert, .update, .delete, .increment, .append: return .none
    }
  }

  /// The step that follows a successful one; nil when the operation is complete.
  mutating func next(
    after continuation: ClientSlot.Continuation, key: Key, result: OperationResult, client: ClientID,
    sequence: SequenceNumber
  ) -> (operation: Operation, continuation: ClientSlot.Continuation)? {
    switch continuation {
    case .none:
      return nil
    case .reveal(let number):
      space.reveal(number)
      return nil
    case .fill(let next, let end):
      return filling?.step(next: next, end: end, after: result)
    case .put(let size):
      return (.put(key, ValueMaker.value(client, sequence, size: size)), .none)
    case .swap(let size):
      guard case .value(let found) = result else { return nil }
      let new = ValueMaker.value(client, sequence, size: size)
      return (.compareAndSwap(key, expected: found, new: new), .none)
    case .scan(let keys):
      return NonEmpty(keys).map { (.getMany($0), .none) }
    }
  }

  private func key(at position: Int, phase: Int, kind: OperationKind) -> Key {
    let number = space.number(at: position, initial: choosers[phase].initial)
    return WorkloadKey.key(number, family: kind == .increment ? .counter : families[phase])
  }
}
