import Raft
import RaftBase
import RaftNetworkModel
import Testing

@testable import RaftNetns

@Suite("Control commands are unambiguous lines of text")
struct SwitchCommandTests {
  static let jitters: [Jitter] = [
    .none, .normal(deviation: .microseconds(350)), .lognormal(median: .nanoseconds(12_345), sigma: 0.1 + 0.2),
    .gamma(shape: 2.5, scale: .milliseconds(1)), .pareto(shape: 1e-2, scale: .seconds(1)),
  ]

  static let trace = RoundTripTrace([
    .init(at: .zero, roundTrip: .microseconds(70_123)), .init(at: .milliseconds(200), roundTrip: .milliseconds(90)),
  ])

  static func model(_ edit: (inout LinkModel) -> Void) -> LinkModel {
    var model = LinkModel(delay: .nanoseconds(35_123_457))
    edit(&model)
    return model
  }

  static let orders: [SwitchCommand] =
    [
      .host(SwitchHost(number: 300, endpoint: EndpointID(7), site: SiteID(2), name: "clients@us-east-1")),
      .host(SwitchHost(number: 1, endpoint: EndpointID(.max), site: SiteID(.max), name: "5 % \"Zürich\",\r\n\t\u{0}")),
      .host(SwitchHost(number: .max, endpoint: EndpointID(0), site: SiteID(0), name: "")),
      .cut(from: EndpointID(1), to: EndpointID(2)), .join(from: EndpointID(2), to: EndpointID(1)),
      .origin(1_760_000_000_123_456_789), .seed(.max), .go, .count,
      .link(from: SiteID(1), to: SiteID(0), model { $0.jitterHold = nil }),
      .link(from: SiteID(1), to: SiteID(0), model { ($0.jitterHold, $0.trace) = (.milliseconds(250), trace) }),
      .link(from: SiteID(1), to: SiteID(0), LinkModel(delay: .zero)),
      .link(
        from: SiteID(1), to: SiteID(0),
        model {
          $0.loss = 1e-5
          $0.duplication = 0.1 + 0.2
          $0.bandwidth = Bandwidth(bitsPerSecond: 100_000_000)
          $0.queueLimit = 0
          $0.ordering = .unordered
          $0.routes = .cloud
        }),
      .link(
        from: SiteID(1), to: SiteID(0),
        model {
          $0.routes = RouteClasses(
            jitters.map { RouteClass(factor: 1 / 3, extra: .microseconds(1), jitter: $0, hold: .seconds(1)) })
        }),
    ] + jitters.map { jitter in .link(from: SiteID(0), to: SiteID(1), model { $0.jitter = jitter }) }

  @Test(arguments: orders)
  func commandsRoundTrip(order: SwitchCommand) {
    #expect(SwitchCommand(line: order.line) == order)
    #expect(order.line.utf8.allSatisfy { (0x20...0x7E).contains($0) }, "a line is visible ASCII")
  }

  @Test func defaultValuesMayBeOmitted() {
    var expected = LinkModel(delay: .milliseconds(35))
    #expect(SwitchCommand(line: "link 0 1 delay=35ms") == .link(from: SiteID(0), to: SiteID(1), expected))
    expected.bandwidth = Bandwidth(bitsPerSecond: 1_000_000)
    #expect(
      SwitchCommand(line: "link 0 1  bandwidth=1000000 delay=35000us")
        == .link(from: SiteID(0), to: SiteID(1), expected))
  }

  @Test func aRecordedLinkNeedsNoDefaults() {
    #expect(
      SwitchCommand.link(from: SiteID(0), to: SiteID(1), LinkModel(delay: .microseconds(1_500))).line
        == "link 0 1 delay=1500us jitter=none loss=0.0 duplication=0.0 bandwidth=unlimited queue=auto "
        + "order=ordered routes=none")
  }

  @Test(arguments: [
    "", " ", "Go", "go now", "count 1", "host 1 0 0", "host 0 0 0 a", "host 1 0 0 a b", "host -1 0 0 a",
    "host 1 4294967296 0 a", "host 1 0 65536 a", "host 1 0 0 %2", "host 1 0 0 %zz", "host 1 0 0 %ff", "host 1 0 0 %%",
    "host +1 0 0 a", "cut 1", "cut 1 2 3", "cut 1 -2", "cut 1 \u{0662}", "join a b", "origin", "origin 1.5",
    "origin 9223372036854775808", "link 0", "link 0 1 delay", "link 0 1 delay=", "link 0 1 delay=5",
    "link 0 1 delay=-5ms", "link 0 1 delay=61s", "link 0 1 delay=99999999999999999s", "link 0 1 delay=1.5ms",
    "link 0 1 delay=1ms delay=1ms", "link 0 1 speed=1", "link 0 1 loss=1.01", "link 0 1 loss=nan",
    "link 0 1 loss=0x1p-3", "link 0 1 loss=1e999", "link 0 1 bandwidth=1", "link 0 1 bandwidth=x", "link 0 1 queue=-1",
    "link 0 1 order=sorted",
    "link 0 1 jitter=normal", "link 0 1 jitter=normal:1ms:1", "link 0 1 jitter=gamma:1ms:1",
    "link 0 1 jitter=gamma:0:1ms",
    "link 0 1 jitter=lognormal:1ms:11", "link 0 1 routes=", "link 0 1 routes=1:0s:1s:1",
    "link 0 1 routes=1:0s:1ms:1:link",
    "link 0 1 routes=1:0s:1s:1:link;", "link 0 1 routes=1:0s:1s:0:link", "link 0 1 =", "go\ngo", "go\r",
  ])
  func whatIsNoOrderIsNotTaken(line: String) { #expect(SwitchCommand(line: line) == nil) }
}
