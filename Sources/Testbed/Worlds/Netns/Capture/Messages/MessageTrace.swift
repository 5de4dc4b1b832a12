import RaftTraces

/// Reads the messages of a run back from its capture.
package enum MessageTrace {
  /// Writes `wire.csv` into a run's directory and returns the traffic totals; needs the run's capture and `switch.csv`.
  @discardableResult
  package static func write(to directory: RunDirectory) throws(CaptureError) -> MessageTally {
    let capture = try RunCapture(run: directory.path)
    var reader = MessageReader(try SwitchTimeline(run: directory.path))
    let trace = try CaptureError.wrapping { () throws(TraceError) in try AddedTrace<WireRow>(to: directory) }
    try capture.forEach { (packet, headers) throws(CaptureError) in
      reader.add(packet, headers)
      if let version = reader.otherVersion { throw .otherProtocol(version) }
      while let row = reader.next() {
        try CaptureError.wrapping { () throws(TraceError) in try trace.write(row) }
      }
    }
    while let row = reader.next(atEnd: true) {
      try CaptureError.wrapping { () throws(TraceError) in try trace.write(row) }
    }
    let tally = reader.finish()
    try CaptureError.wrapping { () throws(TraceError) in try trace.finish() }
    return tally
  }
}

extension CaptureError {
  /// Runs a trace operation and wraps its error.
  @discardableResult
  fileprivate static func wrapping<Value>(
    _ body: () throws(TraceError) -> Value
  ) throws(CaptureError) -> Value {
    do throws(TraceError) { return try body() } catch { throw .traces(error) }
  }
}
