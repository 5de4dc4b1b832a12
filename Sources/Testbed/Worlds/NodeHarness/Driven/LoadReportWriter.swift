import RaftKeyValue
import RaftWorkload

/// Batches the reports of a load process, which would otherwise cost two system calls per operation. Confined to the load's loop.
final class LoadReportWriter: @unchecked Sendable {
  /// A batch is written early once it reaches this size.
  private static let batchBytes = 64 << 10

  private let reportsValues: Bool
  private var line = ReportLine()

  /// Values make up most of the bytes, and are needed only if the run records a history.
  init(reportsValues: Bool) { self.reportsValues = reportsValues }

  /// Adds a finished command to the batch.
  func append(_ command: CommandRecord) { append(.command(reportsValues ? command : command.withoutValues)) }

  /// Adds a report to the batch.
  func append(_ report: LoadReport) {
    report.write(to: &line)
    if line.bytes.count >= Self.batchBytes { flush() }
  }

  /// Writes the batch, with a report at its end.
  func flush(endingWith report: LoadReport) {
    report.write(to: &line)
    flush()
  }

  private func flush() {
    DriverPipe.write(line.bytes)
    line.removeAll()
  }
}

extension CommandRecord {
  /// The record with its value truncated to one byte, which still shows whether a read found a value.
  var withoutValues: CommandRecord {
    var record = self
    if case .put(let key, let value) = operation { record.operation = .put(key, Array(value.prefix(1))) }
    if case .ok(.value(let value?)) = outcome { record.outcome = .ok(.value(Array(value.prefix(1)))) }
    return record
  }
}
