import Foundation
import Raft
import RaftBase
import RaftPolicies
import Testing

@Suite(.serialized) struct ExternalPolicyTests {
  static let dismissal = #"[{"action":"dismiss","node":7,"reason":"because"}]"#

  @Test("The actions in a command's replies are its decisions, epoch by epoch")
  func answers() {
    let policy = Support.shell(
      #"while read -r line; do n=$((n+1)); echo "[{\"action\":\"dismiss\",\"node\":$n,\"reason\":\"r\"}]"; done"#)
    for epoch in 1...5 {
      let actions = policy.decide(Support.observation(epoch: epoch))
      #expect(actions == [ProposedAction(.dismiss(NodeID(UInt32(epoch))), because: "r")])
    }
    #expect(policy.takeFaults().isEmpty)
  }

  @Test("A command reads the observation that was sent")
  func observationArrives() {
    let policy = Support.shell(
      #"read -r line; case "$line" in '{"epoch":42,'*) echo '\#(Self.dismissal)';; *) echo '[]';; esac; read -r x"#)
    #expect(policy.decide(Support.observation(epoch: 42)).count == 1)
  }

  @Test("Garbage is a fault of its epoch; the third in a row restarts the command, and three more disable it")
  func garbage() {
    let policy = Support.shell("while read -r line; do echo 'hello'; done")
    var faults: [PolicyFault] = []
    for _ in 0..<8 {
      #expect(policy.decide(Support.observation()).isEmpty)
      faults += policy.takeFaults()
    }
    #expect(faults.count == 7)
    #expect(faults.dropLast().allSatisfy { if case .badAnswer = $0 { true } else { false } })
    #expect(faults.last == .leftOff)
  }

  @Test("One valid reply resets the fault count")
  func countStartsAgain() {
    let policy = Support.shell(
      "while read -r line; do n=$((n+1)); if [ $((n % 3)) = 0 ]; then echo '[]'; else echo '?'; fi; done")
    var faults: [PolicyFault] = []
    for _ in 0..<12 {
      _ = policy.decide(Support.observation())
      faults += policy.takeFaults()
    }
    #expect(faults.count == 8 && !faults.contains(.leftOff))
  }

  @Test("A command that exits is restarted once, and its exit code and last output are reported")
  func crash() {
    let policy = Support.shell("read -r line; echo 'it broke' >&2; exit 3")
    #expect(policy.decide(Support.observation()).isEmpty)
    let ended = PolicyFault.ended(.exit(code: 3), lastWords: "it broke")
    #expect(policy.takeFaults() == [ended])
    #expect(policy.decide(Support.observation()).isEmpty)
    #expect(policy.takeFaults() == [ended, .leftOff])
    #expect(policy.decide(Support.observation()).isEmpty)
    #expect(policy.takeFaults().isEmpty)
  }

  @Test("A command that replies once and exits replies again after its restart")
  func endsAfterAnswer() {
    let policy = Support.shell("read -r line; echo '\(Self.dismissal)'")
    #expect(policy.decide(Support.observation()).count == 1)
    Thread.sleep(forTimeInterval: 0.3)
    #expect(policy.decide(Support.observation()).isEmpty)
    #expect(policy.takeFaults() == [.ended(.exit(code: 0), lastWords: "")])
    #expect(policy.decide(Support.observation()).count == 1)
  }

  @Test("A command killed by a signal is reported as killed")
  func killed() {
    let policy = Support.shell("read -r line; kill -9 $$")
    _ = policy.decide(Support.observation())
    #expect(policy.takeFaults() == [.ended(.signal(9), lastWords: "")])
  }

  @Test("A missing command is a fault, not a crash")
  func absent() {
    let policy = ExternalPolicy(.init(command: ["/nonexistent/policy"]))
    for _ in 0..<3 { #expect(policy.decide(Support.observation()).isEmpty) }
    let faults = policy.takeFaults()
    #expect(faults.count == 3 && faults.last == .leftOff)
    #expect(faults.first?.description.contains("/nonexistent/policy") == true)
    let empty = ExternalPolicy(.init(command: []))
    #expect(empty.decide(Support.observation()).isEmpty)
    #expect(empty.takeFaults().count == 1)
  }

  @Test func aScriptThatCannotBeExecutedGetsAdvice() throws {
    let script = FileManager.default.temporaryDirectory.appendingPathComponent("\(UUID()).py")
    try Data().write(to: script)
    defer { try? FileManager.default.removeItem(at: script) }
    let policy = ExternalPolicy(.init(command: [script.path]))
    #expect(policy.decide(Support.observation()).isEmpty)
    #expect(policy.takeFaults().first?.description.contains("python3 \(script.path)") == true)
  }

  @Test("A late reply is not mistaken for the next epoch's")
  func lateAnswer() {
    let policy = Support.shell(
      #"""
      while read -r line; do
        n=$((n+1)); if [ $n = 1 ]; then sleep 1.2; fi
        echo "[{\"action\":\"dismiss\",\"node\":$n,\"reason\":\"r\"}]"
      done
      """#, timeout: .milliseconds(600))
    #expect(policy.decide(Support.observation()).isEmpty)
    #expect(policy.takeFaults() == [.timedOut(milliseconds: 600)])
    Thread.sleep(forTimeInterval: 1.5)
    #expect(policy.decide(Support.observation()) == [ProposedAction(.dismiss(NodeID(2)), because: "r")])
  }

  @Test("A command that never replies or never reads times out, and is eventually disabled")
  func timeouts() {
    for script in ["sleep 60", "while read -r line; do :; done"] {
      let policy = Support.shell(script, timeout: .milliseconds(60))
      var faults: [PolicyFault] = []
      let clock = ContinuousClock()
      let took = clock.measure {
        for _ in 0..<10 {
          #expect(policy.decide(Support.observation()).isEmpty)
          faults += policy.takeFaults()
        }
      }
      #expect(faults == Array(repeating: .timedOut(milliseconds: 60), count: 6) + [.leftOff])
      #expect(took < .seconds(20))
    }
  }

  @Test("An endless line is a fault, and its remainder is not mistaken for a reply")
  func endlessLine() {
    let policy = ExternalPolicy(
      .init(
        command: [
          "sh", "-c", "read -r l; head -c 300000 /dev/zero | tr '\\0' x; echo; while read -r l; do echo '[]'; done",
        ], timeout: .seconds(20), longestAnswer: 1_000))
    #expect(policy.decide(Support.observation()).isEmpty)
    #expect(policy.takeFaults() == [.answerTooLong(limit: 1_000)])
    _ = policy.decide(Support.observation())
    #expect(policy.takeFaults().isEmpty)
  }

  @Test("No amount of unsolicited output is mistaken for a reply")
  func unasked() {
    let said = FileManager.default.temporaryDirectory.appendingPathComponent("eraft-\(UUID().uuidString)")
    defer { try? FileManager.default.removeItem(at: said) }
    let policy = Support.shell(
      #"""
      read -r line; echo '[]'
      head -c 500000 /dev/zero | tr '\0' '\n'; : > '\#(said.path)'
      while read -r line; do echo '\#(Self.dismissal)'; done
      """#)
    #expect(policy.decide(Support.observation()).isEmpty)
    for _ in 0..<3_000 where !FileManager.default.fileExists(atPath: said.path) { Thread.sleep(forTimeInterval: 0.01) }
    #expect(policy.decide(Support.observation()).count == 1)
    #expect(policy.takeFaults().isEmpty)
  }

  @Test("A flood on standard error neither blocks the command nor fills memory")
  func loudErrors() {
    let policy = Support.shell(
      "while read -r l; do head -c 2000000 /dev/zero | tr '\\0' e >&2; echo '[]'; done")
    for _ in 0..<3 { _ = policy.decide(Support.observation()) }
    #expect(policy.takeFaults().isEmpty)
  }

  @Test("The command's child processes end with the policy")
  func childrenEnd() throws {
    let file = FileManager.default.temporaryDirectory.appendingPathComponent("eraft-\(UUID().uuidString)")
    defer { try? FileManager.default.removeItem(at: file) }
    do {
      let policy = Support.shell("sleep 300 & echo $! > '\(file.path)'; while read -r l; do echo '[]'; done")
      _ = policy.decide(Support.observation())
      #expect(policy.takeFaults().isEmpty)
    }
    let text = try String(contentsOf: file, encoding: .utf8).trimmingCharacters(in: .whitespacesAndNewlines)
    let pid = try #require(Int32(text))
    // It may linger as a zombie until init reaps it.
    var isGone = false
    for _ in 0..<100 where !isGone {
      let state = try? String(contentsOfFile: "/proc/\(pid)/stat", encoding: .utf8)
      isGone = kill(pid, 0) != 0 || state?.split(separator: " ").dropFirst(2).first == "Z"
      if !isGone { Thread.sleep(forTimeInterval: 0.02) }
    }
    #expect(isGone)
  }
}
