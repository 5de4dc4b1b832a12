import Glibc

/// System calls on file descriptors, retried after EINTR.
package enum Descriptor {
  /// Reads into the buffer, and returns the number of bytes read; 0 at the end of a file.
  package static func readSome(
    _ descriptor: Int32, into buffer: UnsafeMutableRawBufferPointer
  ) throws(SystemError) -> Int {
    while true {
      let count = Glibc.read(descriptor, buffer.baseAddress, buffer.count)
      if count >= 0 { return count }
      if errno != EINTR { throw SystemError("read") }
    }
  }

  /// Writes all the bytes to a file, or to a pipe if this process ignores SIGPIPE.
  package static func writeAll(_ descriptor: Int32, _ bytes: UnsafeRawBufferPointer) throws(SystemError) {
    var rest = bytes
    while !rest.isEmpty {
      let count = Glibc.write(descriptor, rest.baseAddress, rest.count)
      if count < 0 {
        if errno == EINTR { continue }
        throw SystemError("write")
      }
      rest = UnsafeRawBufferPointer(rebasing: rest[count...])
    }
  }
}
