import Foundation

/// The capture of a run: all its files as one sequence of packets.
final class RunCapture {
  /// The recorder's final report; nil if it was killed.
  let report: RecordingReport?
  /// Whether a file ends within a packet; known once the packets were read.
  private(set) var isCutOff = false

  private let files: [String]

  /// Finds the files of a run's capture.
  init(run: String) throws(CaptureError) {
    let directory = CaptureDirectory(run: run)
    files = try directory.numbers().map { directory.file($0) }
    guard !files.isEmpty else { throw .noCapture(directory: run) }
    let text = try? String(contentsOfFile: directory.report, encoding: .utf8)
    report = text?.split(separator: "\n").first.flatMap { RecordingReport(line: String($0)) }
  }

  /// Calls `body` with each IPv4 packet, in the order in which they were recorded.
  func forEach(_ body: (CapturedPacket, PacketHeaders) throws(CaptureError) -> Void) throws(CaptureError) {
    for file in files {
      let reader = try CaptureReader(path: file)
      while let packet = try reader.next() {
        if let headers = PacketHeaders(packet.bytes) { try body(packet, headers) }
      }
      if reader.isCutOff { isCutOff = true }
    }
  }

  /// Caveats on the capture, one sentence each.
  var remarks: [String] {
    var remarks: [String] = []
    if isCutOff { remarks.append("the capture is cut off within a packet") }
    guard let report else {
      return remarks + ["the recorder did not exit cleanly, so the number of packets that it missed is unknown"]
    }
    if report.dropped > 0 { remarks.append("the recorder missed \(report.dropped) sightings of packets") }
    if report.removed > 0 {
      remarks.append("the first \(report.removed) sightings were removed to keep the capture within its limit")
    }
    return remarks
  }
}
