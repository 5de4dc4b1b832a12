import Raft
import RaftBase
import RaftCloud
import RaftExperiment
import RaftTraces

/// The inputs of the formulas other than the run's traces. Times are in microseconds, money in billionths of a US
/// dollar.
struct RunFacts {
  /// The sites' names, in the order of the spec.
  var sites: [String]
  /// The run's clock and simulated time.
  var time: RunTime
  /// The end of the run, in simulated time.
  var end: Int64
  /// The end of the warm-up, in simulated time.
  var warmup: Int64
  /// How long a window is.
  var window: Int64
  /// How long an epoch of markets and policies is.
  var epoch: Int64
  /// The SLOs for reads and writes; nil for no limit.
  var longestRead: Int64?
  var longestWrite: Int64?
  /// The share of operations that have a row in `latency.csv`, in parts per million.
  var latencyShare: Int64
  /// How instances are billed; nil when nothing is.
  var billing: Billing?
  /// Whether nodes were real processes, in real time.
  var isReal: Bool
  var policy: String
  /// Whether instances are available as soon as they are requested.
  var hiresAtOnce: Bool
  /// The instance budget per epoch and for the run; nil for no limit.
  var budgetPerEpoch: Int64?
  var budgetTotal: Int64?

  /// The billing rules for instances, data transfer and disks.
  struct Billing {
    /// Whether started hours are billed instead of seconds.
    var isByHour: Bool
    /// Whether there is neither a minimum nor a refund.
    var isProrated = false
    /// Whether data between sites has a price.
    var billsTransfer: Bool
    /// `aws`, `gcp` or `azure`; nil when it follows from each site's name.
    var provider: String?
    /// The zones of each site; a site without zones has one with an empty name.
    var zones: [String: [String]]
    /// The size of a member's volume; nil if the spec bills none.
    var diskGibibytes: Int?
    var witnessDiskGibibytes: Int?
    /// The sizes for shared machines, by name.
    var sharedDiskGibibytes: [String: Int] = [:]
    /// The machine on which a mapping in `resources` is based.
    var customPreset: String
    /// The region of each site.
    var regions: [String: String]
    /// The spec's own prices, in billionths of a US dollar per gigabyte; the last that matches applies.
    var transferPrices: [(from: [String], to: [String], price: Int64)]
  }

  /// The most operations that a simulated one stands for.
  var readWeight: Int64 = 1
  var writeWeight: Int64 = 1
  /// The replicas that run on the instance of another one.
  var guests: Set<String> = []

  /// The minimum time without a success that counts as an outage.
  let outageThreshold: Int64 = 1_000_000
}

extension RunFacts {
  /// Reads the spec in a manifest; throws ``SpecError`` when it cannot be read.
  init(_ manifest: Manifest, directory: String) throws {
    let spec = try manifest.parseSpec(in: directory)
    sites = spec.sites
    if let weights = manifest.summary?.weights {
      (readWeight, writeWeight) = (Int64(weights.read), Int64(weights.write))
    }
    let loadEnd = Self.microseconds(spec.duration)
    time =
      spec.sampling == nil
      ? RunTime(loadEnd: loadEnd) : try RunTime(segments: "\(directory)/\(TraceFile.segments.name)", loadEnd: loadEnd)
    end = time.simulated(Self.microseconds(manifest.duration))
    warmup = time.simulated(Self.microseconds(spec.warmup))
    window = max(1, Self.microseconds(spec.record.windows))
    epoch = max(1, Self.microseconds(spec.policy.epoch))
    longestRead = spec.objectives.read.map(Self.microseconds)
    longestWrite = spec.objectives.write.map(Self.microseconds)
    latencyShare = Int64(spec.record.latencyRatio * 1e6)
    billing = spec.costs.map { costs in
      Billing(
        isByHour: costs.billing == .perHour, isProrated: costs.billing == .prorated, billsTransfer: costs.transfer,
        provider: costs.provider?.rawValue,
        zones: Dictionary(uniqueKeysWithValues: spec.sites.map { ($0, spec.zones(at: $0).map { $0 ?? "" }) }),
        diskGibibytes: spec.diskGibibytes,
        witnessDiskGibibytes: spec.witnessDiskGibibytes,
        customPreset: spec.resourcesPreset.rawValue,
        regions: Dictionary(uniqueKeysWithValues: spec.sites.map { ($0, costs.regions?[$0] ?? $0) }),
        transferPrices: costs.transferPrices.map { ($0.from, $0.to, $0.price.nanoUSD) })
    }
    if let layout = MachineLayout(spec) {
      guests = Set(layout.names).subtracting(layout.replicaCounts.keys)
      billing?.sharedDiskGibibytes = layout.replicaCounts.compactMapValues(spec.diskGibibytes(replicas:))
    }
    isReal = spec.world.isReal
    policy = spec.policy.choice.name
    hiresAtOnce = spec.spot.startUp.pending == .zero && spec.spot.startUp.boot == .zero
    budgetPerEpoch = spec.budget.perEpoch?.nanoUSD
    budgetTotal = spec.budget.total?.nanoUSD
  }

  private static func microseconds(_ span: TimeSpan) -> Int64 { span.nanoseconds / 1_000 }
}
