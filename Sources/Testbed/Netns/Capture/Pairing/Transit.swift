/// A packet's way through the switch, from its two sightings.
struct Transit {
  /// When it entered, in nanoseconds since 1970.
  var entry: Int64
  /// When it left; nil when it was not seen to.
  var exit: Int64? {
    get { left == .min ? nil : left }
    set { left = newValue ?? .min }
  }
  /// The numbers of the hosts.
  var source: UInt16
  var target: UInt16
  /// Its length from the IPv4 header on.
  var bytes: UInt16
  /// How many times more it left.
  var copies: UInt8 = 0
  /// Whether another packet with the same headers was on its way too, so that their exits may have been mixed up.
  var isAmbiguous = false

  private var left = Int64.min

  init(entry: Int64, source: UInt16, target: UInt16, bytes: UInt16) {
    self.entry = entry
    self.source = source
    self.target = target
    self.bytes = bytes
  }
}
