import Raft
import RaftNetworkModel

/// A lifetime distribution as a piecewise constant hazard rate, which ``RevocationEvents`` needs.
///
/// The distribution function is exact at the ends of the pieces, and within about ``tolerance`` between them.
struct HazardCurve: Sendable {
  /// Ages `start ..< end` in nanoseconds, and the revocations per nanosecond at these ages.
  struct Piece: Sendable {
    var start: Int64
    var end: Int64
    var rate: Double
  }

  static let tolerance = 1e-4
  /// The cumulative hazard at which the curve ends: one instance in 10^11 lives that long.
  private static let limit = 25.0

  /// In order of age.
  private var pieces: [Piece] = []
  /// The binary logarithm of an age in nanoseconds that few instances reach.
  private var scale = 0
  /// The layers of ``RevocationEvents`` that matter at some age, lowest thresholds first.
  private(set) var layers: [Layer] = []

  /// Thresholds from `lowest` to `2^-number` per nanosecond, and the ages at which the rate reaches into them.
  struct Layer: Sendable {
    var number: Int
    var lowest: Double
    var ages: [Range<Int64>] = []
  }

  init(_ model: some LifetimeModel) {
    let longest = type(of: model).longest.nanoseconds
    func hazard(_ age: Int64) -> Double {
      age == 0 ? 0 : min(Self.limit, -naturalLogarithm(1 - model.cumulative(TimeSpan(nanoseconds: age))))
    }
    var (start, end) = (Int64(0), Int64(1) << 30)
    while start < longest, hazard(start) < Self.limit {
      if hazard(start) < 2 { scale = min(61, Int64.bitWidth - end.leadingZeroBitCount) }
      addPieces(from: start, to: end, hazard)
      (start, end) = (end, min(end * 2, longest))
    }
    for number in (0...scale).reversed() {
      var layer = Layer(number: number, lowest: number == scale ? 0 : 0.5 / Double(Int64(1) << number))
      for piece in pieces where piece.rate > layer.lowest {
        let start = layer.ages.last?.upperBound == piece.start ? layer.ages.removeLast().lowerBound : piece.start
        layer.ages.append(start..<piece.end)
      }
      if !layer.ages.isEmpty { layers.append(layer) }
    }
  }

  /// The maximum lifetime.
  var end: Int64 { pieces.last?.end ?? 1 }

  /// The revocations per nanosecond at an age before ``end``.
  func rate(at age: Int64) -> Double {
    var (low, high) = (0, pieces.count)
    while high - low > 1 {
      let middle = (low + high) / 2
      if pieces[middle].start <= age { low = middle } else { high = middle }
    }
    return pieces[low].rate
  }

  /// Bisects a range of ages until a constant rate fits each piece.
  private mutating func addPieces(from start: Int64, to end: Int64, _ hazard: (Int64) -> Double) {
    let (first, length) = (hazard(start), end - start)
    guard first < Self.limit else { return }
    let rate = max(0, hazard(end) - first) / Double(length)
    let fits = (1...3).allSatisfy { quarter in
      let offset = length / 4 * Int64(quarter)
      return abs(exponential(-first - rate * Double(offset)) - exponential(-hazard(start + offset))) <= Self.tolerance
    }
    guard !fits else { return pieces.append(Piece(start: start, end: end, rate: rate)) }
    addPieces(from: start, to: start + length / 2, hazard)
    addPieces(from: start + length / 2, to: end, hazard)
  }
}
