import Foundation
import RaftBase
import RaftExperiment
import Testing

@testable import RaftTraceImport

@Suite("Importing request logs")
struct ImportLogTests {
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  private func shell(_ script: String) throws {
    try #require(ChildProcess.run(["sh", "-ec", "cd \"$0\"; " + script, scratch.path]).end == .exit(code: 0))
  }

  private func worldCup(_ name: String, _ requests: [(second: UInt32, count: Int)]) throws -> String {
    var data = Data()
    for (second, count) in requests {
      let record = withUnsafeBytes(of: (893_971_817 + second).bigEndian) { Data($0) } + Data(count: 16)
      for _ in 0..<count { data.append(record) }
    }
    try data.write(to: URL(fileURLWithPath: "\(scratch.path)/\(name)"))
    return "\(scratch.path)/\(name)"
  }

  @Test func worldCupRecordsAreCountedAcrossChunksAndFiles() throws {
    let (first, second) = (try worldCup("a", [(0, 60_000), (1, 2)]), try worldCup("b", [(3, 1), (1, 1)]))
    try shell("gzip -k a; head -c 900 a.gz >a.cut; head -c 30 b >b.cut")
    let both = try ImportedFiles(paths: [second, first + ".gz", worldCup("empty", [])])
    both.gives("0,60000 1,3 2,0 3,1 4,0", warning: "empty")
    #expect(both.text.contains(sha256Hex(Array(try Data(contentsOf: URL(fileURLWithPath: first + ".gz"))))))
    try ImportedFiles(paths: [first], "--step 2s").gives("0,30001 2,0")
    try ImportedFiles(paths: [second, worldCup("late", [(901, 1)])]).gives(
      "0,1 1,0 2,1 3,0 900,1 901,0", warning: "missing")
    for path in [first, second] { try ImportedFiles(paths: [path + ".cut"]).fails(with: "truncated") }
    try ImportedFiles(paths: [second, second]).fails(with: "each file once")
    try ImportedFiles(paths: [second], "--where a=b").fails(with: "does not apply")
    #expect(throws: UserFileError.self) { try SourceStream(path: first + ".gz").readAll(atMost: 1_000) }
  }

  @Test func worldCupAsText() throws {
    try ImportedFiles(["period,count\n1998-04-30 21:30:00,60\n1998-04-30 21:31:00,120"]).gives("0,1 60,2")
    try ImportedFiles(["period,count,note\n1998-04-30 21:30,,a\n1998-04-30 21:31,,b"]).fails(with: "no values")
    let line = "7 - - [30/Apr/1998:21:30:17 +0000] \"GET / HTTP/1.0\" 200 99\r\n"
    let later = line.replacing("21:30:17 +00", with: "23:30:18 +02")
    try ImportedFiles([String(repeating: line, count: 20_000) + "?\n" + later]).gives(
      "0,20000 1,1 2,0", warning: "line 20001")
    try ImportedFiles([line + "?\n"]).fails(with: "line 2")
  }

  @Test func aCallGraphIsOneRequest() throws {
    let path = try scratch.file(
      "calls",
      """
      ,traceid,timestamp,rpcid,um,rpctype,dm,interface,rt
      0,t1,301200,0.1.1,a,db,store,,1
      1,t2,300100,0.1,(?),http,a,,5
      2,t1,300900,0.1,(?),http,a,,-7
      3,t3,301000,0.1,(?),http,a,,2
      """)
    try shell("tar -czf calls.tar.gz calls")
    try ImportedFiles(paths: [path + ".tar.gz"]).gives("0,2 1,1 2,0", warning: "sample")
    try ImportedFiles(paths: [path], "--where dm=store").gives("0,1 1,0", warning: "sample")
  }

  @Test func callRatesAreSummedOverContainers() throws {
    let rates = """
      ,timestamp,msname,msinstanceid,metric,value
      0,60000,a,a1,providerRPC_MCR,4
      1,0,a,a1,providerRPC_MCR,0.1
      2,0,a,a2,providerRPC_MCR,0.2
      3,0,b,b1,providerRPC_MCR,10
      4,0,b,b1,providerRPC_MCR,10
      5,0,a,a1,providerRPC_RT,99
      """
    try ImportedFiles([rates]).fails(with: "--where msname=b")
    try ImportedFiles([rates], "--where msname=a").gives("0,0.3 60,4", warning: "providerRPC_MCR")
    try ImportedFiles([rates], "--sum").gives("0,10.3 60,4", warning: "duplicates")
    try ImportedFiles([rates], "--value-column providerRPC_RT").fails(with: "a call rate")
    try ImportedFiles([rates.replacing(",", with: ", ")], "--sum").gives("0,10.3 60,4", warning: "duplicates")
    try ImportedFiles([rates.replacing(",", with: ";")], "--sum").fails(with: "in another form")
    let wide = "timestamp,msname,msinstanceid,providerrpc_mcr,http_mcr\n0,a,a1,0.5,7e-12\n60000,a,a1,0.5,0.25"
    try ImportedFiles([wide], "--value-column http_mcr").gives("0,7e-12 60,0.25", warning: "normalized")
  }

  @Test func blockTrace() throws {
    let trace = ["0,R,0,4096,1577808000000626\n1,W,0,512,1577808000900000\n0,W,0,512,1577808001000000\n"]
    try ImportedFiles(trace).gives("0,2 1,1 2,0")
    try ImportedFiles(trace, "--where opcode=W").gives("0,1 2,0")
  }
}
