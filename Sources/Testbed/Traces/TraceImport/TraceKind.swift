import RaftBase
import RaftNetworkModel

/// The kinds of trace that `eraft import` writes, each for one spec key.
package enum TraceKind: String, CaseIterable, Sendable {
  case prices, revocations, load, latencies
  case roundTrips = "round-trips"

  /// The spec setting that refers to a file of this kind.
  package func use(of path: String) -> String {
    switch self {
    case .prices: "spot: {price: {model: recorded, file: \(path)}}"
    case .revocations: "spot: {revocation: {model: trace, replays: availability, file: \(path)}}"
    case .load: "workload: [{trace: \(path)}]"
    case .latencies: "links: {matrix: \(path)}"
    case .roundTrips: "links: {overrides: [{from: SITE, to: SITE, round_trips: \(path)}]}"
    }
  }

  /// Column names and keys that are unique to this kind, lowercased and without punctuation.
  private var signs: Set<String> {
    switch self {
    case .prices:
      [
        "usdperhour", "usdperh", "spotprice", "spotpriceusd", "spotpricehistory", "describespotpricehistory",
        "retailprice", "pricinginfo",
      ]
    case .revocations: ["gapseconds", "count", "instances", "nodes"]
    case .load:
      [
        "ratepers", "ratepersecond", "requests", "requestcount", "requestspers", "requestspersecond", "opspers", "rps",
        "qps",
      ]
    case .latencies:
      ["rttms", "roundtripms", "roundtriptimems", "pingms", "onewayms", "onewaydelayms", "onewaylatencyms"]
    case .roundTrips: []
    }
  }

  /// Names that suggest this kind where no file's signs are found.
  private var hints: Set<String> {
    switch self {
    case .prices: ["price", "priceusd", "priceperhour", "hourlyprice", "priceusdperhour"]
    case .revocations, .roundTrips: []
    case .load: ["rate", "requestrate", "reqpers", "throughput"]
    case .latencies: ["latencyms", "delayms", "avgrttms", "rttavgms", "rtt", "roundtrip", "ping", "latency", "delay"]
    }
  }

  /// The possible kinds of a file, judging by its column names or keys; empty if it has none.
  static func recognized(in text: String) -> [TraceKind] {
    let isJSON = text.first { !$0.isWhitespace }.map { "{[".contains($0) } ?? false
    let lines = text.prefix(1 << 20).split(separator: "\n").lazy.filter { !$0.hasPrefix("#") }
    // JSON keys can be anywhere, even all on one line; column names are at the top.
    let head = isJSON ? String(text.prefix(20_000) + text.suffix(1_000)) : lines.prefix(12).joined(separator: "\n")
    let names = Set(head.split { isJSON ? $0 == "\"" : ",;|\t\n:".contains($0) }.map(folded))
    let kinds = allCases.filter { !$0.signs.isDisjoint(with: names) }
    if kinds.isEmpty, !isJSON {
      let words = names.union(head.split(whereSeparator: \.isWhitespace).map(folded))
      return allCases.filter { !$0.hints.union($0.signs).isDisjoint(with: words) }
    }
    // Price lists count their items.
    return isJSON && kinds.contains(.prices) ? [.prices] : kinds
  }

  /// Detects the kind of the sources; throws unless it is unambiguous and the same for all.
  static func detect(in sources: [TraceImport.Source]) throws -> TraceKind {
    let all = allCases.map(\.rawValue).joined(separator: ", ")
    var found: TraceKind?
    for source in sources {
      let text: UserText
      do throws(UserFileError) {
        text = try UserText(source.bytes)
      } catch {
        throw ImportProblem(text: "\(source.path): \(error)")
      }
      var kinds = isLoadExport(text) ? [.load] : SquareTable(text) != nil ? [.latencies] : recognized(in: text.string)
      if kinds.allSatisfy({ $0 == .latencies }), RoundTripFile.recognizes(text),
        (try? LatencyTable(name: "", csv: source.bytes)) == nil
      {
        kinds = [.roundTrips]
      }
      guard kinds.count == 1 else {
        let names = kinds.map(\.rawValue).joined(separator: " or ")
        throw ImportProblem(
          text: "\(source.path): found \(kinds.isEmpty ? "nothing that says what it holds" : "what may be \(names)"), "
            + "expected --kind with one of \(all)")
      }
      guard found ?? kinds[0] == kinds[0] else {
        throw ImportProblem(
          text: "\(source.path): found \(kinds[0].rawValue), expected \(found!.rawValue) as before it")
      }
      found = kinds[0]
    }
    return found!
  }

  private static func isLoadExport(_ text: UserText) -> Bool {
    if text.isJSON { return MetricJSON.recognizes(String(decoding: text.utf8.prefix(20_000), as: UTF8.self)) }
    return CloudWatchHeader(text) != nil || MetricTable.isWorldCup(text)
  }

  private static func folded(_ name: Substring) -> String {
    name.lowercased().replacing("/", with: "per").filter { $0.isLetter || $0.isNumber }
  }
}
