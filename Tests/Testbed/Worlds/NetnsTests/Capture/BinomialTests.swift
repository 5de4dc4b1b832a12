import Testing

@testable import RaftNetns

@Suite("The binomial test that separates chance from faults")
struct BinomialTests {
  /// The probability of each event count, computed by adding one trial at a time.
  private func distribution(_ total: Int, _ probability: Double) -> [Double] {
    var shares = [1.0]
    for _ in 0..<total {
      var next = [Double](repeating: 0, count: shares.count + 1)
      for (count, share) in shares.enumerated() {
        next[count] += share * (1 - probability)
        next[count + 1] += share * probability
      }
      shares = next
    }
    return shares
  }

  @Test(arguments: [(500, 0.01), (500, 0.5), (300, 0.97), (40, 0.2)])
  func itsIntervalMatchesTheExactDistribution(total: Int, probability: Double) {
    let shares = distribution(total, probability)
    let mean = Double(total) * probability
    for count in 0...total {
      let tail = Double(count) > mean ? shares[count...].reduce(0, +) : shares[...count].reduce(0, +)
      // At the threshold itself, rounding decides.
      guard abs(tail / Binomial.doubt - 1) > 1e-6 else { continue }
      #expect(Binomial.isDoubtful(count, of: total, probability: probability) == (tail < Binomial.doubt), "\(count)")
    }
  }

  @Test func impossibleCountsAreDoubtful() {
    #expect(Binomial.isDoubtful(1, of: 1_000_000, probability: 0))
    #expect(!Binomial.isDoubtful(0, of: 1_000_000, probability: 0))
    #expect(Binomial.isDoubtful(9, of: 10, probability: 1))
    #expect(!Binomial.isDoubtful(10, of: 10, probability: 1))
    #expect(!Binomial.isDoubtful(0, of: 0, probability: 0.5))
  }
}
