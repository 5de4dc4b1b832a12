import Raft
import RaftNodeConfig

/// Decides the next request to a metadata service and its time, without I/O.
///
/// While requests fail, the pause between them doubles up to ``longestPause``. A problem is logged once when it starts
/// and once when it ends.
struct MetadataSession: Sendable {
  /// The actions that follow from a response.
  struct Step: Hashable, Sendable {
    /// The time until the next request; nil when polling is over.
    var pause: TimeSpan?
    /// The interruption notice; reported only once.
    var notice: InterruptionNoticeSource?
    /// A message to log.
    var remark: String?
  }

  /// Half of the shortest notice period of any cloud.
  static let longestPause = TimeSpan.seconds(15)

  private enum Service {
    case aws(EC2Metadata)
    case gcp(ComputeEngineMetadata)
    case azure(AzureMetadata)
  }

  private var service: Service
  private let interval: TimeSpan
  private let acknowledges: Bool
  private var pause: TimeSpan
  private var trouble: MetadataError?
  /// The acknowledgement that is due once the node has handed its work over.
  private var acknowledgement: MetadataRequest?

  init(_ source: InterruptionSource) {
    service =
      switch source.cloud {
      case .aws: .aws(EC2Metadata())
      case .gcp: .gcp(ComputeEngineMetadata())
      case .azure: .azure(AzureMetadata())
      }
    interval = source.interval
    acknowledges = source.acknowledges
    pause = source.interval
  }

  /// The next request; nil while only an acknowledgement is left and the node is still handing over its work.
  func request(at now: Instant, isHandoffPending: Bool) -> MetadataRequest? {
    if let acknowledgement { return isHandoffPending ? nil : acknowledgement }
    return switch service {
    case .aws(let inquiry): inquiry.request(at: now)
    case .gcp(let inquiry): inquiry.request
    case .azure(let inquiry): inquiry.request
    }
  }

  /// Handles the outcome of a request.
  mutating func handleResponse(_ answer: MetadataResponse, to request: MetadataRequest, at now: Instant) -> Step {
    if acknowledgement != nil { return takeAcknowledged(answer) }
    switch find(answer, to: request, at: now) {
    case .notice(let notice):
      if acknowledges, case .azure(let inquiry) = service { acknowledgement = inquiry.acknowledgement }
      pause = interval
      return Step(pause: acknowledgement.map { _ in interval }, notice: notice)
    case .nothing:
      pause = interval
      defer { trouble = nil }
      return Step(pause: interval, remark: trouble.map { _ in "the metadata service is responding again" })
    case .askMore:
      return Step(pause: .zero)
    case .trouble(let found):
      defer { trouble = found }
      let remark = "cannot get interruption notices from the metadata service: \(found) (\(answer))"
      return Step(pause: grownPause(), remark: found == trouble ? nil : remark)
    }
  }

  private mutating func find(
    _ answer: MetadataResponse, to request: MetadataRequest, at now: Instant
  ) -> MetadataOutcome {
    switch service {
    case .aws(var inquiry):
      defer { service = .aws(inquiry) }
      return inquiry.handleResponse(answer, to: request, at: now)
    case .gcp(var inquiry):
      defer { service = .gcp(inquiry) }
      return inquiry.handleResponse(answer)
    case .azure(var inquiry):
      defer { service = .azure(inquiry) }
      return inquiry.handleResponse(answer)
    }
  }

  private mutating func takeAcknowledged(_ answer: MetadataResponse) -> Step {
    switch answer {
    case .response(200, _, _): Step(remark: "the notice is acknowledged")
    // The event is over, or not known any more.
    case .response(400..<429, _, _): Step(remark: "the notice cannot be acknowledged (\(answer))")
    default: Step(pause: grownPause())
    }
  }

  private mutating func grownPause() -> TimeSpan {
    defer { pause = max(interval, min(pause + pause, MetadataSession.longestPause)) }
    return pause
  }
}
