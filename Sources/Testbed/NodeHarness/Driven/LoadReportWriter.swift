import RaftKeyValue
import RaftWorkload

/// Batches the reports of a load process, which would otherwise cost two system calls per operation. Confined to the load's loop.
final class LoadReportWriter: @unchecked Sendable {
  /// A batch of this size is written even if it has not ended.
  private static let batchBytes = 64 << 10

  private let reportsValues: Bool
  private var line = ReportLine()

  /// Makes a writer. Only a run that records a history needs the values, which are most of the bytes.
  init(reportsValues: Bool) { self.reportsValues = reportsValues }

  /// Adds a command that ended to the batch.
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
  /// The record with its value cut to one byte, which still shows whether a read found one.
  var withoutValues: CommandRecord {
    var record = self
    if case .put(let key, let value) = operation { record.operation = .put(key, Array(value.prefix(1))) }
    if case .ok(.value(let value?)) = outcome { record.outcome = .ok(.value(Array(value.prefix(1)))) }
    return record
  }
}
