import Raft
import RaftNetworkModel

/// The revocation events of one slot of a pool: fixed by the seed, on the run's clock, independent of its instance.
///
/// The events are a Poisson process of unit intensity in the plane of time and *threshold*. An event revokes the slot's
/// instance if the instance's hazard rate at its current age exceeds the event's threshold. Such events arrive at exactly
/// the hazard rate, so a lifetime has the model's distribution whenever it begins (thinning).
///
/// The plane is generated on demand. Layer `j` holds the thresholds from `2^-(j+1)` to `2^-j` per nanosecond, in cells of
/// `2^j` nanoseconds with a random stream each. The lowest layer also holds all lower thresholds.
struct RevocationEvents {
  let curve: HazardCurve
  let seed: UInt64

  /// The revocation time of an instance that was launched at `launched` and occupies the slot in `from ..< until`.
  func revocation(launched: Instant, from: Instant, until: Instant = .distantFuture) -> Instant? {
    let origin = launched.nanoseconds
    let oldest = max(origin + curve.end - 1, from.nanoseconds)
    var first = min(oldest, until.nanoseconds)
    for layer in curve.layers {
      let length = Int64(1) << layer.number
      let height = 1 / Double(length) - layer.lowest
      for ages in layer.ages {
        let start = max(origin + ages.lowerBound, from.nanoseconds)
        var cell = start >> layer.number
        while max(start, cell * length) < min(first, origin + ages.upperBound) {
          var random = RandomSource(seed: RandomSource.mix(seed) &+ UInt64(layer.number), stream: UInt64(cell))
          var offset = random.nextExponential() / height
          while offset < Double(length) {
            let (time, threshold) = (cell * length + Int64(offset), layer.lowest + random.nextUnit() * height)
            if time >= start, time < first, threshold < curve.rate(at: time - origin) { first = time }
            offset += random.nextExponential() / height
          }
          cell += 1
        }
      }
    }
    // At the end of the event's nanosecond, so that no lifetime is zero.
    return first < until.nanoseconds ? Instant(nanoseconds: first + 1) : nil
  }
}
