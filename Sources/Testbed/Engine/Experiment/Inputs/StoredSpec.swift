import RaftBase
import Synchronization

/// A spec as run directories and sweep tasks hold it: YAML with every default filled in, and its long traces as files.
package struct StoredSpec: Sendable {
  /// Traces of up to this many rows stay in the YAML, where they are easier to read.
  static let inlineRowLimit = 100

  package let yaml: String
  package let inputs: [InputFile]
  /// The rows that the files replace in the YAML.
  package let inputRows: Int

  package init(_ spec: ExperimentSpec) { self.init(spec, InputCollector()) }

  /// Encodes a trace that several specs share only once.
  package static func all(_ specs: [ExperimentSpec]) -> [StoredSpec] {
    let collector = InputCollector()
    return specs.map { StoredSpec($0, collector) }
  }

  private init(_ spec: ExperimentSpec, _ collector: InputCollector) {
    yaml = InputCollector.$current.withValue(collector) { spec.canonicalYAML }
    (inputs, inputRows) = collector.drain()
  }
}

/// Receives the long traces of specs while they are written. It is task-local because `Codec.write` has no context.
private final class InputCollector: Sendable {
  @TaskLocal static var current: InputCollector?

  private struct State {
    /// By the hash of the rows: each of thousands of specs may have its own traces.
    var encoded: [Int: [(rows: any Sendable, file: InputFile)]] = [:]
    var files: [InputFile] = []
    var rowCount = 0
  }

  private let state = Mutex(State())

  /// Returns the path that replaces the rows in the YAML.
  func add<Row>(_ rows: [Row], as format: InputFormat<Row>) -> String {
    state.withLock { state in
      let hash = rows.hashValue
      let known = state.encoded[hash]?.last { $0.rows as? [Row] == rows }?.file
      let file = known ?? format.file(of: rows)
      if known == nil { state.encoded[hash, default: []].append((rows, file)) }
      if !state.files.contains(where: { $0.path == file.path }) { state.files.append(file) }
      state.rowCount += rows.count
      return file.path
    }
  }

  /// Removes and returns the files added since the last call.
  func drain() -> (files: [InputFile], rowCount: Int) {
    state.withLock { state in
      defer { (state.files, state.rowCount) = ([], 0) }
      return (state.files, state.rowCount)
    }
  }
}

extension Codec {
  /// Also reads the path of an ``InputFile``, and writes one for a long trace of a ``StoredSpec``.
  func stored<Row>(as format: InputFormat<Row>) -> Codec where Value == [Row] {
    Codec(
      type: type, children: children,
      read: { [read] node, key, reading in
        guard let path = node.text, InputFile.isNamed(by: path) else { return read(node, key, reading) }
        return reading.readStored(path, key) { bytes throws(UserFileError) in
          try format.rows(in: InputFile(path: path, verifying: bytes).bytes)
        }
      },
      write: { [write] rows in
        guard rows.count > StoredSpec.inlineRowLimit, let collector = InputCollector.current else { return write(rows) }
        return .text(collector.add(rows, as: format))
      })
  }
}
