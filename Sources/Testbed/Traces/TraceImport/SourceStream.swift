import Glibc
import RaftBase
import RaftExperiment

/// Reads an input file or pipe in chunks, through `gzip` or `tar` if it is compressed or archived.
final class SourceStream {
  private static let chunkBytes = 1 << 20

  /// The first chunk of the unpacked content, by which formats are recognized.
  private(set) var head: [UInt8] = []
  private let file: Int32
  private let hasher = SHA256Hasher()
  private var unpacker: (name: String, process: ChildProcess, output: Int32)?
  private var isAtEnd = false

  init(path: String) throws {
    file = open(path, O_RDONLY | O_CLOEXEC)
    guard file >= 0 else { throw SystemError(path) }
    head = try read()
    for (name, mark) in [
      ("xz", [0xFD, 0x37, 0x7A, 0x58]), ("zstd", [0x28, 0xB5, 0x2F, 0xFD]), ("bzip2", Array("BZh".utf8)),
    ]
    where head.starts(with: mark) {
      throw UserFileError(
        found: "\(name) compression", expected: "gzip or none: pipe \(name) -dc into eraft import /dev/stdin")
    }
    let isGzip = head.starts(with: [0x1F, 0x8B])
    guard isGzip || isTar else { return }
    guard lseek(file, 0, SEEK_CUR) >= 0 else {
      throw UserFileError(found: "packed data in a pipe", expected: "the name of the file, or unpacked data")
    }
    // The checksum is that of the file as it was published.
    while !isAtEnd { _ = try read() }
    if isGzip { try unpack(with: ["gzip", "-dc"], path) }
    if isTar { try unpack(with: ["tar", isGzip ? "-xzOf" : "-xOf", "-"], path) }
  }

  deinit {
    stopUnpacker()
    if file >= 0 { close(file) }
  }

  /// The SHA-256 of the file. Call it once, after reading the content.
  func checksum() -> String { hasher.finish() }

  /// The whole content.
  func readAll(atMost limit: Int = UserText.mostBytes) throws -> [UInt8] {
    var bytes = head
    while !isAtEnd, bytes.count <= limit { bytes += try read() }
    guard bytes.count <= limit else {
      throw UserFileError(
        found: "more than \(limit >> 20) MiB",
        expected: "a smaller table or JSON file: split it, or drop unused columns; only logs in the World Cup's, "
          + "Alibaba's or the Common Log Format can be larger")
    }
    return bytes
  }

  /// Visits fixed-size records.
  func forEachRecord(ofBytes size: Int, _ visit: (ArraySlice<UInt8>) throws -> Void) throws {
    var bytes = head
    while true {
      let whole = bytes.count - bytes.count % size
      for start in stride(from: 0, to: whole, by: size) { try visit(bytes[start..<start + size]) }
      bytes.removeFirst(whole)
      if isAtEnd { break }
      bytes += try read()
    }
    guard bytes.isEmpty else {
      throw UserFileError(found: "a truncated last record", expected: "records of \(size) bytes")
    }
  }

  /// Visits the lines that are not empty, without their LF or CRLF, with their numbers.
  func forEachLine(_ visit: (ArraySlice<UInt8>, Int) throws -> Void) throws {
    var bytes = head
    var number = 0
    while true {
      if isAtEnd { bytes.append(0x0A) }
      var rest = bytes[...]
      while let end = rest.firstIndex(of: 0x0A) {
        var line = rest[..<end]
        if line.last == 0x0D { line = line.dropLast() }
        number += 1
        if !line.isEmpty { try visit(line, number) }
        rest = rest[(end + 1)...]
      }
      if isAtEnd { return }
      guard rest.count <= Self.chunkBytes else {
        throw UserFileError(.line(number + 1, column: nil), found: "more than 1 MiB", expected: "a line break")
      }
      bytes = try Array(rest) + read()
    }
  }

  private var isTar: Bool { head.dropFirst(257).starts(with: "ustar".utf8) && head.prefix(257).contains(0) }

  /// Starts again from the beginning, with the output of a program as the content.
  private func unpack(with command: [String], _ path: String) throws {
    stopUnpacker()
    let input = open(path, O_RDONLY | O_CLOEXEC)
    guard input >= 0 else { throw SystemError(path) }
    defer { close(input) }
    let pipe = try PipeEnds()
    let process = try? ChildProcess(
      command, input: input, output: pipe.write, usualSignals: [SIGPIPE], leadsGroup: false)
    close(pipe.write)
    guard let process else {
      close(pipe.read)
      throw UserFileError(found: "packed data", expected: "\(command[0]) on the PATH, or an unpacked file")
    }
    (unpacker, isAtEnd) = ((command[0], process, pipe.read), false)
    head = try read()
  }

  /// Closes the pipe, which ends a program that is still writing.
  @discardableResult
  private func stopUnpacker() -> ProcessEnd? {
    guard let unpacker else { return nil }
    self.unpacker = nil
    close(unpacker.output)
    return unpacker.process.wait()
  }

  /// The next chunk, which is full unless it is the last.
  private func read() throws -> [UInt8] {
    var chunk = [UInt8](repeating: 0, count: Self.chunkBytes)
    var filled = 0
    while filled < chunk.count, !isAtEnd {
      let count = try chunk.withUnsafeMutableBytes {
        try Descriptor.readSome(unpacker?.output ?? file, into: UnsafeMutableRawBufferPointer(rebasing: $0[filled...]))
      }
      filled += count
      isAtEnd = count == 0
    }
    chunk.removeLast(chunk.count - filled)
    if unpacker == nil { hasher.update(chunk) }
    if isAtEnd, let name = unpacker?.name, let end = stopUnpacker(), end != .exit(code: 0) {
      throw UserFileError(found: "truncated or damaged data (\(name): \(end))", expected: "a complete file")
    }
    return chunk
  }
}
