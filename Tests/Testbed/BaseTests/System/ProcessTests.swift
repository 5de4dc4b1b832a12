import Foundation
import Raft
import RaftBase
import Testing

@Suite("Processes")
struct ProcessTests {
  @Test("exit codes and signals are told apart")
  func ends() throws {
    #expect(try ChildProcess.run(["sh", "-c", "exit 3"]).end == .exit(code: 3))
    #expect(try ChildProcess.run(["sh", "-c", "kill -KILL $$"]).end == .signal(SIGKILL))
  }

  @Test("a program reads its input to the end, and its output and errors are kept apart")
  func streams() throws {
    let result = try ChildProcess.run(["sh", "-c", "cat; echo no >&2"], input: "yes")
    #expect((result.output, result.errors) == ("yes", "no\n"))
    #expect(result.end == .exit(code: 0))
  }

  @Test("the error for a missing program names it and the reason")
  func missing() {
    let error = #expect(throws: SystemError.self) { try ChildProcess.run(["/no/program"]) }
    #expect(error == SystemError("/no/program", ENOENT))
    #expect(error?.description == "/no/program: no such file or directory")
  }

  @Test("a line-oriented program replies, and exits once its input is closed")
  func lines() throws {
    let process = try PipedProcess(["sed", "-u", "s/^/heard /"], errors: .file("/dev/null"))
    process.send("one")
    process.send("two")
    var lines: [String] = []
    while lines.count < 2, process.output != nil { lines += process.takeLines() }
    #expect(lines == ["heard one", "heard two"])
    #expect(process.finish(within: nil) == .exit(code: 0))
    #expect(process.output == nil)
    process.send("three")
  }

  @Test("a program that times out is killed with its descendants", .timeLimit(.minutes(1)))
  func killing() throws {
    let process = try PipedProcess(["sh", "-c", "sleep 600 & echo $!; wait"], errors: .pipe)
    var lines: [String] = []
    while lines.isEmpty, process.output != nil { lines += process.takeLines() }
    let grandchild = try #require(lines.first.flatMap(Int32.init))
    #expect(process.finish(within: .zero) == .signal(SIGKILL))
    #expect(process.finish(within: .zero) == .signal(SIGKILL), "it is asked only once")
    // Its new parent may not reap it immediately: it is gone, or it is a zombie.
    while let status = try? String(contentsOfFile: "/proc/\(grandchild)/stat", encoding: .utf8),
      !status.contains(") Z ")
    {
      usleep(1_000)
    }
  }

  @Test("a child inherits only the descriptors that are passed to it")
  func inheritance() throws {
    let pipe = try PipeEnds()
    defer { close(pipe.read) }
    Descriptor.makeNonBlocking(pipe.read)
    let process = try PipedProcess(["cat"], errors: .shared)
    close(pipe.write)
    var byte: [UInt8] = [0]
    let isClosed = eventually { byte.withUnsafeMutableBytes { Descriptor.read(pipe.read, into: $0) } == .closed }
    #expect(isClosed, "nobody else holds the other end")
    #expect(process.finish(within: nil) == .exit(code: 0))
  }

  @Test("a child does not inherit descriptors that lack close-on-exec either")
  func closing() throws {
    let descriptor = open("/dev/null", O_RDONLY)
    defer { close(descriptor) }
    #expect(fcntl(descriptor, F_GETFD) == 0)
    #expect(try ChildProcess.run(["test", "-e", "/proc/self/fd/\(descriptor)"]).end == .exit(code: 1))
    let heir = try PipedProcess(["readlink", "/proc/self/fd/3"], errors: .shared, listener: descriptor)
    var lines: [String] = []
    while lines.isEmpty, heir.output != nil { lines += heir.takeLines() }
    #expect(lines == ["/dev/null"])
  }
}
