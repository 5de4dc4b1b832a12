import Foundation
import Raft

/// The client logic for EC2's instance metadata service.
///
/// See "Use IMDSv2", "Retrieve instance metadata" and "Spot Instance interruption notices" in the Amazon EC2 User
/// Guide. A `PUT` returns a session token that is valid for up to six hours. 401 means that a new token is needed, and
/// 403 that the service is turned off. `instance-action` is 404 until the notice. The response to the `PUT` has a hop
/// limit of one, so it does not reach a container; the client then retries, and falls back to IMDSv1 without a token.
/// Services with only version 1 do not support `PUT`.
struct EC2Metadata: Sendable {
  private struct Token {
    var text: String
    /// When to renew it.
    var renewal: Instant
    var end: Instant
    /// Whether the service has accepted it.
    var isProven = false
  }

  /// The requested token lifetime, which is the service's maximum.
  static let lifetime = TimeSpan.seconds(21_600)
  /// How long before its expiry a token is renewed, and the delay before a failed renewal is retried.
  static let (margin, retry) = (TimeSpan.seconds(600), TimeSpan.seconds(60))

  private enum Version {
    case withToken(unanswered: Int)
    case withoutToken(isSilent: Bool)
  }

  private var version = Version.withToken(unanswered: 0)
  private var token: Token?

  func request(at now: Instant) -> MetadataRequest {
    if wantsToken(at: now) {
      return MetadataRequest(
        method: .put, path: "/latest/api/token",
        fields: [
          .init(name: "X-aws-ec2-metadata-token-ttl-seconds", value: "\(Self.lifetime.nanoseconds / 1_000_000_000)")
        ])
    }
    return MetadataRequest(
      path: "/latest/meta-data/spot/instance-action",
      fields: token.map { [.init(name: "X-aws-ec2-metadata-token", value: $0.text)] } ?? [])
  }

  private func wantsToken(at now: Instant) -> Bool {
    guard case .withToken = version else { return false }
    return token.map { $0.renewal <= now } ?? true
  }

  mutating func handleResponse(_ answer: MetadataResponse, to request: MetadataRequest, at now: Instant)
    -> MetadataOutcome
  {
    request.method == .put ? takeToken(answer, at: now) : takeAction(answer)
  }

  private mutating func takeToken(_ answer: MetadataResponse, at now: Instant) -> MetadataOutcome {
    if case .response(200, _, let text) = answer, !text.isEmpty, text.utf8.allSatisfy({ (33...126).contains($0) }) {
      version = .withToken(unanswered: 0)
      token = Token(text: text, renewal: now + Self.lifetime - Self.margin, end: now + Self.lifetime)
      return .askMore
    }
    if let old = token, old.end > now {
      // The token is valid for some more minutes, and notices must not wait for a new one.
      token?.renewal = min(old.end, now + Self.retry)
      return .askMore
    }
    token = nil
    switch (answer, version) {
    case (.response(400, _, _), _), (.response(404...405, _, _), _), (.response(501, _, _), _):
      version = .withoutToken(isSilent: false)
      return .askMore
    case (.silence, .withToken(unanswered: 0)):
      version = .withToken(unanswered: 1)
      return .askMore
    case (.silence, _):
      version = .withoutToken(isSilent: true)
      return .askMore
    default: return .trouble(MetadataError(answer))
    }
  }

  private mutating func takeAction(_ answer: MetadataResponse) -> MetadataOutcome {
    switch answer {
    case .response(200, _, let text):
      token?.isProven = true
      guard let action = try? JSONDecoder().decode(Action.self, from: Data(text.utf8)) else {
        return .trouble(.notUnderstood)
      }
      return .notice(.metadata(action: String(action.action.prefix(64)), time: String(action.time.prefix(64))))
    case .response(404, _, _):
      token?.isProven = true
      return .nothing
    case .response(401, _, _):
      defer { (version, token) = (.withToken(unanswered: 0), nil) }
      if case .withoutToken(let isSilent) = version { return .trouble(isSilent ? .tokenLost : .tokenRefused) }
      // A token that worked has expired. If it never worked, pause before requesting the next.
      return token?.isProven == true ? .askMore : .trouble(.tokenRefused)
    default: return .trouble(MetadataError(answer))
    }
  }

  /// `{"action": "terminate", "time": "2017-09-18T08:22:00Z"}`
  private struct Action: Decodable {
    var action: String
    var time: String
  }
}
