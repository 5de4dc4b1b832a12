/// The files of a run directory that hold traces.
package enum TraceFile: String, Hashable, Sendable, CaseIterable {
  /// Client operations.
  case latency = "latency.csv"
  /// Latency percentiles per window.
  case latencyWindows = "latency_windows.csv"
  /// Won elections.
  case elections = "elections.csv"
  /// Outcomes per window of intended start.
  case availability = "availability.csv"
  /// Intervals without success.
  case outages = "outages.csv"
  /// Intervals without success at one site.
  case siteOutages = "site_outages.csv"
  /// Changes of fault tolerance.
  case tolerance = "tolerance.csv"
  /// Changes of voters and fleet.
  case membership = "membership.csv"
  /// Messages, bytes and busy times per window and node.
  case traffic = "traffic.csv"
  /// Faults and their outcomes.
  case faults = "faults.csv"
  /// Revoked spot instances.
  case revocations = "revocations.csv"
  /// The bill.
  case cost = "cost.csv"
  /// Epochs of policies and markets.
  case epochs = "epochs.csv"
  /// Actions that policies requested.
  case actions = "actions.csv"
  /// Prices of instances.
  case prices = "prices.csv"
  /// Life cycles of requested instances.
  case instances = "instances.csv"
  /// Times for which instances were stopped.
  case stops = "stops.csv"
  /// Steady windows of a sampled run.
  case segments = "segments.csv"
  /// Control commands to the switch between network namespaces.
  case `switch` = "switch.csv"
  /// Link measurements from a packet capture.
  case links = "links.csv"
  /// Frames from a packet capture.
  case wire = "wire.csv"
  /// The history of invocations and responses.
  case history = "history.jsonl"

  /// The file's name in the run directory.
  package var name: String { rawValue }

  /// Whether only netns runs have the file. Files derived from a capture may be added after the run.
  package var needsNamespaces: Bool {
    switch self {
    case .switch, .links, .wire: true
    default: false
    }
  }

  /// The schema; none for the history, whose lines are JSON objects.
  package var schema: TraceSchema? {
    switch self {
    case .latency: LatencyRow.schema
    case .latencyWindows: LatencyWindowRow.schema
    case .elections: ElectionRow.schema
    case .availability: AvailabilityRow.schema
    case .outages: OutageRow.schema
    case .siteOutages: SiteOutageRow.schema
    case .tolerance: ToleranceRow.schema
    case .membership: MembershipRow.schema
    case .traffic: TrafficRow.schema
    case .faults: FaultRow.schema
    case .revocations: RevocationRow.schema
    case .cost: CostRow.schema
    case .epochs: EpochRow.schema
    case .actions: ActionRow.schema
    case .prices: PriceRow.schema
    case .instances: InstanceRow.schema
    case .stops: StopRow.schema
    case .segments: SegmentRow.schema
    case .switch: SwitchRow.schema
    case .links: LinkRow.schema
    case .wire: WireRow.schema
    case .history: nil
    }
  }
}
