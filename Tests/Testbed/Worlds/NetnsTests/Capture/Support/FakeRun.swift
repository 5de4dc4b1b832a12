import Foundation
import Raft
import RaftTraces

@testable import RaftNetns

/// A run directory with synthetic switch control commands and a synthetic capture.
struct FakeRun {
  /// When the run begins, in nanoseconds since 1970.
  static let origin: Int64 = 1_700_000_000_000_000_000

  let scratch: Scratch
  var path: String { scratch.file("run") }
  /// The control commands and their times, in milliseconds since the run's start.
  var orders: [(at: Int64, order: String)] = [
    (-900, "host 1 0 0 us-east-1.0"), (-900, "host 2 1 1 us-west-2.0"), (-900, "host 3 2 1 us-west-2.1"),
    (-800, "origin \(FakeRun.origin)"), (-700, "go"),
  ]
  var capture = CaptureBytes()
  /// The recorder's final report.
  var report: String? = "recorded packets=1 dropped=0 removed=0 bytes=1"

  init() throws { scratch = try Scratch() }

  /// Configures the link from the first site to the second, from the given time on.
  mutating func link(_ values: String, at milliseconds: Int64 = -600) {
    orders.append((milliseconds, "link 0 1 \(values)"))
  }

  /// Adds a packet that enters at `time` and leaves `residence` later, or never if that is nil. Both are in
  /// nanoseconds.
  mutating func pass(_ packet: PacketBytes, at time: Int64, after residence: Int64?) {
    capture.add(packet, at: Self.origin + time)
    if let residence { capture.add(packet.exit, at: Self.origin + time + residence) }
  }

  /// Writes the directory; `packets` is the capture, if it has been made already.
  func write(verdict: String? = "pass", packets: [UInt8]? = nil) throws {
    try FileManager.default.createDirectory(atPath: "\(path)/capture", withIntermediateDirectories: true)
    let orders = orders.sorted { $0.at < $1.at }
      .map {
        "\($0.at < 0 ? "-" : "")\(abs($0.at) / 1_000).\(String(format: "%03d", abs($0.at) % 1_000))000,\($0.order)\n"
      }
    try scratch.write(Array(("at_s,order\n" + orders.joined()).utf8), to: "run/switch.csv")
    try scratch.write(packets ?? capture.bytes, to: "run/capture/packets-1.pcap")
    if let report { try scratch.write(Array("\(report)\n".utf8), to: "run/capture/report.txt") }
    var manifest = Manifest(name: "fake", world: "netns", seed: 1, spec: "", version: "0", verdict: verdict)
    manifest.isComplete = true
    manifest.files = [FileDigest(name: "elections.csv", rows: 0, bytes: 0, crc32: "00000000")]
    try scratch.write([], to: "run/elections.csv")
    try scratch.write(Array(manifest.json.utf8), to: "run/manifest.json")
  }

  /// Writes the directory and returns the measured link between the first two hosts.
  func verify(_ bounds: LinkBounds = LinkBounds(), packets: [UInt8]? = nil) throws -> LinkRow {
    try write(packets: packets)
    let report = try LinkVerification.verify(run: path, bounds: bounds)
    guard let row = report.rows.first else { throw CaptureError.noCapture(directory: path) }
    return row
  }

  /// The verdict on the same packets for each of these link configurations.
  func verdicts(saying values: [String]) throws -> [LinkVerdict] {
    let packets = capture.bytes
    return try values.map { values in
      var run = self
      run.link(values)
      return try run.verify(packets: packets).verdict
    }
  }
}

/// The timeline of an ordinary network.
func timeline() throws -> SwitchTimeline {
  try SwitchTimeline(try FakeRun().orders.map { SwitchRow(at: .zero + .milliseconds($0.at), order: $0.order) })
}
