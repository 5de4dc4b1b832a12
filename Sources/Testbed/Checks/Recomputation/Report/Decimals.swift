/// The files' fixed-point numbers: integers in units of the last decimal place.
enum Decimals {
  /// `part` × `scale` ÷ `whole`, rounded half up; nil when `whole` is not positive.
  static func quotient(_ part: Int128, times scale: Int128, by whole: Int128) -> Int64? {
    guard whole > 0 else { return nil }
    return Int64(clamping: (2 * part * scale + whole) / (2 * whole))
  }

  /// `part` of `whole` in millionths, as ratios are written.
  static func ratio(_ part: Int64, of whole: Int64) -> Int64? {
    quotient(Int128(part), times: 1_000_000, by: Int128(whole))
  }
}
