/// A first-in-first-out queue that needs no memory of its own while it holds a single element, as most do.
///
/// The others lie in one reused buffer. Those that left stay there until at least as many have left as remain; they must be
/// small.
struct Queue<Element: Sendable>: Sendable {
  private(set) var first: Element?
  private var others: ContiguousArray<Element> = []
  /// How many of the others have left.
  private var head = 0

  var count: Int { first == nil ? 0 : 1 + others.count - head }

  var isEmpty: Bool { first == nil }

  /// The element `offset` places behind the first one.
  subscript(offset: Int) -> Element {
    @inline(__always)
    get {
      precondition(offset >= 0, "queue offset \(offset) is negative")
      return offset == 0 ? first! : others[head + offset - 1]
    }
    // Not `_modify`, which allocates where it yields in two places.
    @inline(__always)
    set {
      precondition(offset >= 0 && first != nil, "a queue has no element at \(offset)")
      if offset == 0 { first = newValue } else { others[head + offset - 1] = newValue }
    }
  }

  @inline(__always)
  mutating func append(_ element: consuming Element) {
    if first == nil { first = element } else { others.append(element) }
  }

  @inline(__always)
  mutating func removeFirst() -> Element {
    guard let element = first.take() else { preconditionFailure("an empty queue has no first element") }
    if !others.isEmpty { moveUp() }
    return element
  }

  private mutating func moveUp() {
    if others.count == 1 {
      first = others.removeLast()
      return
    }
    first = others[head]
    head += 1
    if head * 2 >= others.count {
      others.removeFirst(head)
      head = 0
    }
  }

  mutating func removeAll() {
    first = nil
    others.removeAll(keepingCapacity: true)
    head = 0
  }
}
