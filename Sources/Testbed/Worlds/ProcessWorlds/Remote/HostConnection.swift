import Foundation
import Glibc
import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftRuntime

/// One machine of a run, over one connection of `ssh` that all of its processes share.
///
/// The machine's agent owns the connection. When the driver exits, the agent reads EOF, kills the run's processes and
/// exits, which closes the connection.
final class HostConnection {
  /// The timeout for `ssh` to connect, and for a machine to reply.
  static let timeout = TimeSpan.seconds(20)
  /// The number of login attempts if a busy sshd drops the connection before authentication.
  private static let loginAttempts = 4

  let machine: HostMachine
  /// The address at which the other machines reach it.
  private(set) var address = ""
  /// Where processes there listen, and a port on which the agent accepts connections.
  private(set) var listeningAddress = ""
  private(set) var probePort: UInt16 = 0
  private let ports: Range<UInt16>
  /// The arguments of the agent's commands `port` and `listen`.
  var listeningPlace: String { "\(listeningAddress) \(ports.lowerBound) \(ports.upperBound)" }
  /// Why the machine became unreachable; nil while it is reachable.
  private(set) var loss: String?

  private let configuration: String?
  private let scratch: String
  private let number: Int
  private let run: String
  private let programName: String
  /// The command that connects and starts the agent.
  private let login: [String]
  private var master: PipedProcess
  private var channel: AgentChannel
  /// The remote directory that holds the program and the run, and its free bytes; nil before the login.
  private var base: (path: String, freeBytes: Int)?
  /// Which C library the program uses on the machine, as an argument for ``HostScript/start``.
  private var libc = ""
  /// The number of replies in flight that will be discarded.
  private var owed = 0
  /// The connections in addition to the agent's, and the sessions on all of them.
  private var further: [PipedProcess] = []
  private var sessions = [Sessions()]

  /// The processes that were started over one connection.
  private struct Sessions {
    struct Started {
      weak var process: PipedProcess?
    }

    var started: [Started] = []
    /// sshd allows ten sessions by default (`MaxSessions`). Lowered when it rejects one.
    var limit = 8
  }

  var clock: HostClock { channel.clock }

  /// Starts connecting. `scratch` is a directory with a short path, and `number` identifies this machine.
  init(
    _ machine: HostMachine, _ plan: HostPlan, _ program: RemoteProgram, ports: Range<UInt16>, run: String,
    scratch: String, number: Int
  )
    throws
  {
    self.machine = machine
    (self.scratch, self.number, self.run, programName) = (scratch, number, run, program.name)
    self.ports = ports
    configuration = plan.sshConfiguration
    let arrival = HostScript.line(HostScript.arrival, [plan.directory, program.name, run])
    login =
      Self.ssh(configuration, "\(scratch)/\(number).0", ["-o", "ControlMaster=yes"]) + [machine.address, arrival]
    master = try PipedProcess(login, errors: .file("\(scratch)/\(number).log"))
    channel = AgentChannel(master)
  }

  private static func ssh(_ configuration: String?, _ control: String, _ options: [String]) -> [String] {
    ["ssh"] + (configuration.map { ["-F", $0] } ?? []) + [
      "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=3",
      "-o", "ControlPersist=no", "-o", "ControlPath=\(control)", "-o", "LogLevel=ERROR", "-x", "-T",
    ] + options
  }

  // MARK: Setup

  /// Waits until the machine has accepted the login and described itself.
  func awaitLogin() throws {
    guard base == nil else { return }
    for attempt in 1... {
      do {
        while try nextLine(within: Self.timeout) != HostScript.marker {}
        break
      } catch {
        // Others may be logging in to the same jump host.
        let isBusy = said.contains("kex_exchange_identification") || said.contains("banner exchange")
        guard isBusy, attempt < Self.loginAttempts else { throw error }
        end()
        sleep(UInt32(attempt))
        unlink(log)
        master = try PipedProcess(login, errors: .file(log))
        (channel, loss) = (AgentChannel(master), nil)
      }
    }
    let line = try nextLine(within: Self.timeout)
    let words = line.split(separator: " ", maxSplits: 5, omittingEmptySubsequences: false).map(String.init)
    guard words.count == 6, words[0] == "host" else { throw refusal("found the answer \(line)") }
    let own = try ChildProcess.run(["uname", "-sm"]).output.trimmingCharacters(in: .whitespacesAndNewlines)
    guard "\(words[1]) \(words[2])" == own else {
      throw refusal("found \(words[1]) \(words[2]), expected \(own), as this machine is")
    }
    address = machine.reachedAt?.trimmingCharacters(in: ["[", "]"]) ?? words[4]
    base = (words[5], (Int(words[3]) ?? 0) << 10)
  }

  /// Copies the program if the machine has none, starts the agent, and checks that nodes there can be administered.
  func arrive(with program: RemoteProgram) throws {
    try awaitLogin()
    // Machines may share the directory, so only check for the program once the previous machine has received it.
    try send("go")
    if try nextLine(within: Self.timeout) == "lacks", let base {
      guard base.freeBytes > program.size + 64 << 20 else {
        throw refusal(
          "found \(base.freeBytes >> 20) MiB free in \(base.path), expected \((program.size >> 20) + 64) for the program"
        )
      }
      try send(program)
    }
    libc = try words("libc", 2, within: .seconds(60))[1]
    guard try nextLine(within: .seconds(60)) == "ready" else { throw refusal("its agent did not start: \(said)") }
    channel.beginComparingClocks()
    // Replies come in order, so the clocks have been compared when this returns.
    try listen()
    try checkForwarding()
  }

  private func listen() throws {
    // Behind NAT a machine does not have the address at which others reach it. `::` accepts IPv4 too, where IPv6 is enabled.
    let isIPv4 = address.allSatisfy { $0.isNumber || $0 == "." }
    listeningAddress = machine.reachedAt == nil ? address : isIPv4 ? "0.0.0.0" : "::"
    var reply = try? ask("listen \(listeningPlace)", "port", 2)
    if reply == nil, listeningAddress == "::", !address.contains(":") { listeningAddress = "0.0.0.0" }
    reply = try reply ?? ask("listen \(listeningPlace)", "port", 2)
    probePort = reply.flatMap { UInt16($0[1]) } ?? 0
  }

  /// `ssh -L` succeeds even if the server forbids it, and each connection then fails. `ssh -W` fails immediately.
  private func checkForwarding() throws {
    let result = try ChildProcess.run(client(of: 0, ["-W", "\(forwardingTarget(probePort))"]))
    guard result.end != .exit(code: 0) else { return }
    throw refusal(
      "sshd does not forward TCP connections, which the driver needs to reach nodes; check AllowTcpForwarding, "
        + "DisableForwarding and PermitOpen there (\(Self.lastLines(of: result.errors)))")
  }

  private func send(_ program: RemoteProgram) throws {
    for file in program.files {
      channel.write(Array("\(file.size) \(file.name)\n".utf8))
      let handle = try FileHandle(forReadingFrom: URL(fileURLWithPath: file.path))
      defer { try? handle.close() }
      while let chunk = try handle.read(upToCount: 1 << 20), !chunk.isEmpty {
        guard channel.write([UInt8](chunk)) else { throw refusal("it does not take the program: \(said)") }
      }
    }
    let sums = Array(program.checksums.utf8)
    channel.write(Array("\(sums.count) files\n".utf8) + sums + Array("end 0\n".utf8))
  }

  // MARK: Control commands

  /// Sends the agent a request, and returns the words of its reply, which must start with the expected word.
  func ask(_ command: String, _ word: String = "done", _ count: Int = 1) throws -> [String] {
    try send(command)
    return try words(word, count)
  }

  /// Sends the agent a command without waiting for a reply.
  func tell(_ command: String) {
    guard (try? send(command)) != nil else { return }
    owed += 1
  }

  /// Sends a control command; read its reply with ``words(_:_:within:)``.
  func send(_ command: String) throws {
    if let loss { throw refusal(loss) }
    if !channel.write(Array("\(command)\n".utf8)) { throw refusal("the connection ended: \(said)") }
  }

  /// Waits for a reply that starts with `word` and has at least `count` words.
  func words(_ word: String, _ count: Int, within span: TimeSpan = timeout) throws -> [String] {
    // A late reply must not be mistaken for the reply to the next command.
    owed += 1
    while owed > 1 {
      _ = try nextLine(within: span)
      owed -= 1
    }
    let answer = try nextLine(within: span)
    owed = 0
    let words = answer.split(separator: " ").map(String.init)
    guard words.first == word, words.count >= count else {
      throw refusal(words.first == "failed" ? String(answer.dropFirst("failed ".count)) : "found the answer \(answer)")
    }
    return words
  }

  private func nextLine(within span: TimeSpan) throws -> String {
    let deadline = MonotonicClock.now + span
    while true {
      let isClosed = channel.isClosed
      if let line = channel.nextLine() { return line }
      if isClosed {
        loss = "it does not answer: \(said)"
        throw refusal(loss!)
      }
      guard MonotonicClock.now < deadline else { throw refusal("it gives no answer within \(span): \(said)") }
      usleep(1_000)
    }
  }

  /// Checks whether the connection is still open.
  func check() {
    guard loss == nil else { return }
    while owed > 0, channel.nextLine() != nil { owed -= 1 }
    if channel.isClosed { loss = "the connection ended: \(said)" }
  }

  /// An error, prefixed with the machine's location in the spec and its address.
  func refusal(_ reason: String) -> RunError {
    RunError("\(machine.origin.text): \(machine.address): \(reason)")
  }

  /// The last error output of `ssh` and the remote shell.
  private var said: String { Self.lastLines(ofFile: log) }

  private var log: String { "\(scratch)/\(number).log" }

  private static func lastLines(ofFile path: String) -> String {
    lastLines(of: String(decoding: FileManager.default.contents(atPath: path) ?? Data(), as: UTF8.self))
  }

  private static func lastLines(of text: String) -> String {
    let last = text.split(whereSeparator: \.isNewline).suffix(3).joined(separator: "; ")
    return last.isEmpty ? "ssh said nothing" : last
  }

  // MARK: Processes

  /// Writes a file into the run's remote directory.
  func write(_ bytes: [UInt8], to name: String) throws {
    var digits: [UInt8] = []
    Hexadecimal.append(bytes, to: &digits)
    _ = try ask("file \(name) \(bytes.isEmpty ? "-" : String(decoding: digits, as: UTF8.self))")
  }

  /// Starts the program in a subdirectory of the run's directory. The returned process carries its standard streams.
  func start(_ arguments: [String], in place: String, errors: String) throws -> PipedProcess {
    let command = HostScript.line(
      HostScript.start, ["\(base?.path ?? ".")/\(run)/\(place)", "../../\(programName)", libc] + arguments)
    let logged = FileManager.default.contents(atPath: errors)?.count ?? 0
    while true {
      let known = sessions.count
      let connection = try connectionWithFreeSession()
      let process = try PipedProcess(client(of: connection) + [command], errors: .file(errors))
      if try awaitMarker(of: process) {
        sessions[connection].started.append(Sessions.Started(process: process))
        return process
      }
      guard connection < known else {
        throw refusal(
          "cannot start a process, even on a new connection; sshd's MaxSessions must be at least 2 "
            + "(\(Self.lastLines(ofFile: errors)))")
      }
      sessions[connection].limit = sessions[connection].started.count
      // Keep the rejection from being quoted later as the process's last error output.
      truncate(errors, logged)
    }
  }

  /// Discards what a login script prints; false if the session ends before the program begins.
  private func awaitMarker(of process: PipedProcess) throws -> Bool {
    guard let output = process.output else { return false }
    let marker = Array("\(HostScript.marker)\n".utf8)
    let deadline = MonotonicClock.now + Self.timeout
    var last: [UInt8] = []
    while last != marker {
      guard MonotonicClock.now < deadline else { throw refusal("it starts no process within \(Self.timeout)") }
      // One byte at a time: what follows the marker is the program's.
      var byte: UInt8 = 0
      switch withUnsafeMutableBytes(of: &byte, { Descriptor.read(output, into: $0) }) {
      case .closed: return false
      case .wouldWait: usleep(1_000)
      case .bytes: last = Array(last.suffix(marker.count - 1)) + [byte]
      }
    }
    return true
  }

  /// The command that uses an existing connection. Without that connection it must not open one of its own.
  private func client(of connection: Int, _ options: [String] = []) -> [String] {
    Self.ssh(
      configuration, "\(scratch)/\(number).\(connection)",
      ["-o", "ControlMaster=no", "-o", "ProxyCommand=false"] + options)
      + [machine.address]
  }

  /// A connection that is expected to accept one more session.
  private func connectionWithFreeSession() throws -> Int {
    for connection in sessions.indices {
      sessions[connection].started.removeAll { $0.process?.output == nil }
      if sessions[connection].started.count < sessions[connection].limit { return connection }
    }
    let path = "\(scratch)/\(number).\(sessions.count)"
    let process = try PipedProcess(
      Self.ssh(configuration, path, ["-o", "ControlMaster=yes"]) + [machine.address, "exec cat"], errors: .file(log))
    let deadline = MonotonicClock.now + Self.timeout
    while !FileManager.default.fileExists(atPath: path) {
      _ = process.takeLines()
      guard MonotonicClock.now < deadline, process.output != nil else {
        throw refusal("it takes no further connection: \(said)")
      }
      usleep(10_000)
    }
    further.append(process)
    sessions.append(Sessions())
    return sessions.count - 1
  }

  /// The address at which the remote sshd reaches a process that listens on a port.
  private func forwardingTarget(_ port: UInt16) -> NetworkAddress {
    NetworkAddress(host: machine.reachedAt == nil ? address : "127.0.0.1", port: port)
  }

  /// Forwards a local port to a remote process's port.
  func forward(_ port: UInt16, to target: UInt16) throws {
    let result = try ChildProcess.run(
      client(of: 0, ["-O", "forward", "-L", "127.0.0.1:\(port):\(forwardingTarget(target))"]))
    guard result.end == .exit(code: 0) else { throw refusal("it forwards no port: \(result.errors)") }
  }

  /// Ends the run on the machine, and closes the connection.
  func end() {
    channel.endWriting()
    master.finish(within: loss == nil && base != nil ? .seconds(20) : .zero)
    for connection in further { connection.end() }
  }
}
