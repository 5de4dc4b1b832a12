/// Builds packets and capture files byte by byte from their standards. Shares no code with the code under test.
struct PacketBytes {
  var source = 1
  var target = 2
  var identification: UInt16 = 0
  var isExit = false
  var transport: [UInt8] = []
  var isUDP = true
  /// How many bytes are captured; all if nil.
  var kept: Int?

  static func big<Number: FixedWidthInteger>(_ number: Number) -> [UInt8] {
    withUnsafeBytes(of: number.bigEndian) { Array($0) }
  }

  static func address(_ host: Int) -> [UInt8] { [10, 77, UInt8(host >> 8), UInt8(host & 255)] }

  /// The packet with its link-layer header.
  var bytes: [UInt8] {
    var bytes = Self.big(UInt16(0x0800)) + [0, 0] + Self.big(UInt32(3)) + Self.big(UInt16(1))
    bytes += [isExit ? 4 : 3, 6, 2, 0x4E, 0, 0, UInt8(source >> 8), UInt8(source & 255), 0, 0]
    bytes += [0x45, 0] + Self.big(UInt16(20 + transport.count)) + Self.big(identification) + [0x40, 0, 64]
    bytes += [isUDP ? 17 : 6, 0, 0] + Self.address(source) + Self.address(target) + transport
    return Array(bytes.prefix(kept ?? bytes.count))
  }

  /// The packet's full length, regardless of how much was captured.
  var length: Int { 40 + transport.count }

  /// A datagram whose content is unique to `number`.
  static func datagram(from source: Int, to target: Int, number: UInt64, size: Int = 64) -> PacketBytes {
    // The checksum stands in for the content, which is not captured on exit.
    let checksum = UInt16(truncatingIfNeeded: number &* 40_503 ^ number >> 16)
    let payload = big(number) + [UInt8](repeating: 0, count: max(0, size - 8))
    return PacketBytes(
      source: source, target: target, identification: UInt16(truncatingIfNeeded: number),
      transport: big(UInt16(7)) + big(UInt16(9)) + big(UInt16(8 + payload.count)) + big(checksum) + payload)
  }

  /// A TCP segment.
  static func segment(
    from source: Int, to target: Int, ports: (UInt16, UInt16) = (40_000, 7_000), sequence: UInt32,
    acknowledgement: UInt32? = nil, flags: UInt8 = 0, identification: UInt16 = 0, payload: [UInt8] = []
  ) -> PacketBytes {
    var header = big(ports.0) + big(ports.1) + big(sequence) + big(acknowledgement ?? 0)
    header += [0x50, flags | (acknowledgement == nil ? 0 : 0x10), 0xFF, 0xFF, 0, 0, 0, 0]
    return PacketBytes(
      source: source, target: target, identification: identification, transport: header + payload, isUDP: false)
  }

  /// The packet as captured when it leaves the switch: headers only.
  var exit: PacketBytes {
    var packet = self
    packet.isExit = true
    packet.kept = 40 + (isUDP ? 8 : 20)
    return packet
  }
}

/// Builds a capture file.
struct CaptureBytes {
  var isBigEndian = false
  var hasNanoseconds = true
  private(set) var records: [(time: Int64, packet: PacketBytes)] = []

  mutating func add(_ packet: PacketBytes, at time: Int64) { records.append((time, packet)) }

  private func number<Number: FixedWidthInteger>(_ number: Number) -> [UInt8] {
    withUnsafeBytes(of: isBigEndian ? number.bigEndian : number.littleEndian) { Array($0) }
  }

  /// The file, with its packets in timestamp order.
  var bytes: [UInt8] {
    var file = number(hasNanoseconds ? UInt32(0xA1B2_3C4D) : UInt32(0xA1B2_C3D4))
    file += number(UInt16(2)) + number(UInt16(4)) + number(UInt64(0)) + number(UInt32(65_535)) + number(UInt32(276))
    for (time, packet) in records.sorted(by: { $0.time < $1.time }) {
      let bytes = packet.bytes
      let fraction = time % 1_000_000_000
      file += number(UInt32(time / 1_000_000_000)) + number(UInt32(hasNanoseconds ? fraction : fraction / 1_000))
      file += number(UInt32(bytes.count)) + number(UInt32(packet.length)) + bytes
    }
    return file
  }
}
