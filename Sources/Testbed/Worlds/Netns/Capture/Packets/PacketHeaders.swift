/// The parsed headers of a captured packet: enough to match its ingress with its egress, and to follow a TCP
/// connection.
struct PacketHeaders {
  /// The direction in which a packet passed an interface of the wide-area namespace.
  enum Direction {
    /// It came from a host and enters the switch.
    case entry
    /// It leaves the switch for a host.
    case exit
  }

  var direction: Direction
  /// The IPv4 addresses of the hosts.
  var source: UInt32
  var target: UInt32
  /// The length from the IPv4 header on, including bytes that were not captured.
  var length: Int
  /// The total size of the link, IPv4 and transport headers; less if the capture truncated them.
  var headersSize: Int
  /// A hash of the headers, which is the same at ingress and egress.
  var fingerprint: UInt64
  /// The TCP header; nil for other protocols and for fragments.
  var tcp: TCPHeader?

  /// The bytes before the IPv4 header.
  static let linkSize = 20

  /// Parses the headers of a captured packet; nil unless it has a complete, valid IPv4 header.
  init?(_ bytes: UnsafeRawBufferPointer) {
    guard bytes.count >= Self.linkSize + 20, Self.short(bytes, 0) == 0x0800 else { return nil }
    direction = bytes[10] == 4 ? .exit : .entry
    let ip = UnsafeRawBufferPointer(rebasing: bytes[Self.linkSize...])
    let ipSize = Int(ip[0] & 0x0F) * 4
    length = Int(Self.short(ip, 2))
    guard ip[0] >> 4 == 4, ipSize >= 20, ipSize <= ip.count, length >= ipSize else { return nil }
    source = Self.long(ip, 12)
    target = Self.long(ip, 16)
    // Exclude the link layer's padding of short packets.
    let transport = UnsafeRawBufferPointer(rebasing: ip[ipSize..<min(ip.count, length)])
    // Only the first fragment has the transport's header.
    let isFragment = Self.short(ip, 6) & 0x3FFF != 0
    var transportSize = min(8, transport.count)
    if ip[9] == 6, !isFragment, let header = TCPHeader(transport, length: length - ipSize) {
      tcp = header
      transportSize = min(header.size, transport.count)
    }
    headersSize = Self.linkSize + ipSize + transportSize
    fingerprint = Self.fingerprint(of: UnsafeRawBufferPointer(rebasing: ip[..<(ipSize + transportSize)]))
  }

  /// Hashes all bytes, eight at a time; different headers collide with a probability of 2^-64.
  private static func fingerprint(of bytes: UnsafeRawBufferPointer) -> UInt64 {
    var state = UInt64(bytes.count) &* 0x9E37_79B9_7F4A_7C15
    var offset = 0
    while offset < bytes.count {
      var word: UInt64 = 0
      if bytes.count - offset >= 8 {
        word = bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
      } else {
        for byte in bytes[offset...] { word = word << 8 | UInt64(byte) }
      }
      state = (state ^ word) &* 0xD1B5_4A32_D192_ED03
      state ^= state >> 32
      offset += 8
    }
    return state
  }

  /// Reads a 16-bit integer in network byte order.
  @inline(__always)
  static func short(_ bytes: UnsafeRawBufferPointer, _ offset: Int) -> UInt16 {
    UInt16(bigEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt16.self))
  }

  /// Reads a 32-bit integer in network byte order.
  @inline(__always)
  static func long(_ bytes: UnsafeRawBufferPointer, _ offset: Int) -> UInt32 {
    UInt32(bigEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self))
  }
}

/// The header of a TCP segment.
struct TCPHeader {
  var sourcePort: UInt16
  var targetPort: UInt16
  /// The sequence number of the first byte.
  var sequence: UInt32
  /// The next sequence number that the sender expects; valid only if ``hasAcknowledgement``.
  var acknowledgement: UInt32
  /// The ACK flag.
  var hasAcknowledgement: Bool
  /// The SYN, FIN and RST flags.
  var isFirst: Bool
  var isLast: Bool
  var isReset: Bool
  /// The header's own length.
  var size: Int
  /// The payload size in bytes, including bytes that were not captured.
  var payloadLength: Int

  /// Parses the header from the captured bytes of a segment of `length` bytes; nil if it is invalid.
  init?(_ bytes: UnsafeRawBufferPointer, length: Int) {
    guard bytes.count >= 20 else { return nil }
    sourcePort = PacketHeaders.short(bytes, 0)
    targetPort = PacketHeaders.short(bytes, 2)
    sequence = PacketHeaders.long(bytes, 4)
    acknowledgement = PacketHeaders.long(bytes, 8)
    size = Int(bytes[12] >> 4) * 4
    guard size >= 20, size <= length else { return nil }
    let flags = bytes[13]
    hasAcknowledgement = flags & 0x10 != 0
    isFirst = flags & 0x02 != 0
    isLast = flags & 0x01 != 0
    isReset = flags & 0x04 != 0
    payloadLength = length - size
  }
}

/// The addresses of hosts: 10.77.(number >> 8).(number & 255).
enum HostAddress {
  /// The number of the host that has an address; nil when it is none of the network's.
  static func number(of address: UInt32) -> Int? {
    guard address >> 16 == 10 << 8 | 77, address & 0xFFFF != 0 else { return nil }
    return Int(address & 0xFFFF)
  }

  /// The address of a host.
  static func address(of number: Int) -> UInt32 { 10 << 24 | 77 << 16 | UInt32(number & 0xFFFF) }
}
