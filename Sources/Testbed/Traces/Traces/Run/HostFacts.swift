import RaftBase

/// The machine and the compiler: the only inputs besides spec, seed and version that can affect a run's output.
package struct HostFacts: Hashable, Sendable {
  /// The operating system, such as `Linux`.
  package var system: String
  /// The CPU architecture, such as `x86_64`.
  package var architecture: String
  /// The compiler, such as `6.3`.
  package var swift: String
  /// The build ID that the linker gave the program; nil if it has none, and in runs of releases before 0.3.
  package var build: String?
  /// In a run of real processes: the driver's CPU cores, and its machine's highest one-minute load average.
  package var cores: Int?
  package var load: Double?

  package init(system: String, architecture: String, swift: String, build: String? = nil) {
    self.system = system
    self.architecture = architecture
    self.swift = swift
    self.build = build
  }

  /// The facts of this machine and this build.
  package static var current: HostFacts {
    let facts = POSIX.system()
    return HostFacts(system: facts.name, architecture: facts.machine, swift: compiler, build: buildID)
  }

  /// From the ELF note `NT_GNU_BUILD_ID`, which follows the program headers: a checksum would have to read the whole program.
  private static let buildID: String? = {
    guard var input = try? InputBytes(path: CurrentExecutable.link, limit: 1 << 16), (try? input.fill()) == true else {
      return nil
    }
    let head = Array(input.bytes[input.range].prefix(4_096))
    let typeAndName: [UInt8] = [3, 0, 0, 0] + Array("GNU\0".utf8)
    guard let note = head.firstRange(of: typeAndName), note.lowerBound >= 4 else { return nil }
    let id = head[note.upperBound...].prefix(min(Int(head[note.lowerBound - 4]), 8))
    return id.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
  }()

  private static var compiler: String {
    #if compiler(>=6.5)
      "6.5 or later"
    #elseif compiler(>=6.4)
      "6.4"
    #elseif compiler(>=6.3)
      "6.3"
    #elseif compiler(>=6.2)
      "6.2"
    #else
      "6.1"
    #endif
  }
}
