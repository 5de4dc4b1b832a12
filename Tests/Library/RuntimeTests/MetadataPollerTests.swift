import Raft
import RaftExperiment
import RaftWire
import Synchronization
import Testing

@testable import RaftRuntime

/// Tests against mock metadata services for spot instances: HTTP servers on loopback that follow the providers'
/// documentation.
@Suite(.serialized) struct MetadataPollerTests {
  private func source(_ cloud: InterruptionSource.Cloud, _ address: NetworkAddress) -> InterruptionSource {
    var source = InterruptionSource()
    (source.cloud, source.metadata, source.interval) = (cloud, address, .milliseconds(10))
    return source
  }

  // MARK: EC2

  @Test func anObserverLearnsOfItsInterruption() async throws {
    let ec2 = EC2Model()
    let service = try await MetadataService.start(ec2.reply)
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    try await group.start(NodeID(11), .observer) { $0.interruption = source(.aws, service.address) }
    try await eventually("the service is not asked") { service.questions.count >= 3 }
    #expect(try await !group.status(of: NodeID(11)).isRetiring)
    ec2.state.withLock { $0.isInterrupted = true }
    try await eventually("the node does not know") { try await group.status(of: NodeID(11)).isRetiring }
    #expect(service.questions.count { $0.method == "PUT" } == 1)
    #expect(service.questions.first?.fields["x-aws-ec2-metadata-token-ttl-seconds"] == "21600")
    await group.stopAll()
    try await service.stop()
  }

  @Test func anExpiredTokenIsReplaced() async throws {
    let ec2 = EC2Model()
    let service = try await MetadataService.start(ec2.reply)
    let node = PolledNode(source(.aws, service.address))
    try await eventually("the service is not asked") { service.questions.count >= 3 }
    ec2.state.withLock { ($0.valid, $0.isInterrupted) = (nil, true) }
    try await eventually("no notice") { node.notices == [EC2Model.notice] }
    #expect(ec2.state.withLock { $0.tokens } == 2)
    #expect(node.remarks.isEmpty)
    try await node.stop()
    try await service.stop()
  }

  /// Each fault of the service, and how many remarks report it.
  @Test(arguments: [EC2Model.Fault.off, .throttled, .failing, .hopLimit, .refusingTokens])
  func aFaultyServiceIsReportedOnce(fault: EC2Model.Fault) async throws {
    let ec2 = EC2Model()
    ec2.state.withLock { ($0.fault, $0.isInterrupted) = (fault, true) }
    let service = try await MetadataService.start(ec2.reply)
    let node = PolledNode(source(.aws, service.address))
    try await eventually("the service is not asked") { service.questions.count >= 5 }
    #expect(node.notices.isEmpty)
    #expect(node.remarks.count == 1)
    ec2.state.withLock { $0.fault = nil }
    try await eventually("no notice") { node.notices == [EC2Model.notice] }
    try await node.stop()
    try await service.stop()
  }

  /// IMDSv1 has no tokens. If the hop limit drops token responses, the service may still respond without one.
  @Test(arguments: [404, 405, nil]) func aServiceWithoutTokensIsQueriedWithoutOne(status: Int?) async throws {
    let service = try await MetadataService.start { question in
      if question.method == "PUT" { return status.map { .answer($0) } ?? .hangUp }
      return question.fields["x-aws-ec2-metadata-token"] == nil ? .answer(200, EC2Model.text) : .answer(400)
    }
    let node = PolledNode(source(.aws, service.address))
    try await eventually("no notice") { node.notices == [EC2Model.notice] }
    #expect(node.remarks.isEmpty)
    try await node.stop()
    try await service.stop()
  }

  @Test func anUnreachableServiceIsReportedOnce() async throws {
    let address = NetworkAddress(host: "127.0.0.1", port: try FreePort.next())
    let node = PolledNode(source(.aws, address))
    try await eventually("no remark") { !node.remarks.isEmpty }
    let ec2 = EC2Model()
    ec2.state.withLock { $0.isInterrupted = true }
    let service = try await MetadataService.start(on: address.port, ec2.reply)
    try await eventually("no notice") { node.notices == [EC2Model.notice] }
    #expect(node.remarks.count == 1)
    try await node.stop()
    try await service.stop()
  }

  @Test func aRequestTimesOut() async throws {
    let service = try await MetadataService.start { _ in .later }
    let request = MetadataRequest(path: "/", fields: [], timeout: .milliseconds(50))
    #expect(try await PolledNode.ask(request, of: service.address) == .silence)
    try await service.stop()
  }

  // MARK: Compute Engine

  @Test func computeEngineRespondsWhenTheValueChanges() async throws {
    let isPreempted = Mutex(false)
    let service = try await MetadataService.start { question in
      guard question.fields["metadata-flavor"] == "Google" else { return .answer(403) }
      guard question.path.hasPrefix("/computeMetadata/v1/instance/preempted") else { return .answer(404) }
      if isPreempted.withLock({ $0 }) { return .answer(200, "TRUE", etag: "2f") }
      return question.path.contains("wait_for_change=true&timeout_sec=60&last_etag=1e")
        ? .later : .answer(200, "FALSE", etag: "1e")
    }
    let node = PolledNode(source(.gcp, service.address))
    try await eventually("the service is not asked") { service.questions.count >= 2 }
    #expect(node.notices.isEmpty)
    isPreempted.withLock { $0 = true }
    try await eventually("no notice") { node.notices == [.metadata(action: "preempt", time: nil)] }
    // One request for the value, one for its change.
    #expect(service.questions.count == 2)
    try await node.stop()
    try await service.stop()
  }

  // MARK: Azure

  @Test func azureIsToldWhenTheNodeIsDone() async throws {
    let events = Mutex([AzureModel.event("A", "Preempt", "other"), AzureModel.event("B", "Freeze", "machine")])
    let service = try await MetadataService.start { question in
      guard question.fields["metadata"] == "true" else { return .answer(400) }
      if question.path.hasPrefix("/metadata/instance/compute/name?") { return .answer(200, "Machine") }
      guard question.path.hasPrefix("/metadata/scheduledevents?api-version=") else { return .answer(404) }
      if question.method == "POST" { return .answer(200) }
      return .answer(200, AzureModel.document(events.withLock { $0 }))
    }
    var source = source(.azure, service.address)
    source.acknowledges = true
    let node = PolledNode(source, isHandoffPending: true)
    try await eventually("the service is not asked") { service.questions.count >= 4 }
    #expect(node.notices.isEmpty)
    events.withLock { $0.append(AzureModel.event("C", "Preempt", "machine")) }
    try await eventually("no notice") {
      node.notices == [.metadata(action: "preempt", time: "Mon, 11 Apr 2022 22:26:58 GMT")]
    }
    #expect(!service.questions.contains { $0.method == "POST" })
    node.finishHandoff()
    try await eventually("no acknowledgement") { !node.remarks.isEmpty }
    #expect(
      service.questions.filter { $0.method == "POST" }.map(\.body) == ["{\"StartRequests\":[{\"EventId\":\"C\"}]}"])
    try await node.stop()
    try await service.stop()
  }
}

/// A mock of the EC2 metadata service.
final class EC2Model: Sendable {
  /// The faults that it can simulate.
  enum Fault: Sendable { case off, throttled, failing, hopLimit, refusingTokens }

  struct State {
    var tokens = 0
    /// The token that it accepts.
    var valid: String?
    var isInterrupted = false
    var fault: Fault?
  }

  static let text = "{\"action\": \"terminate\", \"time\": \"2017-09-18T08:22:00Z\"}"
  static let notice = InterruptionNoticeSource.metadata(action: "terminate", time: "2017-09-18T08:22:00Z")

  let state = Mutex(State())

  @Sendable func reply(to question: MetadataService.Question) -> MetadataService.Reply {
    state.withLock { state in
      switch state.fault {
      case .off: return .answer(403)
      case .throttled: return .answer(429)
      case .failing: return .answer(503)
      case .hopLimit where question.method == "PUT": return .hangUp
      case .refusingTokens where question.method != "PUT": return .answer(401)
      default: break
      }
      if question.method == "PUT" {
        guard question.path == "/latest/api/token" else { return .answer(403) }
        state.tokens += 1
        state.valid = "token-\(state.tokens)"
        return .answer(200, "token-\(state.tokens)")
      }
      guard let token = question.fields["x-aws-ec2-metadata-token"], token == state.valid else { return .answer(401) }
      guard question.path == "/latest/meta-data/spot/instance-action", state.isInterrupted else { return .answer(404) }
      return .answer(200, Self.text)
    }
  }
}

/// Responses of the Azure metadata service.
enum AzureModel {
  static func event(_ id: String, _ type: String, _ machine: String) -> String {
    """
    {"EventId": "\(id)", "EventStatus": "Scheduled", "EventType": "\(type)", "ResourceType": "VirtualMachine",
     "Resources": ["\(machine)"], "NotBefore": "Mon, 11 Apr 2022 22:26:58 GMT", "Description": "", "EventSource": "Platform",
     "DurationInSeconds": -1}
    """
  }

  static func document(_ events: [String]) -> String {
    "{\"DocumentIncarnation\": \(events.count), \"Events\": [\(events.joined(separator: ", "))]}"
  }
}
