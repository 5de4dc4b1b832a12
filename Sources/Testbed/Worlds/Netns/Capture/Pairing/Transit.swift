/// A packet's passage through the switch, from its ingress and egress captures.
struct Transit {
  /// When it entered, in nanoseconds since 1970.
  var entry: Int64
  /// When it left; nil if no exit was captured.
  var exit: Int64? {
    get { left == .min ? nil : left }
    set { left = newValue ?? .min }
  }
  /// The source and destination host numbers.
  var source: UInt16
  var target: UInt16
  /// Its length, starting at the IPv4 header.
  var bytes: UInt16
  /// The number of extra copies that left the switch.
  var copies: UInt8 = 0
  /// Whether another packet with the same headers was in flight too, so that their exits may have been mixed up.
  var isAmbiguous = false

  private var left = Int64.min

  init(entry: Int64, source: UInt16, target: UInt16, bytes: UInt16) {
    self.entry = entry
    self.source = source
    self.target = target
    self.bytes = bytes
  }
}
