import RaftBase

/// Reads the request traces of alibaba/clusterdata (microservices, 2021 and 2022) and alibaba/block-traces.
///
/// They are unsorted CSV without quotes. Columns are found by name, because the files order them differently from their
/// documentation.
struct AlibabaTable {
  enum Layout: String {
    /// A row per call. The calls of one user request share a `traceid`.
    case callGraph = "Alibaba's call graphs"
    /// A row per container, minute and metric.
    case rates2021 = "Alibaba's call rates of 2021"
    /// A row per container and minute, with a column per metric.
    case rates2022 = "Alibaba's call rates of 2022"
    /// A row per read or write, without a header.
    case blocks = "Alibaba's block trace"

    init?(firstLine: ArraySlice<UInt8>) {
      guard !firstLine.dropLast().contains(0x0D) else { return nil }
      let fields = AlibabaTable.names(in: firstLine)
      let names = Set(fields)
      if names.isSuperset(of: ["timestamp", "traceid", "rpctype", "um", "dm"]) {
        self = .callGraph
      } else if names.isSuperset(of: ["timestamp", "msname", "msinstanceid", "metric", "value"]) {
        self = .rates2021
      } else if names.isSuperset(of: ["timestamp", "msname", "msinstanceid", "providerrpc_mcr"]) {
        self = .rates2022
      } else if fields.count == 5, ["r", "w"].contains(fields[1]), fields[4].count == 16, Int(fields[4]) != nil {
        self = .blocks
      } else {
        return nil
      }
    }

    var hasRates: Bool { self == .rates2021 || self == .rates2022 }
  }

  private static let blockColumns = ["device_id", "opcode", "offset", "length", "timestamp"]
  /// Bounds the memory for recognizing repeated rows, to about 500 MB.
  private static let mostKeys = 20_000_000

  let layout: Layout
  private let metric: String
  private let options: LoadOptions
  /// The microservice of the rates so far.
  private var service: [UInt8]?

  init(_ layout: Layout, metric: String?, _ options: LoadOptions) throws {
    (self.layout, self.metric, self.options) = (layout, metric ?? "providerRPC_MCR", options)
    guard !layout.hasRates || self.metric.lowercased().hasSuffix("_mcr") else {
      throw ImportProblem(text: "--value-column: found \(self.metric), expected a call rate such as providerRPC_MCR")
    }
  }

  /// What the result means.
  var note: TableNote? {
    let (found, sum) = (layout.rawValue, "the sum of \(metric) over containers")
    return switch layout {
    case .callGraph:
      TableNote(
        found: found, readAs: "one request per traceid", advice: "they are a sample, so set the workload's scale")
    case .rates2021: TableNote(found: found, readAs: sum, advice: "--value-column selects another metric")
    case .rates2022:
      TableNote(found: found, readAs: sum, advice: "they are normalized to 0 ... 1, so set the workload's scale")
    case .blocks: nil
    }
  }

  mutating func read(_ stream: SourceStream, into totals: inout SecondTotals, noting: (TableNote) -> Void) throws {
    let header = stream.head.prefix { $0 != 0x0A && $0 != 0x0D }
    let names = layout == .blocks ? Self.blockColumns : Self.names(in: header)
    func place(_ name: String) throws -> Int {
      if let place = names.firstIndex(of: name.lowercased()) { return place }
      throw ImportProblem(
        text: "--value-column: found \(name), expected one of "
          + ImportProblem.list(names.filter { $0.hasSuffix("_mcr") }, atMost: 12))
    }
    let filters = try options.filters(among: names).map {
      (place: $0.place, values: $0.values.map { ArraySlice($0.utf8) })
    }
    let time = try place("timestamp")
    let trace = layout == .callGraph ? try place("traceid") : nil
    let rates =
      layout.hasRates
      ? try (
        service: place("msname"), container: place("msinstanceid"),
        value: place(layout == .rates2021 ? "value" : metric)
      ) : nil
    let (metricPlace, metricName) = (names.firstIndex(of: "metric"), Array(metric.utf8))
    let ticksPerSecond = layout == .blocks ? 1e6 : 1e3
    // By hash, the first second of each user request, or of each container's minute.
    var seen: [UInt64: Int] = [:]
    var (repeated, hasBlanks) = (0, false)
    var fields: [Range<Int>] = []
    try stream.parseLines(expected: "the fields " + names.joined(separator: ","), noting: noting) { line in
      Self.split(line, into: &fields)
      if fields.allSatisfy(\.isEmpty) { return true }
      guard fields.count == names.count else { return false }
      guard filters.allSatisfy({ $0.values.contains(line[fields[$0.place]]) }) else { return true }
      if let metricPlace, !line[fields[metricPlace]].elementsEqual(metricName, by: { $0 | 0x20 == $1 | 0x20 }) {
        return true
      }
      guard let ticks = Self.number(line[fields[time]]), ticks / ticksPerSecond < 9e9 else { return line == header }
      let second = Int(ticks / ticksPerSecond)
      if let trace {
        let key = Self.hash(line[fields[trace]])
        if second < seen[key] ?? .max { seen[key] = second }
      } else if let rates {
        guard let rate = fields[rates.value].isEmpty ? 0 : Self.number(line[fields[rates.value]]) else { return false }
        if fields[rates.value].isEmpty { hasBlanks = true }
        try requireOneService(line[fields[rates.service]])
        let key = Self.hash(
          [rates.service, rates.container, time].lazy.map { line[fields[$0]] }.joined(separator: [0]))
        if seen.updateValue(second, forKey: key) == nil { try totals.add(rate, at: second) } else { repeated += 1 }
      } else {
        try totals.add(1, at: second)
      }
      guard seen.count <= Self.mostKeys else {
        throw UserFileError(
          found: "over \(Self.mostKeys) requests or rates", expected: "the separate files as published, or --where")
      }
      return true
    }
    if trace != nil { for second in seen.values { try totals.add(1, at: second) } }
    if hasBlanks { noting(TableNote(found: "empty rates", readAs: "no calls", advice: "the sum may be too low")) }
    if repeated > 0 {
      noting(
        TableNote(
          found: "\(repeated) of the rows repeating a container and time", readAs: "duplicates",
          advice: "the first counts"))
    }
  }

  private mutating func requireOneService(_ name: ArraySlice<UInt8>) throws(UserFileError) {
    if service == nil { service = Array(name) }
    guard !options.sums, service?.elementsEqual(name) == false else { return }
    throw UserFileError(
      found: "several microservices",
      expected: "--sum to add them up, or one such as --where msname="
        + UserFileError.excerpt(String(decoding: name, as: UTF8.self)))
  }

  /// The lowercase fields of a header. What the documentation calls `metrics` is `metric` in the files.
  private static func names(in line: ArraySlice<UInt8>) -> [String] {
    String(decoding: line.filter { (0x21..<0x7F).contains($0) }, as: UTF8.self).lowercased()
      .split(separator: ",", omittingEmptySubsequences: false).map { $0 == "metrics" ? "metric" : String($0) }
  }

  private static func split(_ line: ArraySlice<UInt8>, into fields: inout [Range<Int>]) {
    func trimmed(_ range: Range<Int>) -> Range<Int> {
      var (start, end) = (range.lowerBound, range.upperBound)
      while start < end, line[start] <= 0x20 { start += 1 }
      while start < end, line[end - 1] <= 0x20 { end -= 1 }
      return start..<end
    }
    fields.removeAll(keepingCapacity: true)
    var start = line.startIndex
    for index in line.indices where line[index] == UInt8(ascii: ",") {
      fields.append(trimmed(start..<index))
      start = index + 1
    }
    fields.append(trimmed(start..<line.endIndex))
  }

  private static func number(_ field: ArraySlice<UInt8>) -> Double? {
    Double(String(decoding: field, as: UTF8.self)).flatMap { (0...1e19).contains($0) ? $0 : nil }
  }

  /// FNV-1a, which unlike `Hasher` is the same in every run.
  private static func hash(_ bytes: some Sequence<UInt8>) -> UInt64 {
    bytes.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
  }
}
