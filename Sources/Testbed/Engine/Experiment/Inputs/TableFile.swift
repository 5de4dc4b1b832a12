import RaftBase

/// Tables that a spec names by their paths.
enum TableFile {
  static let byteLimit = 16 << 20

  /// Whether the text ends in a table's file extension (case-insensitive) or in one of `others`. Workbooks are
  /// included, so that the reader can explain how to export them.
  static func isNamed(by text: String, or others: [String] = []) -> Bool {
    let name = text.lowercased()
    return ([".csv", ".tsv", ".tab", ".txt", ".dat", ".xlsx", ".xls", ".ods"] + others).contains { name.hasSuffix($0) }
  }
}

extension SpecReading {
  /// Reads an ``InputFile``; nil after reporting an error.
  func readStored<Value: Sendable>(
    _ path: String, _ key: String, _ parse: ([UInt8]) throws(UserFileError) -> Value
  ) -> Value? {
    (TableCache.current ?? TableCache()).table(at: path, options: "") {
      guard let bytes = bytes(of: path, key) else { return nil }
      do throws(UserFileError) {
        return (value: try parse(bytes), warnings: [])
      } catch {
        refuse(key, "found a file with an error: \(path), \(error)")
        return nil
      }
    }?.value
  }

  /// Reads the files of one trace; nil after reporting an error.
  ///
  /// `parse` accepts only the format that `eraft import` writes. If a file has another, or with `mustConvert`, the importer
  /// first converts all files into one, with these `options`.
  func readTrace<Value: Sendable>(
    _ paths: [String], _ key: String, kind: String, options: [String] = [], mustConvert: Bool = false,
    _ parse: ([UInt8]) throws(UserFileError) -> Value
  ) -> [Value]? {
    let (name, options) = (paths.joined(separator: "\n"), ["--kind=\(kind)"] + options)
    let table = (TableCache.current ?? TableCache()).table(at: name, options: options.joined()) {
      () -> TableCache.Table<[Value]>? in
      let files = paths.compactMap { path in bytes(of: path, key).map { (path: path, bytes: $0) } }
      guard files.count == paths.count else { return nil }
      if !mustConvert, let values = try? files.map({ try parse($0.bytes) }) { return (values, []) }
      do {
        let converted = try TraceConversion(of: files, options: options)
        return ([try parse(converted.bytes)], converted.warnings)
      } catch let error as CompanionFileError {
        refuse(key, error.reason)
      } catch {
        refuse(key, "cannot convert \(paths.joined(separator: ", ")): \(error)")
      }
      return nil
    }
    for warning in table?.warnings ?? [] { warn(key, warning) }
    return table?.value
  }

  private func bytes(of path: String, _ key: String) -> [UInt8]? {
    switch readFile(path) {
    case .success(let bytes): return bytes
    case .failure(let error):
      refuse(key, "found \(SpecNode.quote(path)), expected a readable file: \(error.reason)")
      return nil
    }
  }
}
