import Foundation

/// A membership policy that is its own command, for `eraft run`, `sweep` and `evaluate`.
///
/// ```swift
/// @main struct OneObserver: Policy {
///   mutating func decide(_ observation: Observation) -> [Action] { ... }
/// }
/// ```
///
/// The command reads observations from standard input. `COMMAND --replay RUN_DIRECTORY --decision N` instead replays a
/// recorded run up to one decision; under a debugger, `breakpoint set -n replayedDecision` stops before it.
public protocol Policy {
  init()

  /// Called at the end of each epoch. Returns the actions in order of priority.
  mutating func decide(_ observation: Observation) throws -> [Action]

  /// Called between epochs, for the events in the spec's `policy.wake`. Does nothing by default.
  mutating func react(to observation: Observation) throws -> [Action]
}

extension Policy {
  /// Does nothing.
  public mutating func react(to observation: Observation) throws -> [Action] { [] }

  /// The reply to one line of the protocol.
  public mutating func reply(to line: String) throws -> String {
    let decoder = JSONDecoder()
    decoder.keyDecodingStrategy = .convertFromSnakeCase
    let observation = try decoder.decode(Observation.self, from: Data(line.utf8))
    let actions = observation.trigger == .epoch ? try decide(observation) : try react(to: observation)
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    return String(decoding: try encoder.encode(actions), as: UTF8.self)
  }

  /// The reply to one decision of a recorded run, after the earlier ones have rebuilt the policy's state.
  public static func replay(decision: Int, inRun directory: String) throws -> String {
    let path = "\(directory)/observations.jsonl"
    let lines = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n").map(String.init)
    guard lines.indices.contains(decision) else {
      throw PolicyCommandError(description: "\(path): found \(lines.count) decisions, expected decision \(decision)")
    }
    var policy = Self()
    for line in lines[..<decision] { _ = try policy.reply(to: line) }
    return try replayedDecision(&policy, lines[decision])
  }

  /// Runs the command. Replies go to standard output, and whatever the policy prints goes to standard error.
  public static func main() {
    let replies = FileHandle(fileDescriptor: dup(STDOUT_FILENO))
    dup2(STDERR_FILENO, STDOUT_FILENO)
    func send(_ line: String) throws {
      fflush(nil)
      try replies.write(contentsOf: Data((line + "\n").utf8))
    }
    do {
      guard let request = try ReplayRequest(arguments: CommandLine.arguments) else {
        var policy = Self()
        while let line = readLine() { try send(try policy.reply(to: line)) }
        return
      }
      try send(try replay(decision: request.decision, inRun: request.directory))
    } catch {
      fflush(nil)
      FileHandle.standardError.write(Data("\(error)\n".utf8))
      exit(2)
    }
  }
}

/// The options `--replay RUN_DIRECTORY --decision N`. Other arguments are the policy's own.
struct ReplayRequest {
  let directory: String
  let decision: Int

  /// Nil without `--replay`.
  init?(arguments: [String]) throws {
    func value(of option: String) -> String? {
      if let index = arguments.firstIndex(of: option) { return arguments.dropFirst(index + 1).first ?? "" }
      return arguments.first { $0.hasPrefix(option + "=") }.map { String($0.dropFirst(option.count + 1)) }
    }
    guard let directory = value(of: "--replay") else { return nil }
    guard !directory.isEmpty, let decision = value(of: "--decision").flatMap({ Int($0) }) else {
      throw PolicyCommandError(description: "--replay needs a run directory and --decision N")
    }
    (self.directory, self.decision) = (directory, decision)
  }
}

/// A symbol for a debugger to stop at.
@inline(never)
private func replayedDecision(_ policy: inout some Policy, _ line: String) throws -> String {
  try policy.reply(to: line)
}

private struct PolicyCommandError: Error, CustomStringConvertible {
  let description: String
}
