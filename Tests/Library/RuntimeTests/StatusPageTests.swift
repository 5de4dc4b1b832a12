import Foundation
import Raft
import RaftExperiment
import Testing

@testable import RaftRuntime

/// The page that a node serves about itself, and the one that it asks about its machine.
@Suite(.serialized) struct StatusPageTests {
  @Test func metricsAndStatusAreServed() async throws {
    let group = try await TestGroup.voters(1)
    _ = try await group.leader()
    let client = try RESPClient(group.clients(of: NodeID(1)))
    #expect(try client.ask("SET", "a", "1") == .status("OK"))
    let page = group.nodes[NodeID(1)]!.status!
    let metrics = try HTTPAnswer.of(page, "GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
    #expect(metrics.head.hasPrefix("HTTP/1.1 200"))
    #expect(metrics.body.contains("eraft_is_leader 1\n"))
    #expect(metrics.body.contains("# TYPE eraft_turns_total counter\n"))
    #expect(metrics.body.contains("\neraft_loop_longest_turn_seconds "))
    // What the entries take: at least the one that begins the term, and the command.
    let logBytes = try #require(metrics.body.firstMatch(of: /\neraft_log_bytes_total (\d+)/)).output.1
    #expect(try #require(Int(logBytes)) > 2 * Entry.overhead)
    for line in metrics.body.split(separator: "\n") where !line.hasPrefix("#") {
      #expect(line.split(separator: " ").count == 2, "\(line)")
    }
    let status = try HTTPAnswer.of(page, "GET /status HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
    let json = try JSONSerialization.jsonObject(with: Data(status.body.utf8)) as? [String: Any]
    #expect(json?["part"] as? String == "leader")
    #expect(json?["voters"] as? [Int] == [1])
    let missing = try HTTPAnswer.of(page, "GET /x HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
    #expect(missing.head.hasPrefix("HTTP/1.1 404"))
    let method = try HTTPAnswer.of(page, "DELETE /status HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
    #expect(method.head.hasPrefix("HTTP/1.1 405"))
    await group.stopAll()
  }

  @Test func onlyTheNodesOwnNamesAreAnswered() async throws {
    let group = try await TestGroup.voters(1) { $0.statusHosts = ["Metrics.example"] }
    let page = group.nodes[NodeID(1)]!.status!
    for (host, isAllowed) in [
      ("Host: localhost:\(page.port)\r\n", true), ("Host: 127.0.0.1\r\n", true), ("Host: [::1]:80\r\n", true),
      ("Host: metrics.example\r\n", true), ("Host: evil.example\r\n", false),
      ("Host: 127.0.0.1.evil.example\r\n", false),
      ("Host: localhost\r\nHost: evil.example\r\n", false), ("", false),
    ] {
      let answer = try HTTPAnswer.of(page, "GET /status HTTP/1.1\r\n\(host)Connection: close\r\n\r\n")
      #expect(answer.head.hasPrefix(isAllowed ? "HTTP/1.1 200" : "HTTP/1.1 421"), "\(host)")
      #expect(answer.body.contains("\"term\"") == isAllowed)
    }
    // The old version of HTTP has no such header.
    #expect(try HTTPAnswer.of(page, "GET /status HTTP/1.0\r\n\r\n").head.contains(" 200 "))
    await group.stopAll()
  }

  @Test func labelsAreEscaped() {
    var text = MetricsText()
    text.begin("m", .gauge, "Help.")
    text.sample("m", [("a", "x\"y\\z\n")], 3)
    #expect(text.text == "# HELP m Help.\n# TYPE m gauge\nm{a=\"x\\\"y\\\\z\\n\"} 3\n")
  }
}

/// An answer over a real socket.
struct HTTPAnswer {
  var head: String
  var body: String

  static func of(_ address: NetworkAddress, _ request: String) throws -> HTTPAnswer {
    let client = try RESPClient(address)
    try client.send(raw: Array(request.utf8))
    let text = client.readToEnd()
    let parts = text.components(separatedBy: "\r\n\r\n")
    return HTTPAnswer(head: parts[0], body: parts.dropFirst().joined(separator: "\r\n\r\n"))
  }
}
