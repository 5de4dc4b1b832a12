import Raft
import RaftBase
import RaftCloud

/// The keys of `spot.price`.
enum PriceKeys {
  static let codec = Codec<PricePlan>.draft(
    { section }, initial: { Draft() }, finish: { draft, node, key, reading in draft.plan(node, key, reading) },
    start: Draft.init)

  private enum Model: String, CaseIterable, Sendable {
    case catalog, constant, generated, recorded

    /// The model's required parameters.
    var parameters: [String] { self == .constant ? ["usd_per_hour"] : [] }

    /// The model's optional parameters.
    var optional: [String] {
      switch self {
      case .catalog, .constant: []
      case .generated: ["usd_per_hour", "deviation", "reversion"]
      case .recorded: ["file", "instance", "product", "zones", "from", "steps", "offset"]
      }
    }
  }

  private static var section: Section<Draft> {
    Section(fields: [
      Field(
        "model", .words(), \.model,
        "`catalog`: the mean spot price of the site's region; `constant`: a fixed price; `generated`: a random "
          + "walk around a median; `recorded`: historical prices."),
      Field(
        "usd_per_hour", Codec<HourlyRate>.usdPerHour.optional(), \.rate,
        fallback: "required by `constant`; the catalog's mean for `generated`",
        "The fixed price, or the median of generated prices."),
      Field(
        "deviation", Codec<Double>.positiveNumber.optional(), \.deviation, fallback: "`0.1`; for `generated`",
        "Generated prices: the standard deviation of the price's logarithm."),
      Field(
        "reversion", Codec<TimeSpan>.positiveDuration.optional(), \.reversion, fallback: "`48h`; for `generated`",
        "Generated prices: the time in which a deviation decays to 1/e."),
      Field(
        "file", Codec<[String]>.paths.perSite().optional(), \.file, fallback: "one of `file`, `steps` for `recorded`",
        "Recorded prices: the path, relative to the spec, of a table (`at_s,usd_per_hour` or "
          + "`timestamp,usd_per_hour`) or of a price history from `eraft import` or `aws ec2 "
          + "describe-spot-price-history`. Give a paginated history as a list of files."),
      Field(
        "instance", Codec<String>.plain("an instance type", such: "c5.large").optional(), \.instance,
        fallback: "the only type in the file",
        "Price histories: the instance type to select."),
      Field(
        "product", Codec<String>.plain("a product", such: "Linux/UNIX").optional(), \.product,
        fallback: "`Linux/UNIX`", "Price histories: the product to select."),
      Field(
        "zones", Codec<String>.plain("a zone", such: "us-east-1b").perSite().optional(), \.zones,
        fallback: "the only zone of the site in the file",
        "Price histories: the availability zone that represents a site."),
      Field(
        "from", calendar.optional(), \.from, fallback: "the first price in the file",
        "Price histories: the timestamp that corresponds to the start of the run."),
      Field(
        "steps", Codec<HourlyRate>.usdPerHour.steps().stored(as: .prices).perSite().optional(), \.steps,
        fallback: "one of `file`, `steps` for `recorded`",
        """
        Recorded prices: pairs of a start time and a price in US dollars per hour. The last price applies until \
        the end. A stored spec may give the path of a [stored input](../guides/recorded-traces.md#stored-inputs).
        """),
      Field(
        "offset", TraceOffset.codec.optional(), \.offset, fallback: "`0s`; for `recorded`",
        "The offset into the recorded prices at which the run starts. `drawn` derives it from the seed. All "
          + "sites use the same offset."),
    ])
  }

  private static let expectedTime = "a time such as 2016-04-25T12:06:56Z"
  private static let calendar = Codec<SpecTime>.scalar(
    "time", expected: expectedTime,
    parse: { text throws(QuantityError) in
      guard let time = CalendarTime(text) else { throw .malformed(expected: expectedTime) }
      return SpecTime(text: text, time: time)
    }, format: { $0.text })

  /// A wall-clock timestamp, with its text in the spec.
  private struct SpecTime: Sendable {
    var text: String
    var time: CalendarTime
  }

  private struct Draft: Sendable {
    var model = Model.catalog
    var rate: HourlyRate?
    var deviation: Double?
    var reversion: TimeSpan?
    var file: PerSite<[String]>?
    var instance: String?
    var product: String?
    var zones: PerSite<String>?
    var from: SpecTime?
    var steps: PerSite<[PriceSeries.Step]>?
    var offset: TraceOffset?

    init() {}

    init(_ plan: PricePlan) {
      switch plan {
      case .catalog: break
      case .constant(let rate): (model, self.rate) = (.constant, rate)
      case .generated(let median, let deviation, let reversion):
        (model, rate, self.deviation, self.reversion) = (.generated, median, deviation, reversion)
      case .recorded(let series, let offset):
        (model, steps) = (.recorded, series.map { $1.steps })
        self.offset = offset == .start ? nil : offset
      }
    }

    func plan(_ node: SpecNode, _ key: String, _ reading: SpecReading) -> PricePlan? {
      guard reading.accepts(model.parameters, optional: model.optional, of: model.rawValue, in: node, key) else {
        return nil
      }
      switch model {
      case .catalog: return .catalog
      case .constant:
        return rate.map { .constant($0) }
      case .generated:
        return .generated(
          median: rate, deviation: deviation ?? 0.1, reversion: reversion ?? .seconds(2 * 86_400))
      case .recorded: return recorded(node, key, reading).map { .recorded($0, offset: offset ?? .start) }
      }
    }

    private func recorded(_ node: SpecNode, _ key: String, _ reading: SpecReading) -> PerSite<PriceSeries>? {
      guard let file else {
        guard let steps else {
          reading.refuseSource(key, of: "recorded", at: node, isMissing: true)
          return nil
        }
        return steps.series(period: nil)
      }
      guard steps == nil else {
        reading.refuseSource(key, of: "recorded", at: node, isMissing: false)
        return nil
      }
      let choice = PriceChoice(type: instance, product: product, zones: zones, from: from?.time, key: key)
      guard case .everywhere(let paths) = file else {
        return file.map { site, paths in
          let fileKey = PerSite<String>.key("\(key).file", site)
          switch choice.read(paths, fileKey, reading) {
          case .series(let series): return series
          case .history(let history): return choice.series(at: site, in: history, paths, fileKey, reading)
          case nil: return nil
          }
        }
      }
      let fileKey = "\(key).file"
      switch choice.read(paths, fileKey, reading) {
      case .series(let series): return .everywhere(series)
      case .history(let history): return choice.series(in: history, paths, fileKey, reading)
      case nil: return nil
      }
    }
  }
}
