/// A token bucket that keeps a site's retries under overload to a share of its successful commands.
struct RetryBudget: Sendable {
  /// The successful commands that pay for one retry.
  static let successesPerRetry = 10
  /// The most retries that can be saved up.
  static let burst = 100

  private var balance = burst * successesPerRetry

  mutating func recordSuccess(weight: Int = 1) { balance = min(balance + weight, Self.burst * Self.successesPerRetry) }

  /// Pays for one retry; false if the budget is used up. A bundle may overdraw it.
  mutating func withdraw(weight: Int = 1) -> Bool {
    guard balance >= Self.successesPerRetry else { return false }
    balance -= Self.successesPerRetry * weight
    return true
  }
}
