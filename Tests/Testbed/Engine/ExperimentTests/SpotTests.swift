import Foundation
import Raft
import RaftBase
import RaftCloud
import Testing

@testable import RaftExperiment

@Suite("Spot markets in specs")
struct SpotTests {
  /// A spec of two sites with a fleet, and its `spot` block.
  private static func spec(_ spot: String) -> String {
    """
    name: spot
    system: geo-raft
    sites: [us-east-1, us-west-2]
    group: {voters: {us-east-1: 2, us-west-2: 1}}
    workload: [{rate: 100/s}]
    spot:
    \(spot.split(separator: "\n").map { "  \($0)" }.joined(separator: "\n"))
    """
  }

  private static let history = """
    {"SpotPriceHistory": [
      {"Timestamp": "2016-04-25T02:00:00.000Z", "ProductDescription": "Linux/UNIX", "InstanceType": "m3.medium",
       "SpotPrice": "0.0120", "AvailabilityZone": "us-east-1b"},
      {"Timestamp": "2016-04-25T01:00:00.000Z", "ProductDescription": "Linux/UNIX", "InstanceType": "m3.medium",
       "SpotPrice": "0.0300", "AvailabilityZone": "us-west-2a"},
      {"Timestamp": "2016-04-25T00:30:00.000Z", "ProductDescription": "Linux/UNIX", "InstanceType": "m3.medium",
       "SpotPrice": "0.0090", "AvailabilityZone": "us-east-1c"},
      {"Timestamp": "2016-04-25T00:00:00.000Z", "ProductDescription": "Linux/UNIX", "InstanceType": "m3.medium",
       "SpotPrice": "0.0100", "AvailabilityZone": "us-east-1b"}
    ]}
    """

  private static let files = [
    "history.json": history,
    "east.csv": "at_s,usd_per_hour\n0,0.01\n60.5,0.02\n", "west.csv": "at_s,usd_per_hour\n0,0.03\n",
    "counts.csv": "0,8\n600,5\n1200,9\n", "zone.json": #"{"metadata": {"gap_seconds": 600}, "data": [1, 1, 0, 1]}"#,
    "four.json": #"{"metadata": {"gap_seconds": 600}, "data": [4, 4, 1, 0]}"#,
    "more.json": """
    {"SpotPriceHistory": [
      {"Timestamp": "2016-04-25T03:00:00.000Z", "ProductDescription": "Linux/UNIX", "InstanceType": "m3.medium",
       "SpotPrice": "0.0130", "AvailabilityZone": "us-east-1b"},
      {"Timestamp": "2016-04-25T02:00:00.000Z", "ProductDescription": "Linux/UNIX", "InstanceType": "m3.medium",
       "SpotPrice": "0.0120", "AvailabilityZone": "us-east-1b"}
    ]}
    """, "none.json": #"{"SpotPriceHistory": []}"#,
  ]

  private func load(_ spot: String) throws(SpecError) -> ExperimentSpec {
    try SpecLoader.parse(
      Array(Self.spec(spot).utf8), source: "spec.yaml", overrides: [], seed: nil,
      readFile: { name in
        Self.files[name].map { .success(Array($0.utf8)) } ?? .failure(CompanionFileError(reason: "no such file"))
      }
    ).spec
  }

  private func problems(_ spot: String) -> [String] {
    do throws(SpecError) {
      _ = try load(spot)
      return []
    } catch {
      return error.problems.map(\.description)
    }
  }

  /// Loads the spec and checks that it round-trips without its files.
  private func loadAgain(_ spot: String) throws -> ExperimentSpec {
    let spec = try load(spot)
    let again = try SpecLoader.parse(spec.canonicalYAML).spec
    #expect(again == spec, "\(spec.canonicalYAML)")
    return again
  }

  private func prices(_ spec: ExperimentSpec, _ site: String) throws -> [String] {
    guard case .recorded(let series, _) = spec.spot.price else { return [] }
    return try #require(series[site]).steps.map { "\($0.at.seconds) \($0.value.nanoUSDPerHour)" }
  }

  @Test("prices are read from CSV files, for all sites or for each")
  func csvPrices() throws {
    let same = try loadAgain("price: {model: recorded, file: east.csv}")
    #expect(try prices(same, "us-west-2") == ["0.0 10000000", "60.5 20000000"])
    let each = try loadAgain("price: {model: recorded, file: {us-west-2: west.csv, us-east-1: east.csv}}")
    #expect(try prices(each, "us-east-1") == ["0.0 10000000", "60.5 20000000"])
    #expect(try prices(each, "us-west-2") == ["0.0 30000000"])
  }

  @Test("prices are read from the output of aws ec2 describe-spot-price-history, by zone, on one clock")
  func historyPrices() throws {
    let spec = try loadAgain(
      "price: {model: recorded, file: history.json, zones: {us-east-1: us-east-1b, us-west-2: us-west-2a}}")
    #expect(try prices(spec, "us-east-1") == ["0.0 10000000", "7200.0 12000000"])
    #expect(try prices(spec, "us-west-2") == ["0.0 30000000"])
    let later = try loadAgain(
      "price: {model: recorded, file: history.json, from: \"2016-04-25T01:30:00Z\", zones: us-east-1b}")
    #expect(try prices(later, "us-west-2") == ["0.0 10000000", "1800.0 12000000"])
  }

  @Test("the pages of a history are a list of files in any order, which may overlap")
  func pages() throws {
    let zones = "zones: {us-east-1: us-east-1b, us-west-2: us-west-2a}"
    let spec = try loadAgain("price: {model: recorded, file: [more.json, history.json], \(zones)}")
    #expect(try prices(spec, "us-east-1") == ["0.0 10000000", "7200.0 12000000", "10800.0 13000000"])
    #expect(try prices(spec, "us-west-2") == ["0.0 30000000"])
    #expect(
      problems("price: {model: recorded, file: [history.json, east.csv]}") == [
        "spec.yaml:7:34: spot.price.file: east.csv: found prices without zones, expected pages of one price history"
      ])
  }

  @Test("availability of several instances is a capacity, and mixes with single-instance traces of other sites")
  func severalAvailable() throws {
    let spec = try loadAgain(
      "revocation: {model: trace, replays: availability, file: {us-east-1: four.json, us-west-2: zone.json}, repeats: true}"
    )
    let four = StepSeries(
      [.init(at: .zero, value: 4), .init(at: .seconds(1_200), value: 1), .init(at: .seconds(1_800), value: 0)],
      period: .seconds(2_400))
    #expect(spec.revocation(at: "us-east-1").base == .trace(.counts(try #require(four), .capacity)))
    let any = StepSeries(
      [
        .init(at: .zero, value: 1_000_000), .init(at: .seconds(1_200), value: 0),
        .init(at: .seconds(1_800), value: 1_000_000),
      ],
      period: .seconds(2_400))
    #expect(spec.revocation(at: "us-west-2").base == .trace(.counts(try #require(any), .capacity)))
  }

  @Test("the error for prices that a history lacks lists those that it has")
  func missingPrices() {
    let holdings =
      "type m3.medium; product Linux/UNIX; zones us-east-1b, us-east-1c, us-west-2a; from 2016-04-25T00:00:00Z to "
      + "2016-04-25T02:00:00Z"
    #expect(
      problems("price: {model: recorded, file: history.json, product: Windows}") == [
        "spec.yaml:7:57: spot.price.product: found no price of any type with Windows, expected one that history.json has: "
          + holdings
      ])
    #expect(
      problems("price: {model: recorded, file: history.json, zones: {us-east-1: us-east-1d, us-west-2: us-west-2a}}")
        == [
          "spec.yaml:7:55: spot.price.zones: found no price of any type with Linux/UNIX in us-east-1d, expected one that "
            + "history.json has: \(holdings)"
        ])
    #expect(
      problems("price: {model: recorded, file: none.json}") == [
        "spec.yaml:7:34: spot.price.file: found no price in none.json, expected one or more: a provider answers so for a "
          + "region, type, product or time of which it has none"
      ])
    #expect(
      problems("price: {model: recorded, file: more.json}") == [
        "spec.yaml:7:10: spot.price: found no price for us-west-2, expected one for every site; there is one for "
          + "us-east-1; did you mean us-east-1?; more.json has type m3.medium; product Linux/UNIX; zone us-east-1b; from "
          + "2016-04-25T02:00:00Z to 2016-04-25T03:00:00Z"
      ])
  }

  @Test("traces of counts and of availability are read from files, and from steps")
  func traces() throws {
    let counts = try loadAgain("revocation: {model: trace, replays: share, file: counts.csv, unit: milliseconds}")
    let expected = StepSeries([
      .init(at: .zero, value: 8), .init(at: .milliseconds(600), value: 5), .init(at: .milliseconds(1_200), value: 9),
    ])
    #expect(counts.revocation(at: "us-west-2").base == .trace(.counts(try #require(expected), .share)))
    let zone = try loadAgain(
      "revocation: {model: trace, replays: availability, file: {us-east-1: zone.json, us-west-2: zone.json}, repeats: true}"
    )
    let available = StepSeries(
      [
        .init(at: .zero, value: true), .init(at: .seconds(1_200), value: false),
        .init(at: .seconds(1_800), value: true),
      ],
      period: .seconds(2_400))
    #expect(zone.revocation(at: "us-east-1").base == .trace(.availability(try #require(available))))
    let given = try loadAgain("revocation: {model: trace, replays: capacity, steps: [[0s, 2], [10min, 0]], period: 1h}")
    let capacity = StepSeries(
      [.init(at: .zero, value: 2), .init(at: .seconds(600), value: 0)], period: .seconds(3_600))
    #expect(given.revocation(at: "us-east-1").base == .trace(.counts(try #require(capacity), .capacity)))
  }

  @Test("the spec or the seed sets the start offset into recorded data, the same for all recordings")
  func offsets() throws {
    let trace =
      "revocation: {model: trace, replays: share, steps: [[0s, 8], [100min, 5], [3h, 9]], period: 4h, offset: "
    let prices = "price: {model: recorded, steps: [[0s, 0.01], [100min, 0.02], [241min, 0.03]], offset: "
    func begin(_ offset: String, seed: UInt64) throws -> String {
      var spec = try loadAgain("\(trace)\(offset)}\n\(prices)\(offset)}")
      spec.seed = seed
      guard case .trace(.counts(let series, .share)) = spec.revocation(at: "us-east-1").base,
        case .recorded(let recorded, let start) = spec.spot.price, let price = recorded["us-east-1"]
      else { return "" }
      return "\(series.value(at: .zero)) at \(spec.begin(price, at: start).value(at: .zero).usdPerHour)"
    }
    #expect(try begin("0s", seed: 1) == "8 at 0.01")
    #expect(try begin("2h", seed: 1) == "5 at 0.02")
    // The run lasts a minute, so prices and trace allow the same range of offsets: both begin at the same moment.
    let drawn = try (1...40).map { try begin("drawn", seed: UInt64($0)) }
    #expect(Set(drawn) == ["8 at 0.01", "5 at 0.02", "9 at 0.02"])
    #expect(try begin("drawn", seed: 3) == drawn[2])
    #expect(
      problems("revocation: {model: trace, replays: share, steps: [[0s, 8], [30s, 5]], offset: drawn}") == [
        "spec.yaml:7:82: spot.revocation.offset: found drawn with records of 30s, expected records that repeat, or last as "
          + "long as the run (60s)"
      ])
    #expect(
      problems("revocation: {model: trace, replays: share, steps: [[0s, 8], [30s, 5]], offset: 31s}") == [
        "spec.yaml:7:82: spot.revocation.offset: found 31s, expected at most 30s, which is all that is recorded"
      ])
    #expect(
      problems("revocation: {model: exponential, mean: 1h, offset: 31s}").first?.contains("spot.revocation.offset")
        == true)
  }

  @Test("a budget that does not cover the members is rejected with the amounts")
  func budgets() {
    // Three voters at a tenth of a cent a second.
    func check(_ budget: String) -> [String] {
      do throws(SpecError) {
        _ = try SpecLoader.parse(
          """
          name: budget
          system: bw-raft
          duration: 150s
          sites: [us-east-1, us-west-2]
          group: {voters: {us-east-1: 2, us-west-2: 1}}
          costs: {on_demand: 3.6}
          policy: {name: budget, epoch: 60s}
          workload: [{rate: 100/s}]
          budget: \(budget)
          """)
        return []
      } catch { return error.problems.map(\.description) }
    }
    #expect(check("{per_epoch: 0.18, total: 0.45}") == [])
    #expect(
      check("{per_epoch: 0.179, total: 0.449}") == [
        "spec.yaml:9:21: budget.per_epoch: found 0.179000000, expected at least 0.180000000 USD: that is what the 3 members "
          + "cost in the epoch from 0s to 60s, and they cannot be sent away",
        "spec.yaml:9:35: budget.total: found 0.449000000, expected at least 0.450000000 USD: that is what the 3 members "
          + "cost in 150s, and they cannot be sent away",
      ])
  }

  @Test("shocks wrap any model, under either name")
  func correlated() throws {
    let shocks = "{region: {interval: 100h, share: 0.5}, instance: 50h}"
    for model in [
      "{model: exponential, mean: 1h}", "{model: none}",
      "{model: trace, replays: share, file: counts.csv, unit: seconds}",
      "{model: price-crossing, bid: 0.1}", "{model: preset, name: advisor-5}",
    ] {
      let wrapped = try loadAgain("revocation: {model: correlated, base: \(model), shocks: \(shocks)}")
      #expect(wrapped == (try load("revocation: \(model)\nshocks: \(shocks)")))
      #expect(wrapped.revocation(at: "us-east-1").shocks?.region?.severity == .share(0.5))
    }
  }

  @Test("specs accept every listed revocation model")
  func listed() throws {
    let examples: [String: String] = [
      "none": "", "exponential": "mean: 1h", "weibull": "shape: 0.6, scale: 1h", "lognormal": "median: 1h, sigma: 1",
      "bathtub": "early_share: 0.4, early: 1h, late: 1h, bound: 24h", "price-crossing": "bid: 0.1",
      "advisor": "band: <5%",
      "trace": "replays: capacity, file: counts.csv, unit: seconds",
      "correlated": "base: {model: none}, shocks: {instance: 1h}",
    ]
    for kind in RevocationKind.allCases {
      let spec = try load("revocation: {model: \(kind.name), \(try #require(examples[kind.name]))}")
      let model = spec.revocation(at: "us-east-1")
      #expect(kind == .correlated ? model.shocks != nil : model.base.kind == kind)
    }
  }

  @Test("errors name their line and key")
  func errors() {
    #expect(
      problems("price: {model: recorded}") == [
        "spec.yaml:7:10: spot.price: found neither file nor steps, expected one of them for recorded"
      ])
    #expect(
      problems("price: {model: recorded, file: none.csv}") == [
        "spec.yaml:7:34: spot.price.file: found none.csv, expected a readable file: no such file"
      ])
    #expect(
      problems("price:\n  model: recorded\n  file:\n    us-east-1: counts.csv\n    us-west-2: west.csv") == [
        "spec.yaml:10:18: spot.price.file.us-east-1: counts.csv: found no header, expected at_s or timestamp, and "
          + "usd_per_hour, or --time-column and --value-column"
      ])
    #expect(
      problems("price: {model: recorded, file: history.json}") == [
        "spec.yaml:7:10: spot.price.zones: found several prices of any type with Linux/UNIX in us-east-1, expected one "
          + "that history.json has: type m3.medium; product Linux/UNIX; zones us-east-1b, us-east-1c; from "
          + "2016-04-25T00:00:00Z to 2016-04-25T02:00:00Z"
      ])
    #expect(
      problems("price: {model: recorded, file: history.json, instance: m3.medum}") == [
        "spec.yaml:7:58: spot.price.instance: found no price of m3.medum with Linux/UNIX, expected one that history.json "
          + "has: type m3.medium; product Linux/UNIX; zones us-east-1b, us-east-1c, us-west-2a; from 2016-04-25T00:00:00Z "
          + "to 2016-04-25T02:00:00Z"
      ])
    #expect(
      problems("price: {model: recorded, file: {us-west-1: west.csv, us-east-1: east.csv}}") == [
        "spec.yaml:7:10: spot.price: found no price for us-west-2, expected one for every site; there is one for "
          + "us-west-1, us-east-1; did you mean us-west-1?"
      ])
    #expect(
      problems("revocation: {model: trace, file: counts.csv}") == [
        "spec.yaml:7:15: spot.revocation.replays: found nothing, expected the replays of trace"
      ])
    #expect(
      problems("revocation: {model: trace, replays: availability, steps: [[0s, 2]]}") == [
        "spec.yaml:7:60: spot.revocation.steps: found 2, expected 1 (instances can be had) or 0"
      ])
    #expect(
      problems("revocation: {model: trace, replays: share, steps: [[2s, 2], [1s, 3]]}") == [
        "spec.yaml:7:63: spot.revocation.steps[1]: found 1s, expected a time after 2s"
      ])
    #expect(
      problems("revocation: {model: trace, replays: share, steps: [[2s, 2]], period: 1s}") == [
        "spec.yaml:7:15: spot.revocation.period: found a period that is over before the last step, expected a longer one"
      ])
    #expect(
      problems("revocation: {model: correlated, base: {model: correlated}, shocks: {instance: 1h}}") == [
        "spec.yaml:7:49: spot.revocation.base.model: found correlated within correlated, expected the model that shocks "
          + "come on top of"
      ])
    #expect(
      problems("revocation: {model: correlated, base: {model: none}, shocks: {instance: 1h}}\nshocks: {instance: 1h}")
        == ["spec.yaml:8:11: spot.shocks: found shocks here and in spot.revocation, expected them in one place"])
  }
}
