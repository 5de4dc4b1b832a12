import RaftBase
import RaftNetworkModel

/// A machine that is connected to the switch and occupies a host's network namespace.
package struct SwitchHost: Hashable, Sendable {
  /// The host's number, which gives its address: 1 or above.
  package var number: Int
  /// The machine's ID in the rest of the testbed.
  package var endpoint: EndpointID
  /// Its site, which determines its links.
  package var site: SiteID
  /// Its display name, such as `us-east-1.0`.
  package var name: String

  package init(number: Int, endpoint: EndpointID, site: SiteID, name: String) {
    self.number = number
    self.endpoint = endpoint
    self.site = site
    self.name = name
  }
}

/// A control command for the switch: one line of text.
///
/// ```
/// host 1 0 0 us-east-1.0
/// link 0 1 delay=35ms jitter=gamma:2:50us loss=0.001 bandwidth=100000000
/// cut 0 3
/// ```
///
/// Words are separated by a space. Omitted link values default as in ``RaftNetworkModel/LinkModel/init(delay:)``;
/// ``line`` writes all of them, so that a recorded command does not depend on the defaults.
package enum SwitchCommand: Hashable, Sendable {
  /// Declares a host, replacing any with the same number: `host <number> <endpoint> <site> <name>`.
  case host(SwitchHost)
  /// Sets the link between two sites, in one direction: `link <from site> <to site> <values>`.
  case link(from: SiteID, to: SiteID, LinkModel)
  /// Drops all packets from one endpoint to another, including those in flight: `cut <from> <to>`.
  case cut(from: EndpointID, to: EndpointID)
  /// Undoes a cut: `join <from> <to>`.
  case join(from: EndpointID, to: EndpointID)
  /// Sets the run's start time, from which jitter and recorded round trips count: `origin <nanoseconds since 1970>`.
  case origin(Int64)
  /// Sets the seed of the links, before they start: `seed <number>`.
  case seed(UInt64)
  /// Starts forwarding: `go`.
  case go
  /// Requests the counters: `count`.
  case count

  /// Parses a control command; nil if the line is malformed or describes an invalid link.
  package init?(line: String) {
    let words = line.split(separator: " ")
    guard let order = words.first else { return nil }
    let values = words.dropFirst()
    switch (order, values.count) {
    case ("host", 4):
      guard let number = CommandWords.number(values[1], as: Int.self), number > 0,
        let endpoint = CommandWords.number(values[2], as: UInt32.self),
        let site = CommandWords.number(values[3], as: UInt16.self),
        let name = CommandWords.name(values[4])
      else { return nil }
      self = .host(SwitchHost(number: number, endpoint: EndpointID(endpoint), site: SiteID(site), name: name))
    case ("link", 2...):
      guard let from = CommandWords.number(values[1], as: UInt16.self),
        let to = CommandWords.number(values[2], as: UInt16.self),
        let model = LinkModel(words: values.dropFirst(2))
      else { return nil }
      self = .link(from: SiteID(from), to: SiteID(to), model)
    case ("cut", 2), ("join", 2):
      guard let from = CommandWords.number(values[1], as: UInt32.self),
        let to = CommandWords.number(values[2], as: UInt32.self)
      else { return nil }
      let (source, target) = (EndpointID(from), EndpointID(to))
      self = order == "cut" ? .cut(from: source, to: target) : .join(from: source, to: target)
    case ("origin", 1):
      guard let moment = CommandWords.number(values[1], as: Int64.self) else { return nil }
      self = .origin(moment)
    case ("seed", 1):
      guard let seed = CommandWords.number(values[1], as: UInt64.self) else { return nil }
      self = .seed(seed)
    case ("go", 0): self = .go
    case ("count", 0): self = .count
    default: return nil
    }
  }

  /// The command as a line without a line feed, which parses back to the same command.
  package var line: String {
    switch self {
    case .host(let host):
      "host \(host.number) \(host.endpoint.rawValue) \(host.site.rawValue) \(CommandWords.word(forName: host.name))"
    case .link(let from, let to, let model): "link \(from.rawValue) \(to.rawValue) \(model.words)"
    case .cut(let from, let to): "cut \(from.rawValue) \(to.rawValue)"
    case .join(let from, let to): "join \(from.rawValue) \(to.rawValue)"
    case .origin(let moment): "origin \(moment)"
    case .seed(let seed): "seed \(seed)"
    case .go: "go"
    case .count: "count"
    }
  }
}
