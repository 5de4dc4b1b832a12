import RaftNetns

/// Splits standard input into control commands, one per line, regardless of how it is chunked.
struct ControlLineSplitter {
  /// What is to be done next.
  enum Step: Hashable {
    /// These commands arrived together.
    case follow([SwitchCommand])
    /// This line is not a valid command.
    case refuse(String)
  }

  private var rest: [UInt8] = []

  /// The steps that the input completes. Empty lines and lines that begin with `#` are ignored.
  mutating func read(_ input: ArraySlice<UInt8>) -> [Step] {
    rest += input
    guard let end = rest.lastIndex(of: UInt8(ascii: "\n")) else { return [] }
    let lines = rest[..<end].split(separator: UInt8(ascii: "\n"))
    rest = Array(rest[(end + 1)...])
    var steps: [Step] = []
    var orders: [SwitchCommand] = []
    for line in lines where line.first != UInt8(ascii: "#") {
      let text = String(decoding: line, as: UTF8.self)
      if let order = SwitchCommand(line: text) {
        orders.append(order)
        continue
      }
      if !orders.isEmpty { steps.append(.follow(orders)) }
      orders = []
      steps.append(.refuse(text))
    }
    return orders.isEmpty ? steps : steps + [.follow(orders)]
  }
}
