#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#endif

/// The directory of a capture: files `packets-1.pcap`, `packets-2.pcap` and so on, and what the recorder said at its end.
struct CaptureDirectory {
  /// The name of the directory in a run directory.
  static let name = "capture"

  /// The directory's path.
  let path: String

  /// The capture of a run.
  init(run: String) { path = "\(run)/\(Self.name)" }

  /// A capture anywhere.
  init(path: String) { self.path = path }

  /// The path of a file by its number, from 1.
  func file(_ number: Int) -> String { "\(path)/packets-\(number).pcap" }

  /// Where the recorder leaves what it says at its end.
  var report: String { "\(path)/report.txt" }

  /// The numbers of the files that are there, in order; none when there is no such directory.
  func numbers() throws(CaptureError) -> [Int] {
    guard let directory = opendir(path) else {
      if errno == ENOENT || errno == ENOTDIR { return [] }
      throw .system(operation: "open the directory", path: path, code: errno)
    }
    defer { closedir(directory) }
    var numbers: [Int] = []
    while let entry = readdir(directory) {
      let name = withUnsafeBytes(of: &entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
      guard name.hasPrefix("packets-"), name.hasSuffix(".pcap"),
        let number = Int(name.dropFirst("packets-".count).dropLast(".pcap".count)), file(number).hasSuffix("/\(name)")
      else { continue }
      numbers.append(number)
    }
    return numbers.sorted()
  }

  /// Creates the directory if need be and removes an earlier capture from it, and nothing else.
  func prepare() throws(CaptureError) {
    guard mkdir(path, 0o755) == 0 || errno == EEXIST else {
      throw .system(operation: "create the directory", path: path, code: errno)
    }
    for number in try numbers() { try remove(file(number)) }
    try remove(report)
  }

  /// Removes a file; that it is not there is fine.
  func remove(_ file: String) throws(CaptureError) {
    guard unlink(file) == 0 || errno == ENOENT else { throw .system(operation: "remove", path: file, code: errno) }
  }
}
