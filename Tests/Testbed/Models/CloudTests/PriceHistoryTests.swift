import Raft
import RaftBase
import RaftCloud
import Testing

@Suite struct PriceHistoryTests {
  /// As the provider's tool prints it: newest first, several pools, fields in any order.
  private static let json = #"""
    {
      "NextToken": "a\u00e9\ud83d\ude00\n", "Other": [{"x": [1, -2.5e3, true, false, null]}, {}, []],
      "SpotPriceHistory": [
        {"Timestamp": "2016-04-25T14:00:00.000Z", "ProductDescription": "Linux/UNIX", "InstanceType": "m3.medium",
         "SpotPrice": "0.012000", "AvailabilityZone": "us-east-1b"},
        {"AvailabilityZone": "us-east-1a", "Timestamp": "2016-04-25T13:30:00.000Z", "SpotPrice": "0.080000",
         "ProductDescription": "Linux/UNIX", "InstanceType": "m3.medium"},
        {"Timestamp": "2016-04-25T13:00:00.000Z", "ProductDescription": "Windows", "InstanceType": "m3.medium",
         "SpotPrice": "0.070000", "AvailabilityZone": "us-east-1b"},
        {"Timestamp": "2016-04-25T12:06:56.000Z", "ProductDescription": "Linux/UNIX", "InstanceType": "m3.medium",
         "SpotPrice": "0.009400", "AvailabilityZone": "us-east-1b", "AvailabilityZoneId": "use1-az1"}
      ]
    }
    """#

  @Test("A price history gives each pool its own series, oldest first")
  func readsAHistory() throws {
    let history = try SpotPriceHistory(json: UserText(Self.json.utf8))
    #expect(history.records.count == 4)
    #expect(history.zones(of: "m3.medium") == ["us-east-1a", "us-east-1b"])
    func pool(_ zone: String, _ product: String = "Linux/UNIX") -> PricePool {
      PricePool(type: "m3.medium", zone: zone, product: product)
    }
    let series = history.series(of: pool("us-east-1b"))
    #expect(series == steps([(0, .microUSD(9_400)), (6_784, .microUSD(12_000))]))
    #expect(history.series(of: pool("us-east-1c")) == nil)
    #expect(history.series(of: pool("us-east-1b", "Windows")) == .constant(.microUSD(70_000)))
    let origin = try #require(CalendarTime("2016-04-25T13:00:00Z"))
    #expect(
      history.series(of: pool("us-east-1b"), from: origin)
        == steps([(0, .microUSD(9_400)), (3_600, .microUSD(12_000))]))
  }

  @Test("The first price also applies before its record, and the first of simultaneous records wins")
  func edges() throws {
    func record(_ time: String, _ price: String) -> String {
      let pool = #""ProductDescription":"L","InstanceType":"t","AvailabilityZone":"z""#
      return #"{"Timestamp":"\#(time)","SpotPrice":"\#(price)",\#(pool)}"#
    }
    let (late, early) = ("2016-04-25T14:00:00Z", "2016-04-25T13:00:00Z")
    let list = [record(late, "0.3"), record(late, "0.2"), record(early, "0.1")].joined(separator: ",")
    let history = try SpotPriceHistory(json: UserText("{\"SpotPriceHistory\":[\(list)]}".utf8))
    #expect(
      history.series(of: PricePool(type: "t", zone: "z", product: "L"), from: CalendarTime("2016-04-25T12:00:00Z"))
        == steps([(0, .microUSD(100_000)), (7_200, .microUSD(300_000))]))
  }

  @Test("Errors in a history give the location and the found and expected values")
  func errors() {
    let cases: [(String, String)] = [
      ("", "line 1, character 1: found the end, expected an object"),
      (
        "{}",
        "line 1, character 3: found an object without SpotPriceHistory, expected that key with a list of prices"
      ),
      (#"{"SpotPriceHistory": []} x"#, "line 1, character 26: found 'x', expected the end"),
      (#"{"SpotPriceHistory": {}}"#, "line 1, character 22, SpotPriceHistory: found '{}}', expected an array"),
      (
        #"{"SpotPriceHistory": [{"SpotPrice": "a lot"}]}"#,
        "line 1, character 44, SpotPrice: found 'a lot', expected USD per hour in 1e-9 ... 1000, or 0"
      ),
      (
        "{\"SpotPriceHistory\": [\n{\"Timestamp\": \"yesterday\"}]}",
        "line 2, character 26, Timestamp: found 'yesterday', expected a time such as 2016-04-25T12:06:56.000Z"
      ),
      (
        #"{"SpotPriceHistory": [{"SpotPrice": 0.1, "InstanceType": "t"}]}"#,
        "line 1, character 62, SpotPriceHistory: found a record without Timestamp and AvailabilityZone, expected a price "
          + "with time, instance type and zone"
      ),
    ]
    for (text, message) in cases {
      let error = #expect(throws: UserFileError.self) { try SpotPriceHistory(json: UserText(text.utf8)) }
      #expect(error?.description == message)
    }
  }

  @Test("A truncated or mutated history parses or gives an error, and never crashes")
  func hostileBytes() {
    let bytes = Array(Self.json.utf8)
    var random = RandomSource(seed: 1)
    var read = 0
    for _ in 0..<2_000 {
      var broken = Array(bytes.prefix(Int(random.next(below: UInt64(bytes.count + 1)))))
      if random.nextBool(probability: 0.7) { broken = bytes }
      for _ in 0..<random.next(below: 3) where !broken.isEmpty {
        broken[Int(random.next(below: UInt64(broken.count)))] = UInt8(random.next(below: 256))
      }
      if (try? SpotPriceHistory(json: UserText(broken))) != nil { read += 1 }
    }
    #expect(read > 100 && read < 1_900)
  }
}
