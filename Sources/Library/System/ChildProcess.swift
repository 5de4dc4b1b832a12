import Glibc
import ProcessIntrinsics

/// How a process ended.
package enum ProcessEnd: Hashable, Sendable, CustomStringConvertible {
  /// With an exit code.
  case exit(code: Int32)
  /// By a signal.
  case signal(Int32)

  /// The exit status as text, such as `exit code 1`.
  package var description: String {
    switch self {
    case .exit(let code): "exit code \(code)"
    case .signal(let number): "signal \(number)"
    }
  }
}

/// A child process, which must be waited for.
package struct ChildProcess: Sendable {
  /// The process ID.
  package let number: pid_t

  /// Starts a program, looked up on the PATH, with this process's environment and in this thread's network namespace.
  ///
  /// Its standard streams are the given descriptors, or else those of this process. `listener` is its descriptor 3, and
  /// it inherits no others. With `usualSignals` no signal is blocked, and the named ones have their default action,
  /// whatever this process blocks or ignores. As the leader of its own process group it gets no Ctrl-C from the
  /// terminal, and can be killed together with its children.
  ///
  /// The error names the program.
  package init(
    _ command: [String], input: Int32? = nil, output: Int32? = nil, errors: Int32? = nil, listener: Int32? = nil,
    usualSignals: [Int32]? = nil, leadsGroup: Bool = true
  ) throws(SystemError) {
    var actions = posix_spawn_file_actions_t()
    var attributes = posix_spawnattr_t()
    posix_spawn_file_actions_init(&actions)
    posix_spawnattr_init(&attributes)
    defer {
      posix_spawn_file_actions_destroy(&actions)
      posix_spawnattr_destroy(&attributes)
    }
    for (stream, descriptor) in [input, output, errors, listener].enumerated() {
      if let descriptor { posix_spawn_file_actions_adddup2(&actions, descriptor, Int32(stream)) }
    }
    // Not every library sets close-on-exec, and a connection stays open while any process holds it.
    _ = spawned_program_closes_from(&actions, listener == nil ? 3 : 4)
    var flags = leadsGroup ? Int32(POSIX_SPAWN_SETPGROUP) : 0
    if let usualSignals {
      var signals = sigset_t()
      sigemptyset(&signals)
      posix_spawnattr_setsigmask(&attributes, &signals)
      for signal in usualSignals { sigaddset(&signals, signal) }
      posix_spawnattr_setsigdefault(&attributes, &signals)
      flags |= Int32(POSIX_SPAWN_SETSIGMASK) | Int32(POSIX_SPAWN_SETSIGDEF)
    }
    posix_spawnattr_setflags(&attributes, Int16(flags))
    var arguments: [UnsafeMutablePointer<CChar>?] = command.map { strdup($0) }
    arguments.append(nil)
    defer { for argument in arguments { free(argument) } }
    var child = pid_t()
    let code = posix_spawnp(&child, command[0], &actions, &attributes, arguments, environ)
    guard code == 0 else { throw SystemError(command[0], code) }
    number = child
  }

  /// Whether it has ended; it still has to be waited for.
  package var hasEnded: Bool {
    var info = siginfo_t()
    // If this process ignores SIGCHLD, a child that has exited is already reaped.
    return waitid(P_PID, id_t(number), &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_signo == SIGCHLD
  }

  /// Waits for it to exit; call it once. If this process ignores SIGCHLD, the result is exit code 0.
  @discardableResult
  package func wait() -> ProcessEnd {
    var status: Int32 = 0
    while waitpid(number, &status, 0) < 0, errno == EINTR {}
    let signal = status & 0x7F
    return signal == 0 ? .exit(code: (status >> 8) & 0xFF) : .signal(signal)
  }

  /// The result of a program that ran to completion.
  package struct Result: Sendable {
    /// How it ended.
    package let end: ProcessEnd
    /// What it wrote to its standard output and to its standard error, 64 KiB of each at most.
    package let output: String, errors: String
  }

  /// Runs a program to completion, with `input` as its standard input.
  package static func run(
    _ command: [String], input: String = "", usualSignals: [Int32]? = nil, leadsGroup: Bool = true
  ) throws(SystemError) -> Result {
    // In-memory files instead of pipes: no size can cause a deadlock, and nothing reaches a disk.
    let streams = (0..<3).map { _ in nameless_file_make() }
    defer { for file in streams where file >= 0 { close(file) } }
    let bytes = Array(input.utf8)
    guard streams.allSatisfy({ $0 >= 0 }), write(streams[0], bytes, bytes.count) == bytes.count,
      lseek(streams[0], 0, SEEK_SET) == 0
    else { throw SystemError("cannot create an in-memory file") }
    let child = try ChildProcess(
      command, input: streams[0], output: streams[1], errors: streams[2], usualSignals: usualSignals,
      leadsGroup: leadsGroup)
    return Result(end: child.wait(), output: text(of: streams[1]), errors: text(of: streams[2]))
  }

  private static func text(of file: Int32) -> String {
    var bytes = [UInt8](repeating: 0, count: 1 << 16)
    let count = pread(file, &bytes, bytes.count, 0)
    return String(decoding: bytes.prefix(max(0, count)), as: UTF8.self)
  }
}
