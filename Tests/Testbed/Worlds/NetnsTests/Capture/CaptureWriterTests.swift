import Foundation
import Testing

@testable import RaftNetns

@Suite("A capture stays within its size limit by dropping the oldest packets")
struct CaptureWriterTests {
  private func write(_ packets: Range<Int>, to writer: CaptureWriter) throws {
    for number in packets {
      let packet = PacketBytes.datagram(from: 1, to: 2, number: UInt64(number), size: 1_400)
      try packet.bytes.withUnsafeBytes {
        try writer.write(CapturedPacket(time: Int64(number) * 1_000, length: packet.length, bytes: $0))
      }
    }
  }

  private func numbers(in directory: CaptureDirectory) throws -> [Int64] {
    var times: [Int64] = []
    for file in try directory.numbers() {
      let reader = try CaptureReader(path: directory.file(file))
      while let packet = try reader.next() { times.append(packet.time / 1_000) }
      #expect(!reader.isCutOff)
    }
    return times
  }

  @Test func theOldestFilesAreRemoved() throws {
    let scratch = try Scratch()
    let directory = CaptureDirectory(path: scratch.file("capture"))
    let writer = try CaptureWriter(directory, limit: CaptureWriter.smallestLimit)
    try write(0..<20_000, to: writer)
    let report = try writer.finish(dropped: 3)
    let left = try numbers(in: directory)
    #expect(left == (Int64(report.removed)..<20_000).map { $0 })
    #expect(report.packets == 20_000 && report.removed > 0 && report.dropped == 3)
    let sizes = try directory.numbers().map {
      try FileManager.default.attributesOfItem(atPath: directory.file($0))[.size] as? Int ?? 0
    }
    #expect(sizes.count == CaptureWriter.mostFiles && sizes.reduce(0, +) == report.bytes)
    #expect(report.bytes <= CaptureWriter.smallestLimit)
    let text = try String(contentsOfFile: directory.report, encoding: .utf8)
    #expect(RecordingReport(line: text.trimmingCharacters(in: .newlines)) == report)
  }

  @Test func anEarlierCaptureIsReplacedAndForeignFilesStay() throws {
    let scratch = try Scratch()
    let directory = CaptureDirectory(path: scratch.file("capture"))
    for count in [9_000, 2] {
      let writer = try CaptureWriter(directory, limit: 100_000_000)
      try write(0..<count, to: writer)
      _ = try writer.finish(dropped: 0)
      try scratch.write([1], to: "capture/packets-x.pcap")
    }
    #expect(try numbers(in: directory) == [0, 1])
    #expect(FileManager.default.fileExists(atPath: scratch.file("capture/packets-x.pcap")))
  }

  @Test func reportsRoundTrip() {
    for line in ["", "recorded", "recorded packets=1 dropped=2 removed=3 bytes=x", "recorded dropped=1 packets=2"] {
      #expect(RecordingReport(line: line) == nil)
    }
    #expect(RecordingReport(line: "recorded packets=1 dropped=2 removed=3 bytes=4")?.removed == 3)
  }
}
