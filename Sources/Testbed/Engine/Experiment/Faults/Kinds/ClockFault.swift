private let rateError = FaultParameter(
  "error",
  Codec<Double>.scalar(
    "fraction", expected: FractionText.expected, parse: FractionText.parse, format: FractionText.format
  )
  .limited("a fraction", "between -50% and 100%, not 0") { $0 >= -0.5 && $0 <= 1 && $0 != 0 },
  fallback: "required by `clock`", "The clock's rate error: positive runs fast, negative runs slow.")

extension FaultType {
  static let clock = FaultType(
    "clock", .target, .nodes, "the target's clock runs fast or slow", parameters: [rateError], lasting: "clock error",
    checkKeys: { $0.missing("error", expected: "how much the clock is wrong, such as 500ppm") },
    validate: { $2.checkMemberTarget($0, $1) },
    validateRealWorld: {
      $2.rejectInRealWorld("a clock fault", $1, because: "processes on one machine share its clock")
    },
    inject: { target, fault, injector in
      injector.apply(
        .setClockError(partsPerMillion: Int64((fault[rateError]! * 1e6).rounded())), to: target, where: { $0 != .over },
        undo: .setClockError(partsPerMillion: 0))
    })
}
