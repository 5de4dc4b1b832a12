import Testing

@Suite("Importing the exports of monitoring systems")
struct ImportMetricsTests {
  /// A Prometheus response with a sample every 10 s, and a pod per series.
  private func matrix(_ series: [String], name: String? = nil, from start: Int = 0) -> String {
    let results = series.enumerated().map { pod, values in
      let samples = values.split(separator: " ").enumerated().map {
        "[\(1_772_359_200 + start + 10 * $0).781, \"\($1)\"]"
      }
      let metric = name.map { "\"__name__\": \"\($0)\", " } ?? ""
      return #"{"metric": {\#(metric)"pod": "\#(pod)"}, "values": [\#(samples.joined(separator: ","))]}"#
    }
    return #"{"status": "success", "data": {"resultType": "matrix", "result": [\#(results.joined(separator: ","))]}}"#
  }

  @Test func prometheusRates() throws {
    let pods = [matrix(["1 2 3 4", "10 20"])]
    try ImportedFiles(pods).fails(with: "--where pod=VALUE (0, 1)")
    try ImportedFiles(pods, "--sum").fails(with: "--values rate")
    try ImportedFiles(pods, "--sum --values rate").gives("0,11 10,22 20,3 30,4")
    try ImportedFiles(pods, "--where pod=1 --values rate").gives("0,10 10,20")
    try ImportedFiles([pods[0].replacing("pod", with: "le")], "--sum --values rate").fails(with: "le=+Inf")
    try ImportedFiles([matrix(["NaN 1 2"])], "--values rate").gives("0,1 10,2", warning: "without a number")
    try ImportedFiles([matrix(["1 1 NaN 2 2"])], "--values rate").gives("0,1 20,0 30,2", warning: "--gaps")
    try ImportedFiles([matrix(["2 3"], from: 10), matrix(["1 2"])], "--values rate").gives(
      "0,1 10,2 20,3", warning: "overlapping")
    try ImportedFiles([pods[0].replacing("matrix", with: "vector")]).fails(with: "query_range")
    try ImportedFiles([#"{"status": "error", "errorType": "timeout", "error": "too slow"}"#]).fails(with: "too slow")
  }

  @Test func countersAreDifferencedBeforeTheyAreSummed() throws {
    let pods = matrix(["9000 9100 50 250", "5000 5010 5020 5030"], name: "http_requests_total")
    try ImportedFiles([pods], "--sum").gives("0,11 10,6 20,21", warning: "restart")
    try ImportedFiles([matrix(["14000 14110 5070 5280"])], "--values counter").fails(with: "not restarts")
    try ImportedFiles([matrix(["5 4 6 3 7"])], "--values counter").fails(with: "not restarts")
  }

  @Test func countersThatGiveFalsePeaksGetAWarning() throws {
    let stairs = [matrix(["0 0 200 200 400 400 600 600 800"])]
    try ImportedFiles(stairs, "--values counter --step 20s").gives("0,10", warning: "only about every 20s")
    try ImportedFiles([matrix(["1000 1200 700 900"])], "--values counter").gives(
      "0,20 10,70 20,20", warning: "sum of counters")
  }

  @Test func aTotalIsRecognizedByItsValues() throws {
    func table(last: Int) -> [String] { ["time_s,eu,us,All regions\n0,10,20,30\n10,30,20,\(last)"] }
    try ImportedFiles(table(last: 50), "--sum --values rate").gives("0,30 10,50", warning: "All regions is the sum")
    try ImportedFiles(table(last: 51), "--sum --values rate").gives("0,60 10,101")
  }

  @Test func summingDifferentMetricsGetsAWarning() throws {
    let files = [matrix(["0 10"], name: "requests_total"), matrix(["0 500"], name: "bytes_total")]
    try ImportedFiles(files, "--sum").gives("0,51", warning: "the metrics")
  }

  @Test func localTimesAcrossTheEndOfDSTGetAWarning() throws {
    let times = ["02:00:00", "02:59:59", "02:00:00", "02:59:59"].map { "2026-10-25 \($0),/a" }
    let log = (["timestamp,path"] + times).joined(separator: "\n")
    #expect(try ImportedFiles([log], "--values events").messages.contains("go back by an hour"))
  }

  @Test func grafana() throws {
    let wide = [
      "\"Time\",\"200\",\"500\"\n2026-03-01 10:00:00,1.2K req/s,undefined\n2026-03-01 10:00:30,900 req/s,2 req/s"
    ]
    try ImportedFiles(wide).fails(with: "(2: 200, 3: 500)")
    try ImportedFiles(wide, "--sum").gives("0,1200 30,902", warning: "without a number for 500")
    try ImportedFiles(wide, "--value-column 200").gives("0,1200 30,900", warning: "not used: 500")
    try ImportedFiles(wide, "--sum --values count").fails(with: "--values rate")
    try ImportedFiles(["sep=;\nSeries;Time;Value\na;1772359200000;1.5\na;1772359230000;2"], "--values rate").gives(
      "0,1.5 30,2")
  }

  @Test func cloudWatchStatistics() throws {
    let points = [(2, 60), (0, 600), (5, 120), (1, 600)].map {
      #"{"Timestamp": "2026-03-01T10:0\#($0):00+00:00", "Sum": \#($1).0, "Average": 1.0, "Unit": "Count"}"#
    }
    let response = #"{"Label": "RequestCount", "Datapoints": [\#(points.joined(separator: ","))]}"#
    try ImportedFiles([response]).gives("0,10 120,1 180,0 300,2", warning: "2 of 6 periods")
    try ImportedFiles([response], "--value-column Average").fails(with: "--values")
    try ImportedFiles([response.replacing("\"Count\"", with: "\"Seconds\"")]).fails(with: "--value-column")
  }

  @Test func cloudWatchMetricData() throws {
    let response = """
      {"MetricDataResults": [{"Id": "m1", "Label": "RequestCount", "StatusCode": "PartialData",
        "Timestamps": ["2026-03-01T10:05:00Z", "2026-03-01T10:00:00Z"], "Values": [600.0, 300.0]}], "Other": TRUE}
      """
    try ImportedFiles([response]).fails(with: "--values")
    try ImportedFiles([response], "--values count").gives("0,1 300,2", warning: "PartialData")
  }

  @Test func cloudWatchConsole() throws {
    let export = """
      Id,m1,m2
      StatusCode,Complete,Complete
      Messages,,
      Full label,AWS/Lambda Invocations Sum 60,AWS/Lambda Duration Average 60
      Label,Invocations,Duration
      2026/03/01 10:00:00,600,3.5
      2026/03/01 10:05:00,60,4
      """
    try ImportedFiles([export]).fails(with: "--value-column")
    try ImportedFiles([export], "--value-column Invocations").gives("0,10 60,0 300,1", warning: "4 of 6 periods")
    try ImportedFiles([export], "--sum").fails(with: "--values")
    let twins = export.replacing("Duration Average", with: "b Sum").replacing("10:05", with: "10:01")
      .replacing("Invocations,Duration", with: "RequestCount,RequestCount").replacing("3.5", with: "60")
      .replacing(",4", with: ",120")
    try ImportedFiles([twins], "--sum").gives("0,11 60,3")
  }
}
