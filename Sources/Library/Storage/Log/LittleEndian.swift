/// Numbers in files are little-endian, and may be unaligned.
extension UnsafeMutableRawPointer {
  @inline(__always)
  package func put<Number: FixedWidthInteger & BitwiseCopyable>(_ number: Number, at offset: Int) {
    storeBytes(of: number.littleEndian, toByteOffset: offset, as: Number.self)
  }
}

extension UnsafeRawPointer {
  @inline(__always)
  func get<Number: FixedWidthInteger & BitwiseCopyable>(
    _ type: Number.Type = Number.self, at offset: Int
  ) -> Number {
    Number(littleEndian: loadUnaligned(fromByteOffset: offset, as: Number.self))
  }
}

/// Formats a number as zero-padded hexadecimal, for file names and messages.
func hex(_ number: some BinaryInteger, digits: Int = 0) -> String {
  let text = String(number, radix: 16)
  return String(repeating: "0", count: max(0, digits - text.utf8.count)) + text
}
