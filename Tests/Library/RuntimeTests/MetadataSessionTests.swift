import Foundation
import Raft
import RaftExperiment
import Testing

@testable import RaftRuntime

/// How the next request follows from responses and time, without I/O.
struct MetadataInquiryTests {
  private var now = Instant.zero
  private var inquiry: MetadataSession

  init() { inquiry = MetadataSession(InterruptionSource()) }

  /// Responds to the request that is due, and returns that request and the next step.
  private mutating func ask(_ answer: MetadataResponse) throws -> (asked: String, step: MetadataSession.Step) {
    let request = try #require(inquiry.request(at: now, isHandoffPending: false))
    let token = request.fields.first { $0.name == "X-aws-ec2-metadata-token" }?.value
    let step = inquiry.handleResponse(answer, to: request, at: now)
    return (request.method.rawValue + (token.map { " " + $0 } ?? ""), step)
  }

  @Test(
    arguments: [
      ("terminate", "2017-09-18T08:22:00Z", 120), ("preempt", "Mon, 18 Sep 2017 08:21:30 GMT", 90),
      ("terminate", "2017-09-18T08:19:00Z", 0), ("hibernate", "2017-09-18T08:22:00Z", 0), ("preempt", nil, 30),
      ("terminate", "soon", 30),
    ])
  func aNoticeSaysHowLongTheMachineHas(action: String, time: String?, seconds: Int64) {
    let now = Date(timeIntervalSince1970: 1_505_722_800)  // 2017-09-18T08:20:00Z
    #expect(InterruptionNoticeSource.metadata(action: action, time: time).timeLeft(at: now) == .seconds(seconds))
    #expect(InterruptionNoticeSource.administrator.timeLeft(at: now) == nil)
    let announced = InterruptionNoticeSource.metadata(action: action, time: time).announcedTimeLeft(at: now)
    #expect(announced == nil || (time != nil && announced == .seconds(seconds)))
  }

  @Test mutating func aTokenIsCachedAndRenewedBeforeItExpires() throws {
    #expect(try ask(.response(status: 200, body: "a")).asked == "PUT")
    #expect(try ask(.response(status: 404)).asked == "GET a")
    now = .zero + .seconds(20_000)
    #expect(try ask(.response(status: 404)).asked == "GET a")
    now = .zero + .seconds(21_100)
    // A failed renewal does not block polling for notices.
    #expect(try ask(.response(status: 503)).asked == "PUT")
    #expect(try ask(.response(status: 404)).asked == "GET a")
    now = .zero + .seconds(21_200)
    #expect(try ask(.response(status: 200, body: "b")).asked == "PUT")
    #expect(try ask(.response(status: 404)).asked == "GET b")
  }

  @Test mutating func aResponseIsInterpretedForItsOwnRequest() throws {
    _ = try ask(.response(status: 200, body: "a"))
    now = .zero + .seconds(20_999)
    let request = try #require(inquiry.request(at: now, isHandoffPending: false))
    #expect(request.method == .get)
    // The token's renewal falls due before the response arrives.
    let step = inquiry.handleResponse(.response(status: 404), to: request, at: .zero + .seconds(21_001))
    #expect(step == .init(pause: .seconds(2)))
  }

  @Test mutating func backoffGrowsWhileTheServiceFails() throws {
    var pauses: [TimeSpan?] = []
    var remarks: [String] = []
    for status in [429, 503, 500, 429, 503] {
      let step = try ask(.response(status: status)).step
      pauses.append(step.pause)
      remarks += step.remark.map { [$0] } ?? []
    }
    #expect(pauses == [2, 4, 8, 15, 15].map { .seconds($0) })
    #expect(remarks.count == 1)
    _ = try ask(.response(status: 200, body: "a"))
    let step = try ask(.response(status: 404)).step
    #expect(step.pause == .seconds(2))
    #expect(step.remark == "the metadata service is responding again")
  }

  @Test mutating func aTokenThatWasNeverAcceptedIsReplacedOnlyAfterAPause() throws {
    #expect(try ask(.response(status: 200, body: "a")).step.pause == .zero)
    #expect(try ask(.response(status: 401)).step.pause == .seconds(2))
    #expect(try ask(.response(status: 200, body: "b")).asked == "PUT")
    #expect(try ask(.response(status: 404)).asked == "GET b")
    // A token that was accepted has expired.
    #expect(try ask(.response(status: 401)).step.pause == .zero)
  }

  @Test mutating func afterTwoLostTokenRequestsItPollsWithoutAToken() throws {
    #expect(try ask(.silence).asked == "PUT")
    #expect(try ask(.silence).asked == "PUT")
    let (asked, step) = try ask(.response(status: 401))
    #expect(asked == "GET")
    #expect(step.remark?.contains("hop limit") == true)
    #expect(try ask(.response(status: 200, body: "a")).asked == "PUT")
  }

  @Test mutating func aDisabledServiceIsNotQueriedWithoutAToken() throws {
    for _ in 0..<3 { #expect(try ask(.response(status: 403)).asked == "PUT") }
  }

  @Test(arguments: ["", "{}", "terminate", "{\"action\": 3, \"time\": \"\"}"])
  func anUnparsableActionIsNotANotice(text: String) {
    var ec2 = EC2Metadata()
    let request = MetadataRequest(path: "/", fields: [])
    #expect(ec2.handleResponse(.response(status: 200, body: text), to: request, at: .zero) == .trouble(.notUnderstood))
  }

  @Test func anETagThatIsNotURLSafeIsNotSentBack() {
    var inquiry = ComputeEngineMetadata()
    #expect(inquiry.handleResponse(.response(status: 200, etag: "a&b", body: "FALSE")) == .nothing)
    #expect(!inquiry.request.path.contains("?"))
    #expect(inquiry.handleResponse(.response(status: 200, etag: "a7", body: "FALSE\n")) == .nothing)
    #expect(inquiry.request.path.hasSuffix("last_etag=a7"))
    #expect(inquiry.handleResponse(.response(status: 503)) == .trouble(.busy))
    #expect(!inquiry.request.path.contains("?"))
  }

  @Test func anEventThatHasBegunIsANoticeWithoutATime() {
    var inquiry = AzureMetadata()
    #expect(inquiry.handleResponse(.response(status: 200, body: "machine")) == .askMore)
    let event = AzureModel.event("A", "Preempt", "machine")
      .replacing("Scheduled", with: "Started").replacing("Mon, 11 Apr 2022 22:26:58 GMT", with: "")
    let document = AzureModel.document([event])
    #expect(
      inquiry.handleResponse(.response(status: 200, body: document)) == .notice(.metadata(action: "preempt", time: nil))
    )
    #expect(inquiry.acknowledgement == nil)
  }
}
