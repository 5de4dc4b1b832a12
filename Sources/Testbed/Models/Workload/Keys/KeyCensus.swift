#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// The expected number of keys that exist after a workload's writes, without drawing any.
///
/// A key that is touched is absent afterwards with the deletes' share of the touches. So the absent part of keys of like popularity
/// approaches that share exponentially.
package struct KeyCensus: Sendable {
  /// Keys of like popularity.
  private struct Stratum {
    /// The zipfian rank of its first key, from 0.
    let rank: Double
    var keys: Double
    var absent = 0.0
  }

  /// Of the initial keys, each twice as large as the one before.
  private var strata: [Stratum] = []
  private var inserted = Stratum(rank: .infinity, keys: 0)

  package init(initialKeys count: Int) {
    for rank in sequence(first: 0, next: { 2 * $0 + 1 }).prefix(while: { $0 < count }) {
      strata.append(Stratum(rank: Double(rank), keys: Double(min(rank + 1, count - rank))))
    }
  }

  package var existingKeys: Double { (strata + [inserted]).reduce(0) { $0 + $1.keys - $1.absent } }

  /// Counts writes of a phase.
  package mutating func advance(writes: Double, of phase: LoadPhase) {
    let all = phase.mix.fraction(ofReads: false)
    guard writes > 0, all > 0 else { return }
    func count(_ kinds: OperationKind...) -> Double { writes * phase.mix.share(of: kinds) / all }
    let (inserts, deletes) = (count(.insert), count(.delete))
    let touches = deletes + count(.update, .readModifyWrite, .compareAndSwap, .append)
    defer { inserted.keys += inserts }
    guard touches > 0, !strata.isEmpty else { return }
    switch phase.keys {
    case .zipfian(let theta): touch(touches, deletes: deletes, ranks: Double(Scramble.items), theta: theta)
    case .latest(let theta) where inserts == 0: touch(touches, deletes: deletes, ranks: initialKeys, theta: theta)
    // Inserts move the keys through all ranks of `latest`, so each gets about as many touches as under `uniform`.
    case .uniform, .latest: touchUniformly(touches, deletes: deletes, inserts: inserts)
    }
  }

  private var initialKeys: Double { strata.reduce(0) { $0 + $1.keys } }

  /// The ranks beyond the number of keys are spread over all of them.
  private mutating func touch(_ touches: Double, deletes: Double, ranks: Double, theta: Double) {
    // The sum of rank^-theta up to a rank, as an integral.
    func mass(_ rank: Double) -> Double { pow(rank + 0.5, 1 - theta) - pow(0.5, 1 - theta) }
    let spread = max(0, 1 - mass(initialKeys) / mass(ranks)) / initialKeys
    for (index, stratum) in strata.enumerated() {
      let share = (mass(stratum.rank + stratum.keys) - mass(stratum.rank)) / mass(ranks) / stratum.keys + spread
      let limit = stratum.keys * deletes / touches
      strata[index].absent = limit + (stratum.absent - limit) * exp(-touches * share)
    }
  }

  private mutating func touchUniformly(_ touches: Double, deletes: Double, inserts: Double) {
    let (keys, absent) = (initialKeys + inserted.keys, initialKeys + inserted.keys - existingKeys)
    let untouched = inserts > 0 ? pow(keys / (keys + inserts), touches / inserts) : exp(-touches / keys)
    for (index, stratum) in strata.enumerated() {
      let limit = stratum.keys * deletes / touches
      strata[index].absent = limit + (stratum.absent - limit) * untouched
    }
    let share = deletes / (touches + inserts)
    let total = share * (keys + inserts) + (absent - share * keys) * untouched
    inserted.absent = total - strata.reduce(0) { $0 + $1.absent }
  }
}
