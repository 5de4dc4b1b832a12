import AllocationCounter

/// Single-threaded throughput of the Raft core alone, in messages received per second.
struct CoreBenchmark: Benchmark {
  /// With more voters, the quorum computation does not fit on the stack, so each quorum check allocates.
  private static let mostVotersOnStack = 128

  var nodes: Int
  var load: CoreGroup.Load

  var name: String {
    switch load {
    case .batches: "core.steps.\(nodes)"
    case .single: "core.single.\(nodes)"
    case .heartbeats: "core.heartbeats.\(nodes)"
    }
  }

  func run(_ effort: Effort) throws -> [Measurement] {
    let (samples, messages) = effort == .full ? (7, 2_000_000) : (3, 300_000)
    var group = try CoreGroup(nodes: nodes)
    // Warm up until buffers reach their final size, which takes until the logs are compacted.
    _ = group.run(load, messages: max(messages / 4, (load == .heartbeats ? 1_000 : 7_000) * nodes))
    var rates: [Double] = []
    rates.reserveCapacity(samples)
    var taken = 0
    let allocationsBefore = allocation_count()
    for _ in 0..<samples {
      let start = ThreadClock.seconds
      let count = group.run(load, messages: messages)
      rates.append(Double(count) / (ThreadClock.seconds - start))
      taken += count
    }
    let allocations = Double(allocation_count() - allocationsBefore) / Double(taken)
    return [
      Measurement(name: name, value: rates.median, unit: "messages/s", goal: .atLeast(3_000_000)),
      Measurement(
        name: "\(name).allocations", value: allocations, unit: "allocations/message",
        goal: .atMost(nodes <= CoreBenchmark.mostVotersOnStack ? 0 : 0.001)),
    ]
  }
}
