import Foundation
import RaftTraces
import Testing

/// Policies in runs with real processes, started by the `eraft` binary.
@Suite(.serialized) struct RealPolicyTests {
  @Test func autopilotReplacesACrashedVoterBetweenEpochs() async throws {
    let run = try RealProgram(
      """
      duration: 12s
      system: geo-raft
      spot: {start_up: 0s, boot: 0s}
      faults: [{at: 3s, crash: follower}]
      policy: {name: autopilot, epoch: 11s, record: true, params: {minimum: 1}}
      """)
    #expect(try await run.finish() == 0, "\(run.text)")
    let crashed = try #require(try run.rows(FaultRow.self).first?.resolved)
    let replacement = try #require(try run.rows(ActionRow.self).first { $0.action == "replace-voter" })
    #expect(replacement.target?.hasPrefix(crashed) == true && replacement.outcome == .done && replacement.epoch == 0)
    let observations = try String(contentsOfFile: run.directory + "/observations.jsonl", encoding: .utf8)
    #expect(observations.contains(#""kind":"voter-unhealthy""#) && observations.contains(#""kind":"ready""#))
  }

  @Test func aNewLeaderIsHealthyAfterALongTimeWithoutOne() async throws {
    let run = try RealProgram(
      """
      duration: 12s
      faults: [{at: 3s, crash: follower, restart_after: 3s}, {at: 3s, crash: leader}]
      policy: {name: external, epoch: 11s, wake: [leader-change], command: [sh, -c, "while read l; do echo []; done"]}
      """)
    #expect(try await run.finish() == 0, "\(run.text)")
    let observations = try String(contentsOfFile: run.directory + "/observations.jsonl", encoding: .utf8)
    let leaders = observations.matches(of: /"leader":true[^}]*"healthy":(\w+)/).map { String($0.1) }
    #expect(leaders.count >= 2 && Set(leaders) == ["true"])
  }

  @Test func aPolicySeesLoadBeforeAnyWindowHasEnded() async throws {
    let run = try RealProgram("duration: 7s\nrecord: {windows: 7s}\npolicy: {name: static, epoch: 3s, record: true}")
    #expect(try await run.finish() == 0, "\(run.text)")
    let observations = try String(contentsOfFile: run.directory + "/observations.jsonl", encoding: .utf8)
    let epoch = try #require(observations.split(separator: "\n").last { $0.contains(#""trigger":"epoch""#) })
    #expect(epoch.contains(try Regex(#""egress_bytes_per_second":[1-9][0-9.]*,"reads_per_second""#)), "\(epoch)")
  }

  @Test func aPolicyThatCannotStartIsExitCode2() async throws {
    let run = try RealProgram(
      "duration: 5s\npolicy: {name: external, epoch: 1s, timeout: 60s, command: [sh, missing.sh]}", world: "simulated")
    #expect(try await run.finish() == 2)
    #expect(run.text.contains("missing.sh") && !run.text.contains("verdict"), "\(run.text)")
  }
}
