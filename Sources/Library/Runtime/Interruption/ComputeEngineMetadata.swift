import Foundation
import Raft

/// What to ask the metadata server of Google Compute Engine.
///
/// By "Create and use preemptible VMs" and "View and query VM metadata" of its documentation: `instance/preempted` is `FALSE`
/// until the VM is preempted, and `TRUE` then. With `wait_for_change` the server answers when the value changes, or after
/// `timeout_sec`; with the `ETag` of the last answer as `last_etag` it also does when the value has changed meanwhile.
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

  mutating func take(_ answer: MetadataAnswer) -> MetadataOutcome {
    // After anything unusual the value is asked for at once, and not its change.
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

  /// Whether a byte may stand in a parameter as it is.
  private static func isPlain(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "_"):
      true
    default: false
    }
  }
}
