/// A namespace name, which identifies its owner: `eraft-<pid>-<start time>-<network>-<wan or host>`.
///
/// PIDs are reused, but a PID and a start time identify one process until reboot, and names do not survive a reboot
/// either.
struct NamespaceName: Hashable {
  /// The process that made it.
  var owner: ProcessIdentity
  /// Which of the process's networks it belongs to.
  var network: Int
  /// `wan`, or the host's number.
  var place: String

  /// The common prefix of all names of one network.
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

  /// Parses a name; nil if eraft did not create it.
  init?(_ text: String) {
    let parts = text.split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count == 5, parts[0] == "eraft", let number = Int32(parts[1]), number > 0,
      let start = UInt64(parts[2]), let network = Int(parts[3]),
      parts[4] == "wan" || parts[4] == Int(parts[4]).map(String.init) ?? ""
    else { return nil }
    self.init(owner: ProcessIdentity(number: number, start: start), network: network, place: String(parts[4]))
    // Accept only the canonical form: no signs or leading zeros.
    guard self.text == text else { return nil }
  }
}
