/// The layout of a capture file (`pcap`), as tcpdump, tshark and Wireshark read it.
///
/// A header of 24 bytes, then records: 16 bytes with the time, the stored and the whole length, and the stored bytes.
/// All numbers have the byte order of the machine that wrote the file, which its first four bytes tell.
enum CaptureFormat {
  /// The first number of a file whose times have nanoseconds.
  static let nanoseconds: UInt32 = 0xA1B2_3C4D
  /// The first number of a file whose times have microseconds.
  static let microseconds: UInt32 = 0xA1B2_C3D4
  /// The number of "Linux cooked" packets of version 2, which name the interface and the direction.
  static let linuxCooked2: UInt32 = 276
  /// The bytes before the first record.
  static let headerSize = 24
  /// The bytes before the packet in a record.
  static let recordHeaderSize = 16
  /// The most bytes of a packet that are taken from a file; libpcap has the same limit.
  static let longestPacket = 262_144

  /// The header of a file with nanoseconds, in this machine's byte order.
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
