import ArgumentParser
import Foundation
import RaftExperiment
import RaftExperimentEngine
import RaftSimulatedWorld
import Testing

@testable import RaftSweeps
@testable import eraft

@Suite("What fits this machine")
struct HostLimitsTests {
  private static let head = "name: tiny\nsites: [us-east-1]\ngroup: {voters: {us-east-1: 3}}\n"

  private func spec(_ keys: String) throws -> ExperimentSpec { try SpecLoader.parse(Self.head + keys).spec }

  @Test("A refusal names the keys with which the run fits")
  func advice() throws {
    let long = "duration: 1h\nworkload: [{mix: ycsb-b, rate: 10000/s}]\n"
    let (littleMemory, littleDisk) = (HostLimits(memory: 1e9, disk: 1e12), HostLimits(memory: 1e12, disk: 1e8))
    let memory = try #require(littleMemory.refusal(of: try spec(long)))
    #expect(memory.contains("of memory (this machine has 1000 MB); it fits with record.history: false"))
    #expect(littleMemory.refusal(of: try spec(long + "record: {history: false}")) == nil)
    let disk = try #require(littleDisk.refusal(of: try spec(long)))
    #expect(disk.contains("(100 MB are free); it fits with record: {history: false, latency: none}"))
    #expect(littleDisk.refusal(of: try spec(long + "record: {history: false, latency: none}")) == nil)
  }

  @Test(
    "A disk that holds a run's traces is enough, also if the group serves only a part of the load",
    arguments: ["rate: 1000/s", "rate: 20000/s", "clients: 300"])
  func measured(load: String) throws {
    let scratch = try Scratch()
    let spec = try spec(
      "duration: 2s\nresources: {preset: m5.large, egress: 30Mbps}\nworkload: [{mix: ycsb-a, \(load)}]")
    _ = try ExperimentRun(spec, directory: scratch.path).run()
    let sizes = try FileManager.default.contentsOfDirectory(atPath: scratch.path).map {
      try #require(FileManager.default.contents(atPath: "\(scratch.path)/\($0)")).count
    }
    let size = Double(sizes.reduce(0, +))
    #expect(HostLimits(memory: .infinity, disk: size).refusal(of: spec) == nil)
    #expect(HostLimits(memory: .infinity, disk: size / 20).refusal(of: spec) != nil)
  }

  @Test("A sweep lowers its jobs to fit the memory, and is refused if its runs together exceed the disk")
  func sweep() throws {
    let scratch = try Scratch()
    let path = try scratch.file("tiny.yaml", Self.head + "duration: 1h\nworkload: [{rate: 100/s}]\nsweep: {seed: 1..8}")
    let directory = "\(scratch.path)/plan"
    #expect(try SweepCommand.parse([path, "--plan", directory]).outcome().code == .success)
    let tasks = try SweepPlan(directory: directory).tasks
    let (memory, disk) = (Double(tasks[0].needs.memory), Double(tasks[0].needs.disk))
    #expect([0.9, 2.5, 100].map { HostLimits(memory: $0 * memory, disk: disk).jobs(4, for: tasks) } == [1, 2, 4])
    let limits = HostLimits(memory: memory, disk: disk)
    #expect(try limits.refusal(of: [tasks[0]], in: directory) == nil)
    #expect(try limits.refusal(of: tasks, in: directory)?.hasPrefix("the 8 runs to do need") == true)
  }
}
