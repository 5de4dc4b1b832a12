/// The reports, figures and explanations that eraft derives from a run or a sweep and stores in its directory.
package enum DerivedOutputs {
  /// The subdirectory of a run that has one directory per explanation.
  package static let explanations = "explain"

  /// In a directory of figures: the files that the analysis wrote there, one name per line.
  private static let listing = ".eraft-plot"
  /// The figures that earlier releases drew without listing them.
  private static let unlistedFigures = [
    "overview", "latency", "latency-cdf", "latency-by-site", "throughput", "availability", "elections", "traffic",
    "commits", "links", "sequence", "sequence-election", "sequence-secretary",
  ]
  private static let images = [".png", ".svg", ".pdf"]

  /// Their paths, relative to the directory. They leave it with the data that they describe.
  package static func names(in directory: String) throws(TraceError) -> [String] {
    var names = try POSIX.names(in: directory).filter {
      $0.contains("-against-") && images.contains(where: $0.hasSuffix)
    }
    names += ["report.html", "losses.csv"]
    for figures in ["figures", "figures/comparison"] {
      let drawn = try listed(in: "\(directory)/\(figures)") + unlistedFigures.flatMap(imageNames) + [listing]
      names += drawn.map { "\(figures)/\($0)" }
    }
    for subject in try POSIX.names(in: "\(directory)/\(explanations)") {
      names += (["explanation.json", "trace.json"] + imageNames("sequence")).map { "\(explanations)/\(subject)/\($0)" }
    }
    return names.filter { POSIX.isFile("\(directory)/\($0)") }
  }

  private static func imageNames(_ stem: String) -> [String] { images.map { stem + $0 } }

  private static func listed(in directory: String) throws(TraceError) -> [String] {
    guard POSIX.isFile("\(directory)/\(listing)") else { return [] }
    var input = try InputBytes(path: "\(directory)/\(listing)", limit: 1 << 20)
    while try input.fill() {}
    let lines = input.bytes[input.range].split(separator: UInt8(ascii: "\n"))
    return lines.map { String(decoding: $0, as: UTF8.self) }.filter { !$0.contains("/") }
  }
}
