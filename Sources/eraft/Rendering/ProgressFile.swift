import ArgumentParser
import Foundation
import RaftBase
import RaftExperiment
import Synchronization

/// The file of `--progress-file`, which other programs poll. It is replaced atomically, so they never read half of it.
final class ProgressFile: Sendable {
  enum Unit: String {
    case runs
    case seconds = "s"
  }

  static var help: ArgumentHelp {
    ArgumentHelp("Keep the progress in this file, as a JSON object with done, total, unit and out.", valueName: "path")
  }

  /// The shortest time between two updates, in seconds.
  private static let period = 0.25

  private struct State {
    var done = 0.0
    var writtenAt = -Double.infinity
    var hasWarned = false
  }

  private let path: String
  private let total: Double
  private let unit: Unit
  private let out: String
  private let state = Mutex(State())

  /// Rejects an unusable path before the command changes anything.
  static func validate(_ path: String?) throws {
    guard let path else { return }
    var facts = stat()
    // Renaming would replace a device or a link, such as /dev/stdout, instead of writing to it.
    guard !path.isEmpty, lstat(path, &facts) != 0 || facts.st_mode & S_IFMT == S_IFREG else {
      throw ValidationError("--progress-file: '\(path)' is not a regular file")
    }
    let directory = URL(fileURLWithPath: path).deletingLastPathComponent().path
    guard access(directory + "/", W_OK) == 0 else {
      throw ValidationError("--progress-file: cannot write to \(directory): \(SystemError.reason())")
    }
  }

  init(path: String, total: Double, unit: Unit, out: String) {
    (self.path, self.total, self.unit, self.out) = (path, total, unit, URL(fileURLWithPath: out).path)
  }

  /// Records the progress, and writes it unless the last update is too recent.
  func update(done: Double, wallSeconds: Double) {
    state.withLock { state in
      // Reports of concurrent runs can overtake each other.
      state.done = max(state.done, done)
      guard wallSeconds - state.writtenAt >= Self.period else { return }
      state.writtenAt = wallSeconds
      write(&state)
    }
  }

  /// Writes the final progress, by default the last that was recorded.
  func finish(done: Double? = nil) {
    state.withLock { state in
      state.done = done ?? state.done
      write(&state)
    }
  }

  private func write(_ state: inout State) {
    var json = JSONWriter(isSpaced: true)
    json.object { json in
      for (name, value) in [("done", state.done), ("total", total)] {
        switch unit {
        case .runs: json.integer(name, Int(value))
        case .seconds: json.fixed(name, Int64((value * 1_000).rounded()), decimals: 3)
        }
      }
      json.string("unit", unit.rawValue)
      json.string("out", out)
    }
    do {
      try Data(json.bytes + [UInt8(ascii: "\n")]).write(to: URL(fileURLWithPath: path), options: .atomic)
    } catch {
      // The results matter more than the progress, so the command continues.
      if !state.hasWarned { StandardError.write("eraft: warning: --progress-file: \(ErrorText.message(error))\n") }
      state.hasWarned = true
    }
  }
}
