/// The natural logarithm of a positive number. Unlike the C library's, it has the same bits on every platform.
func portableLog(_ number: Double) -> Double {
  // ln x = 2 artanh((x - 1) / (x + 1)), whose series gains a digit per term for x in 1 ..< 2.
  let argument = (number.significand - 1) / (number.significand + 1)
  let series = stride(from: 33.0, through: 1, by: -2).reduce(0) { $0 * argument * argument + 1 / $1 }
  let logOfTwo = 0.693_147_180_559_945_3
  return Double(number.exponent) * logOfTwo + 2 * argument * series
}
