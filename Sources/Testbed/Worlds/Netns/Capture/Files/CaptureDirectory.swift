#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#endif

/// The directory of a capture: files `packets-1.pcap`, `packets-2.pcap` and so on, and the recorder's final report.
struct CaptureDirectory {
  /// The name of the directory in a run directory.
  static let name = "capture"

  let path: String

  /// The capture of a run.
  init(run: String) { path = "\(run)/\(Self.name)" }

  /// A capture at an arbitrary path.
  init(path: String) { self.path = path }

  /// The path of a file by its number, from 1.
  func file(_ number: Int) -> String { "\(path)/packets-\(number).pcap" }

  /// The path of the recorder's final report.
  var report: String { "\(path)/report.txt" }

  /// The sorted numbers of the existing files; empty if the directory does not exist.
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

  /// Removes a file; a missing file is not an error.
  func remove(_ file: String) throws(CaptureError) {
    guard unlink(file) == 0 || errno == ENOENT else { throw .system(operation: "remove", path: file, code: errno) }
  }
}
