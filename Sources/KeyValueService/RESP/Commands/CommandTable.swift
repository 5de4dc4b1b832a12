import RaftKeyValue

/// Looks up commands by name, in a hash table that is built once and is small enough to stay in the CPU cache.
struct CommandTable: Sendable {
  private struct Entry: Sendable {
    var word = UppercaseWord.none
    var name = CommandName.data(.get)
    var arity = 0
  }

  static let shared = CommandTable()

  private static let bits: UInt64 = 9
  private let entries: ContiguousArray<Entry>

  private init() {
    var entries = ContiguousArray(repeating: Entry(), count: 1 << CommandTable.bits)
    for name in CommandName.allCases {
      let word = UppercaseWord(name.specification.name)
      var slot = word.slot(bits: CommandTable.bits)
      while entries[slot].word != .none { slot = (slot + 1) % entries.count }
      entries[slot] = Entry(word: word, name: name, arity: name.specification.arity)
    }
    self.entries = entries
  }

  /// The command with this name, and its arity.
  @inline(__always)
  func find(_ word: UppercaseWord) -> (name: CommandName, arity: Int)? {
    guard word != .none else { return nil }
    var slot = word.slot(bits: CommandTable.bits)
    while entries[slot].word != .none {
      if entries[slot].word == word { return (entries[slot].name, entries[slot].arity) }
      slot = (slot + 1) & (1 << Int(CommandTable.bits) - 1)
    }
    return nil
  }
}
