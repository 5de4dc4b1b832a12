import Raft
import RaftBase
import Testing

@testable import RaftPolicies

/// Policies written for d637354 read what they are told, and are understood.
@Suite struct ReleasedProtocolTests {
  /// What d637354 tells a policy; values where they are always the same kind, `null` where there may be none.
  private static let observation = """
    {"epoch":0,"at_seconds":0,"epoch_seconds":0,"system":"","group_change_pending":false,
    "sites":[{"name":"","reads":{"offered_per_second":0,"ok_per_second":0,"failed_per_second":0,"goodput_per_second":0,
    "p50_ms":0,"p95_ms":0},"writes":{"offered_per_second":0,"ok_per_second":0,"failed_per_second":0,
    "goodput_per_second":0,"p50_ms":0,"p95_ms":0}}],
    "nodes":[{"id":0,"group":0,"role":"","state":"","leader":false,"site":"","instance":"","market":"",
    "microusd_per_hour":0,"cpu_busy_ratio":0,"egress_busy_ratio":0,"egress_bytes_per_second":0,"reads_per_second":0,
    "age_seconds":0,"revoked_at_seconds":null}],"groups":[{"id":0,"voters":[0],"leader":0,"change_pending":false}],
    "offers":[{"site":"","instance":"","market":"","microusd_per_hour":0,"interruptions_per_hour":0,
    "takes_voters":false}],"forecasts":[{"loads":[{"site":"","reads_per_second":0,"writes_per_second":0}],
    "offers":[{"site":"","instance":"","market":"","microusd_per_hour":0,"interruptions_per_hour":0,
    "takes_voters":false}]}],"budget":{"epoch_microusd":null,"remaining_microusd":null,"epochs_left":0},
    "slo":{"read_ms":0,"write_ms":0},"limits":{"instances_per_site":0,"instances":0,"voters_per_group":0,
    "most_voters_per_group":0,"new_group_sites":[""],"groups":0,"fleet_roles":[""]}}
    """

  /// What `new` lacks of `old`, or says in another way.
  private func missing(_ old: JSONValue, in new: JSONValue?, _ path: String = "") -> [String] {
    switch (old, new) {
    case (.object(let members), .object(let others)):
      members.flatMap { member in
        missing(member.value, in: others.first { $0.key == member.key }?.value, "\(path).\(member.key)")
      }
    case (.array(let items), .array(let others)):
      others.isEmpty ? [path] : missing(items[0], in: others[0], path + "[]")
    case (.null, .null), (.bool, .bool), (.number, .number), (.string, .string): []
    default: [path]
    }
  }

  @Test func nothingIsMissingInObservations() throws {
    var sample = Sample()
    sample.forecasts = [Sample.forecast(reads: [1, 2, 3])]
    let line = try JSONValue(parsing: ObservationJSON.encode(sample.observation))
    #expect(missing(try JSONValue(parsing: Array(Self.observation.utf8)), in: line) == [])
  }

  @Test func everyActionIsUnderstood() throws {
    let line = """
      [{"action":"hire","role":"secretary","site":"b","instance":"c5.large","market":"spot","group":0,"reason":"r"},
      {"action":"dismiss","node":3,"reason":"r"},
      {"action":"add-voter","site":"c","instance":"c5.large","market":"on-demand","group":0,"reason":"r"},
      {"action":"remove-voter","node":65535,"reason":"r"},{"action":"transfer-leadership","node":2,"group":0,"reason":"r"},
      {"action":"add-group","instance":"c5.large","reason":"r"},{"action":"remove-group","group":7,"reason":"r"}]
      """.replacing("\n", with: "")
    let actions = try ActionJSON.decode(Array(line.utf8), in: Sample().observation)
    #expect(actions.map(\.action) == JSONTests.actions.map(\.action))
  }
}
