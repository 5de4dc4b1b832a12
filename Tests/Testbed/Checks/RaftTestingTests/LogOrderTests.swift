import Raft
import Testing

@testable import RaftTesting

@Suite("Log order as a linearizability witness")
struct LogOrderTests {
  /// A call that spans a range of milliseconds.
  private func call(_ step: Step, _ times: ClosedRange<Int64>, _ answer: UInt8?) -> ClientCall {
    ClientCall(
      step: step, started: .zero + .milliseconds(times.lowerBound),
      ended: answer == nil ? nil : .zero + .milliseconds(times.upperBound), answer: answer.map { [$0] })
  }

  /// Checks calls of a counter whose commands add 1, and whose queries ask for the sum.
  private func defect(_ commands: [ClientCall], _ queries: [ClientCall] = []) -> TrialFailure.Defect? {
    var count: UInt8 = 0
    return LogOrderCheck(commands: commands, queries: queries).contradiction(
      apply: { _ in
        count += 1
        return [count]
      }, answer: { _ in [count] })?.defect
  }

  private let add = Step.command([1])
  private let sum = Step.query([])

  @Test("Results pass only if a single copy would give them in log order")
  func answers() {
    #expect(defect([call(add, 0...2, 1), call(add, 1...3, 2)]) == nil)
    #expect(defect([call(add, 0...2, nil), call(add, 1...3, 2)]) == nil)
    #expect(defect([call(add, 0...2, 2), call(add, 1...3, 1)]) == .notLinearizable)
  }

  @Test("A command takes effect before any call that starts after it ends")
  func time() {
    #expect(defect([call(add, 4...5, 1), call(add, 0...2, 2)]) == .notLinearizable)
    #expect(defect([call(add, 4...5, 1), call(add, 0...4, 2)]) == nil)
  }

  @Test("A query sees a state that was current during the call")
  func queries() {
    let commands = [call(add, 0...1, 1), call(add, 4...6, 2)]
    #expect(defect(commands, [call(sum, 2...3, 1)]) == nil)
    #expect(defect(commands, [call(sum, 2...3, 0)]) == .notLinearizable)
    #expect(defect(commands, [call(sum, 2...3, 2)]) == .notLinearizable)
    #expect(defect(commands, [call(sum, 5...7, 1)]) == nil)
    #expect(defect(commands, [call(sum, 5...7, 2)]) == nil)
    #expect(defect(commands, [call(sum, 7...8, 1)]) == .notLinearizable)
  }

  @Test("A query sees no older state than one that ended before it began")
  func queriesInOrder() {
    let commands = [call(add, 0...9, 1)]
    #expect(defect(commands, [call(sum, 1...2, 0), call(sum, 3...4, 1)]) == nil)
    #expect(defect(commands, [call(sum, 1...2, 1), call(sum, 3...4, 0)]) == .notLinearizable)
    #expect(defect(commands, [call(sum, 1...3, 1), call(sum, 2...4, 0)]) == nil)
  }
}
