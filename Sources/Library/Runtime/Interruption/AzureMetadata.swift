import Foundation
import Raft

/// The client logic for Azure's metadata service.
///
/// See "Azure Metadata Service: Scheduled Events for Linux VMs". A spot eviction is an event of type `Preempt`,
/// announced at least 30 seconds ahead. Machines in a set see each other's events, so the machine's own name must be
/// among the event's resources. The first response may take two minutes. An acknowledged event may start before
/// `NotBefore`.
struct AzureMetadata: Sendable {
  private static let events = "/metadata/scheduledevents?api-version=2020-07-01"
  private static let fields = [MetadataRequest.Field(name: "Metadata", value: "true")]

  /// The machine's name, asked for first.
  private var machine: String?
  private var isAwake = false
  private var event: Event?

  var request: MetadataRequest {
    guard machine != nil else {
      return MetadataRequest(
        path: "/metadata/instance/compute/name?api-version=2021-02-01&format=text", fields: Self.fields)
    }
    return MetadataRequest(path: Self.events, fields: Self.fields, timeout: .seconds(isAwake ? 10 : 150))
  }

  /// The request that lets the event start early; nil if there is no event or it has started.
  var acknowledgement: MetadataRequest? {
    guard let event, event.status == "Scheduled",
      let body = try? JSONEncoder().encode(["StartRequests": [["EventId": event.id]]])
    else { return nil }
    return MetadataRequest(
      method: .post, path: Self.events, fields: Self.fields + [.init(name: "Content-Type", value: "application/json")],
      body: String(decoding: body, as: UTF8.self), timeout: .seconds(10))
  }

  mutating func handleResponse(_ answer: MetadataResponse) -> MetadataOutcome {
    guard case .response(200, _, let body) = answer else { return .trouble(MetadataError(answer)) }
    guard let machine else {
      let name = body.trimmingCharacters(in: .whitespacesAndNewlines)
      guard !name.isEmpty else { return .trouble(.notUnderstood) }
      self.machine = name
      return .askMore
    }
    isAwake = true
    guard let document = try? JSONDecoder().decode(Document.self, from: Data(body.utf8)) else {
      return .trouble(.notUnderstood)
    }
    event = document.events.first { event in
      event.type == "Preempt" && event.machines.contains { $0.caseInsensitiveCompare(machine) == .orderedSame }
    }
    guard let event else { return .nothing }
    // It is blank once the event has begun.
    let time = event.notBefore.flatMap { $0.isEmpty ? nil : String($0.prefix(64)) }
    return .notice(.metadata(action: "preempt", time: time))
  }

  private struct Document: Decodable {
    var events: [Event]

    enum CodingKeys: String, CodingKey { case events = "Events" }
  }

  private struct Event: Decodable {
    var id: String
    var type: String
    var status: String
    var machines: [String]
    var notBefore: String?

    enum CodingKeys: String, CodingKey {
      case id = "EventId"
      case type = "EventType"
      case status = "EventStatus"
      case machines = "Resources"
      case notBefore = "NotBefore"
    }
  }
}
