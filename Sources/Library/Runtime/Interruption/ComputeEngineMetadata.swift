import Foundation
import Raft

/// The client logic for Google Compute Engine's metadata server.
///
/// See "Create and use preemptible VMs" and "View and query VM metadata". `instance/preempted` is `FALSE` until the VM
/// is preempted, then `TRUE`. With `wait_for_change` the server responds when the value changes, or after
/// `timeout_sec`. With the last response's `ETag` as `last_etag`, it also responds if the value has changed in between.
struct ComputeEngineMetadata: Sendable {
  /// How long the server waits for a change.
  static let wait = TimeSpan.seconds(60)

  private var etag: String?

  var request: MetadataRequest {
    var request = MetadataRequest(
      path: "/computeMetadata/v1/instance/preempted", fields: [.init(name: "Metadata-Flavor", value: "Google")])
    if let etag {
      request.path += "?wait_for_change=true&timeout_sec=\(Self.wait.nanoseconds / 1_000_000_000)&last_etag=\(etag)"
      request.timeout = Self.wait + .seconds(10)
    }
    return request
  }

  mutating func handleResponse(_ answer: MetadataResponse) -> MetadataOutcome {
    // After an unusual response, request the current value instead of waiting for a change.
    etag = nil
    guard case .response(200, let found, let body) = answer else { return .trouble(MetadataError(answer)) }
    switch body.trimmingCharacters(in: .whitespacesAndNewlines) {
    case "TRUE": return .notice(.metadata(action: "preempt", time: nil))
    case "FALSE":
      etag = found.flatMap { $0.utf8.allSatisfy(Self.isPlain) && !$0.isEmpty ? $0 : nil }
      return .nothing
    default: return .trouble(.notUnderstood)
    }
  }

  /// Whether a byte needs no percent-encoding in a query parameter.
  private static func isPlain(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "_"):
      true
    default: false
    }
  }
}
