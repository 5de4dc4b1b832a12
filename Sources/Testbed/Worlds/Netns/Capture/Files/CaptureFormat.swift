/// The layout of a capture file (`pcap`), as tcpdump, tshark and Wireshark read it.
///
/// A 24-byte file header is followed by records. Each has a 16-byte header (timestamp, captured length, original
/// length) and the captured bytes. Numbers are in the writer's byte order, which the magic number in the first four
/// bytes shows.
enum CaptureFormat {
  /// The magic number of a file with nanosecond timestamps.
  static let nanoseconds: UInt32 = 0xA1B2_3C4D
  /// The magic number of a file with microsecond timestamps.
  static let microseconds: UInt32 = 0xA1B2_C3D4
  /// The link type "Linux cooked" version 2, which records the interface and the direction.
  static let linuxCooked2: UInt32 = 276
  /// The size of the file header.
  static let headerSize = 24
  /// The size of a record's header.
  static let recordHeaderSize = 16
  /// The maximum captured length accepted from a file; libpcap has the same limit.
  static let longestPacket = 262_144

  /// The header of a file with nanosecond timestamps, in host byte order.
  static func header(packetLimit: Int) -> [UInt8] {
    var bytes: [UInt8] = []
    func add<Number: FixedWidthInteger>(_ number: Number) {
      withUnsafeBytes(of: number) { bytes.append(contentsOf: $0) }
    }
    add(nanoseconds)
    add(UInt16(2))
    add(UInt16(4))
    add(UInt64(0))
    add(UInt32(packetLimit))
    add(linuxCooked2)
    return bytes
  }
}
