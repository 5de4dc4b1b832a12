/// A namespace's name, which says whose it is: `eraft-<process>-<its start>-<network>-<wan or host>`.
///
/// A process number is used again; together with the time of its start it names one process until the machine restarts,
/// and names do not outlast that either.
struct NamespaceName: Hashable {
  /// The process that made it.
  var owner: ProcessIdentity
  /// Which of the process's networks it belongs to.
  var network: Int
  /// `wan`, or the host's number.
  var place: String

  /// What all names of one network begin with.
  static func prefix(owner: ProcessIdentity, network: Int) -> String {
    "eraft-\(owner.number)-\(owner.start)-\(network)"
  }

  /// The name as text.
  var text: String { "\(Self.prefix(owner: owner, network: network))-\(place)" }

  init(owner: ProcessIdentity, network: Int, place: String) {
    self.owner = owner
    self.network = network
    self.place = place
  }

  /// Reads a name; nil when we did not make it.
  init?(_ text: String) {
    let parts = text.split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count == 5, parts[0] == "eraft", let number = Int32(parts[1]), number > 0,
      let start = UInt64(parts[2]), let network = Int(parts[3]),
      parts[4] == "wan" || parts[4] == Int(parts[4]).map(String.init) ?? ""
    else { return nil }
    self.init(owner: ProcessIdentity(number: number, start: start), network: network, place: String(parts[4]))
    // Only what reads back as it stood: no signs, no zeros in front.
    guard self.text == text else { return nil }
  }
}
