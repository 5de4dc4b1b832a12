import Raft
import RaftKeyValue
import Testing

@testable import RaftWorkload

@Suite("Key distributions")
struct DistributionTests {
  @Test("Zeta by its series equals the sum, term by term", arguments: [0.2, 0.5, 0.99])
  func zeta(theta: Double) {
    for count in [1, 2, 999, 1_000, 1_001, 20_000] {
      var sampler = ZipfSampler(count: 1, theta: theta)
      sampler.grow(to: count)
      let sum = 1 / sampler.probability(of: 0)
      #expect(abs(ZipfSampler.zeta(count, theta) / sum - 1) < 1e-12, "\(count)")
    }
  }

  @Test("Zipfian rank frequencies follow Zipf's law", arguments: [0.5, 0.99])
  func zipfianFrequencies(theta: Double) {
    let sampler = ZipfSampler(count: 1_000, theta: theta)
    var random = RandomSource(seed: 7)
    let draws = 60_000
    var counts = [Int](repeating: 0, count: 1_000)
    for _ in 0..<draws { counts[sampler.draw(&random)] += 1 }
    // Ranks 0 and 1 are exact: within four standard deviations.
    for rank in 0...1 {
      let expected = sampler.probability(of: rank) * Double(draws)
      #expect(abs(Double(counts[rank]) - expected) < 4 * expected.squareRoot(), "rank \(rank)")
    }
    // The other ranks follow the sampling method's approximation. These shares come from inverting its formula
    // separately.
    let shares = theta == 0.5 ? [0.056268, 0.220098, 0.696011] : [0.203820, 0.297364, 0.304290]
    for (range, share) in zip([2..<10, 10..<100, 100..<1_000], shares) {
      let expected = share * Double(draws)
      let law = range.reduce(0) { $0 + sampler.probability(of: $1) }
      let found = Double(range.reduce(0) { $0 + counts[$1] })
      #expect(abs(found - expected) < 4 * expected.squareRoot(), "ranks \(range)")
      #expect(abs(share / law - 1) < 0.09, "the method itself is near the law")
    }
  }

  @Test("A handful of keys works too", arguments: [1, 2, 3])
  func fewKeys(count: Int) {
    let sampler = ZipfSampler(count: count, theta: 0.99)
    var random = RandomSource(seed: 1)
    let ranks = Set((0..<500).map { _ in sampler.draw(&random) })
    #expect(ranks == Set(0..<count))
  }

  @Test("The ranks that YCSB draws have its published zeta")
  func publishedZeta() {
    #expect(Scramble.items == 10_000_000_000)
    // YCSB's value was summed term by term, and has the rounding error of ten billion additions.
    #expect(abs(ZipfSampler.zeta(Scramble.items, 0.99) / 26.469_028_201_783_02 - 1) < 1e-11)
  }

  @Test("The hash of a number is FNV-1a over its eight bytes")
  func fnv() {
    // Computed separately, with the published offset basis and prime.
    #expect(Scramble.hash(0) == 0xA8C7_F832_281A_39C5)
    #expect(Scramble.hash(1) == 0x89CD_3129_1D2A_EFA4)
    #expect(Scramble.hash(9_999_999_999) == 0x3207_FFB3_A7BA_CCE2)
  }

  /// The hottest key's share from the published constants: that of rank 0 plus all other ranks with the same hash,
  /// summed separately.
  @Test(
    "The hottest zipfian key is as hot as YCSB's, however many keys there are",
    arguments: [(100, 0.046437), (10_000, 0.037846), (1_000_000, 0.037782)])
  func hottestKey(count: Int, share: Double) {
    var chooser = KeyChooser(.zipfian(theta: 0.99), initial: count)
    let space = KeySpace(place: SitePlace(index: 0, of: 1), firstInserted: count)
    var random = RandomSource(seed: 12)
    let draws = 200_000.0
    var counts: [Int: Int] = [:]
    for _ in 0..<Int(draws) { counts[chooser.position(in: space, &random), default: 0] += 1 }
    #expect(counts.keys.allSatisfy { (0..<count).contains($0) })
    let hottest = counts.max { $0.value < $1.value }
    #expect(hottest?.key == Scramble.position(of: 0, among: count))
    // Within four standard deviations.
    #expect(abs(Double(hottest?.value ?? 0) / draws - share) < 4 * (share / draws).squareRoot())
  }

  @Test("Uniform keys pass a chi-square test")
  func uniform() {
    var chooser = KeyChooser(.uniform, initial: 50)
    let space = KeySpace(place: SitePlace(index: 0, of: 1), firstInserted: 50)
    var random = RandomSource(seed: 3)
    var counts = [Int](repeating: 0, count: 50)
    for _ in 0..<25_000 { counts[chooser.position(in: space, &random)] += 1 }
    let statistic = counts.reduce(0) { $0 + (Double($1) - 500) * (Double($1) - 500) / 500 }
    // 49 degrees of freedom: 85.4 is exceeded once in a thousand.
    #expect(statistic < 85.4)
  }

  @Test("Latest prefers what was inserted last, and grows with the inserts")
  func latest() {
    var chooser = KeyChooser(.latest(theta: 0.99), initial: 100)
    var space = KeySpace(place: SitePlace(index: 1, of: 3), firstInserted: 100)
    var random = RandomSource(seed: 5)
    for _ in 0..<20 { space.reveal(space.insert()) }
    // This insert is in flight, so its key cannot be read yet.
    _ = space.insert()
    var newest = 0
    for _ in 0..<4_000 where chooser.position(in: space, &random) == 119 { newest += 1 }
    let expected = ZipfSampler(count: 120, theta: 0.99).probability(of: 0) * 4_000
    #expect(abs(Double(newest) - expected) < 4 * expected.squareRoot())
    #expect(space.number(at: 119, initial: 100) == 100 + 19 * 3 + 1)
  }

  @Test("No two sites insert the same key")
  func insertsAreDisjoint() {
    var numbers: [Int] = []
    for site in 0..<4 {
      var space = KeySpace(place: SitePlace(index: site, of: 4), firstInserted: 10)
      for _ in 0..<25 { numbers.append(space.number(ofInsert: space.insert())) }
    }
    #expect(Set(numbers) == Set(10..<110))
  }

  @Test(arguments: [0, 9, 10, 99, 100, 1_234_567, Int.max]) func keysHaveTheirNumbersInDecimal(number: Int) {
    #expect(WorkloadKey.key(number) == Key("user\(number)"))
    #expect(WorkloadKey.key(number, family: .counter) == Key("count\(number)"))
  }
}
