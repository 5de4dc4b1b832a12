/// A FIFO queue that does not allocate while it holds a single element, which is the common case.
///
/// Further elements are in one reused buffer. Dequeued elements stay there until they are at least as many as the
/// remaining ones, so elements must be small.
struct Queue<Element: Sendable>: Sendable {
  private(set) var first: Element?
  private var others: ContiguousArray<Element> = []
  /// The number of dequeued elements at the start of `others`.
  private var head = 0

  var count: Int { first == nil ? 0 : 1 + others.count - head }

  var isEmpty: Bool { first == nil }

  /// The element at `offset` from the front.
  subscript(offset: Int) -> Element {
    @inline(__always)
    get {
      precondition(offset >= 0, "queue offset \(offset) is negative")
      return offset == 0 ? first! : others[head + offset - 1]
    }
    // Not `_modify`, which allocates if it has two yield points.
    @inline(__always)
    set {
      precondition(offset >= 0 && first != nil, "a queue has no element at \(offset)")
      if offset == 0 { first = newValue } else { others[head + offset - 1] = newValue }
    }
  }

  func prefixLength(while holds: (Element) -> Bool) -> Int { (0..<count).prefixLength { holds(self[$0]) } }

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
