/// Numbers as the files have them: whole, in units of their last decimal.
enum Decimals {
  /// `part` × `scale` ÷ `whole` to the nearest whole number, halves upwards; nil when `whole` is not positive.
  static func quotient(_ part: Int128, times scale: Int128, by whole: Int128) -> Int64? {
    guard whole > 0 else { return nil }
    return Int64(clamping: (2 * part * scale + whole) / (2 * whole))
  }

  /// `part` of `whole` in millionths, as ratios are written.
  static func ratio(_ part: Int64, of whole: Int64) -> Int64? {
    quotient(Int128(part), times: 1_000_000, by: Int128(whole))
  }
}
