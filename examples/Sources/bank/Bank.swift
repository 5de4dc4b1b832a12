import RaftService

/// Account balances, and the transfers in commit order.
struct Bank: CodableStateMachine {
  struct Transfer: Codable { var name: String, from: Int, to: Int, amount: Int }
  /// The transfer's sequence number and the sender's balance, which is unchanged if it was insufficient.
  struct Receipt: Codable { var transfers: Int, left: Int }
  enum Query: Codable { case balances, transfers(from: Int) }
  struct Answer: Codable { var count: Int, balances: [Int], transfers: [Transfer] }

  var balances = Array(repeating: 100, count: 8)
  var transfers: [Transfer] = []

  mutating func apply(_ transfer: Transfer) -> Receipt {
    transfers.append(transfer)
    if balances[transfer.from] >= transfer.amount {
      balances[transfer.from] -= transfer.amount
      balances[transfer.to] += transfer.amount
    }
    return Receipt(transfers: transfers.count, left: balances[transfer.from])
  }

  func answer(_ query: Query) -> Answer {
    guard case .transfers(let first) = query else {
      return Answer(count: transfers.count, balances: balances, transfers: [])
    }
    return Answer(
      count: transfers.count, balances: balances, transfers: Array(transfers.dropFirst(first).prefix(1_000)))
  }
}
