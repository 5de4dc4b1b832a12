import Raft
import RaftNetworkModel

/// The keys of `links.routes`.
enum RouteKeys {
  static let codec = Codec<RouteClasses?>(
    type: "`none`, `cloud`, or a list of mappings",
    children: { list.children() },
    read: { node, key, reading in
      switch node.text {
      case "none": return .some(nil)
      case "cloud": return RouteClasses.cloud
      case .some:
        reading.refuse(
          key, at: node.place, ProblemPhrases.notOneOf(["none", "cloud", "a list of routes"], found: node))
        return nil
      case nil:
        guard let classes = list.read(node, key, reading) else { return nil }
        guard classes.count <= RouteClasses.most else {
          reading.refuse(
            key, at: node.place, "found \(classes.count) routes, expected at most \(RouteClasses.most)")
          return nil
        }
        return RouteClasses(classes)
      }
    },
    write: { routes in
      guard let routes else { return .text("none") }
      return routes == .cloud ? .text("cloud") : list.write(routes.classes)
    })

  static let defaults = RouteClass(hold: .seconds(60))

  private static let list = Codec<RouteClass>.section(
    { section }, initial: { defaults }
  ).list("a list", of: "routes")

  private static var section: Section<RouteClass> {
    Section(fields: [
      Field("factor", factor, \.factor, "A multiplier for the link's delay."),
      Field("extra", .duration, \.extra, "A delay added after `factor` is applied."),
      Field(
        "jitter", JitterKeys.codec.optional(), \.jitter, fallback: "the link's", "The jitter while the route is in use."
      ),
      Field("hold", hold, \.hold, "The mean time for which the route stays in use (exponentially distributed)."),
      Field(
        "weight", .positiveNumber, \.weight, "The relative probability that this route is chosen at a route change."),
    ])
  }

  private static let hold = Codec<TimeSpan>.positiveDuration.limited("a duration of", "at least 100ms, at most 365d") {
    $0 >= RouteClasses.shortestHold && $0 <= .seconds(31_536_000)
  }

  private static let factor = Codec<Double>.scalar(
    "number", expected: PlainNumberText.expected, parse: PlainNumberText.parse, format: PlainNumberText.format
  ).limited("a factor", "from 0 to 100") { (0...100).contains($0) }
}
