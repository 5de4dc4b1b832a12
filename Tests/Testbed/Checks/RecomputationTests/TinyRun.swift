import Foundation
import Raft

@testable import RaftRecomputation
@testable import RaftTraces

/// A literal run directory of format 2, small enough to work out every metric mentally. Removed on deinit.
final class TinyRun {
  /// The texts of its files by name.
  var files: [String: String]
  private let spec: String
  private let duration: TimeSpan
  private let path: String
  /// Cached, because reading it takes far longer than auditing so few rows.
  private var facts: RunFacts?
  /// The file contents last written, so that only changed files are rewritten.
  private var written: [String: String] = [:]

  init(spec: String, duration: TimeSpan, files: [String: String]) throws {
    self.spec = spec
    self.duration = duration
    self.files = files
    path = FileManager.default.temporaryDirectory.appendingPathComponent("eraft-audit-\(UUID().uuidString)").path
    try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
  }

  deinit { try? FileManager.default.removeItem(atPath: path) }

  /// Writes the files and audits them.
  func audit(damaged: Set<String> = []) throws -> DerivedFilesReport {
    for (name, text) in files where written[name] != text {
      try Data(text.utf8).write(to: URL(fileURLWithPath: "\(path)/\(name)"))
    }
    written = files
    let manifest = Manifest(
      name: "tiny", world: "simulated", seed: 1, spec: spec, version: "0", duration: duration, isComplete: true,
      files: files.keys.sorted().filter { $0 != Manifest.fileName }.map { name in
        FileDigest(name: name, rows: 0, bytes: 0, crc32: "00000000")
      })
    let facts = try facts ?? RunFacts(manifest, directory: path)
    self.facts = facts
    return DerivedFilesCheck(directory: path, manifest: manifest, damaged: damaged).run(facts)
  }

  /// The rows of a file, header included.
  func table(_ file: String) -> [[String]] {
    (files[file] ?? "").split(separator: "\n").map {
      $0.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    }
  }

  /// Replaces the rows of a file.
  func replace(_ file: String, with table: [[String]]) {
    files[file] = table.map { $0.joined(separator: ",") + "\n" }.joined()
  }
}

extension TinyRun {
  /// One site and six operations: a leader crashes, and both kinds of operation have an outage.
  static func plain() throws -> TinyRun {
    try TinyRun(
      spec: """
        name: tiny
        duration: 4s
        sites: [us-east-1]
        group: {voters: {us-east-1: 3}}
        workload: [{mix: ycsb-a, rate: 2/s}]
        slo: {read: 100ms, write: 200ms}
        record: {windows: 2s}
        """,
      duration: .milliseconds(4_200),
      files: [
        "latency.csv": """
        intended_s,started_s,site,client,operation,consistency,group,server,role,latency_ms,attempts,outcome,weight
        0.100000,0.100000,us-east-1,1,read,linearizable,g0,us-east-1.0,leader,10.000,1,ok,1
        0.200000,0.200000,us-east-1,2,update,,g0,us-east-1.0,leader,250.000,1,ok,1
        1.900000,1.900000,us-east-1,1,read,linearizable,g0,us-east-1.0,leader,100.000,1,ok,1
        2.000000,2.000000,us-east-1,2,update,,g0,,,20.000,1,failed,1
        2.100000,2.100000,us-east-1,1,read,linearizable,g0,us-east-1.1,leader,1500.000,2,ok,1
        2.500000,2.500000,us-east-1,2,update,,g0,,,1700.000,2,unknown,1

        """,
        "latency_windows.csv": """
        start_s,end_s,site,operation,count,p50_ms,p90_ms,p95_ms,p99_ms,p999_ms,max_ms,goodput_per_s,weight,shed,histogram
        0.000000,2.000000,us-east-1,read,2,10.000,100.000,100.000,100.000,100.000,100.000,1.000,1,0,275x1 327x1
        0.000000,2.000000,us-east-1,update,1,250.000,250.000,250.000,250.000,250.000,250.000,0.000,1,0,349x1
        0.000000,2.000000,us-east-1,all,3,100.000,250.000,250.000,250.000,250.000,250.000,1.000,1,0,275x1 327x1 349x1
        0.000000,2.000000,all,read,2,10.000,100.000,100.000,100.000,100.000,100.000,1.000,1,0,275x1 327x1
        0.000000,2.000000,all,update,1,250.000,250.000,250.000,250.000,250.000,250.000,0.000,1,0,349x1
        0.000000,2.000000,all,all,3,100.000,250.000,250.000,250.000,250.000,250.000,1.000,1,0,275x1 327x1 349x1
        2.000000,4.000000,us-east-1,read,1,1500.000,1500.000,1500.000,1500.000,1500.000,1500.000,0.000,1,0,390x1
        2.000000,4.000000,us-east-1,update,0,,,,,,,0.000,1,0,
        2.000000,4.000000,us-east-1,all,1,1500.000,1500.000,1500.000,1500.000,1500.000,1500.000,0.000,1,0,390x1
        2.000000,4.000000,all,read,1,1500.000,1500.000,1500.000,1500.000,1500.000,1500.000,0.000,1,0,390x1
        2.000000,4.000000,all,update,0,,,,,,,0.000,1,0,
        2.000000,4.000000,all,all,1,1500.000,1500.000,1500.000,1500.000,1500.000,1500.000,0.000,1,0,390x1
        4.000000,4.200000,us-east-1,read,0,,,,,,,0.000,1,0,
        4.000000,4.200000,us-east-1,update,0,,,,,,,0.000,1,0,
        4.000000,4.200000,us-east-1,all,0,,,,,,,0.000,1,0,
        4.000000,4.200000,all,read,0,,,,,,,0.000,1,0,
        4.000000,4.200000,all,update,0,,,,,,,0.000,1,0,
        4.000000,4.200000,all,all,0,,,,,,,0.000,1,0,

        """,
        "availability.csv": """
        start_s,end_s,site,operation,offered,ok,failed,unknown,success_ratio,within_slo_ratio,weight
        0.000000,2.000000,us-east-1,read,2,2,0,0,1.000000,1.000000,1
        0.000000,2.000000,us-east-1,update,1,1,0,0,1.000000,0.000000,1
        0.000000,2.000000,us-east-1,all,3,3,0,0,1.000000,0.666667,1
        0.000000,2.000000,all,read,2,2,0,0,1.000000,1.000000,1
        0.000000,2.000000,all,update,1,1,0,0,1.000000,0.000000,1
        0.000000,2.000000,all,all,3,3,0,0,1.000000,0.666667,1
        2.000000,4.000000,us-east-1,read,1,1,0,0,1.000000,0.000000,1
        2.000000,4.000000,us-east-1,update,2,0,1,1,0.000000,0.000000,1
        2.000000,4.000000,us-east-1,all,3,1,1,1,0.333333,0.000000,1
        2.000000,4.000000,all,read,1,1,0,0,1.000000,0.000000,1
        2.000000,4.000000,all,update,2,0,1,1,0.000000,0.000000,1
        2.000000,4.000000,all,all,3,1,1,1,0.333333,0.000000,1
        4.000000,4.200000,us-east-1,read,0,0,0,0,,,1
        4.000000,4.200000,us-east-1,update,0,0,0,0,,,1
        4.000000,4.200000,us-east-1,all,0,0,0,0,,,1
        4.000000,4.200000,all,read,0,0,0,0,,,1
        4.000000,4.200000,all,update,0,0,0,0,,,1
        4.000000,4.200000,all,all,0,0,0,0,,,1

        """,
        "outages.csv": """
        group,kind,start_s,end_s,duration_s,cause
        g0,read,2.100000,3.600000,1.500000,crash us-east-1.0
        g0,write,2.000000,4.000000,2.000000,crash us-east-1.0

        """,
        "faults.csv": """
        at_s,until_s,fault,target,resolved,outcome,detail
        1.950000,3.500000,crash,leader,us-east-1.0,injected,

        """,
        "revocations.csv": RevocationRow.schema.header + "\n",
        "elections.csv": """
        group,term,trigger,old_leader,old_site,new_leader,new_site,lost_s,started_s,won_s,rounds,leaderless_ms,weight
        g0,1,initial,,,us-east-1.0,us-east-1,0.000000,0.010000,0.020000,1,20.000,1
        g0,2,crash,us-east-1.0,us-east-1,us-east-1.1,us-east-1,1.950000,3.000000,3.100000,1,1150.000,1

        """,
        "manifest.json": """
        {
          "summary": {
            "warmup_s": 0.000000000, "load_s": 4.000000000, "length_s": 4.200000000,
            "elections": 2, "late": 0,
            "leaderless_ms": 1170.000000, "unavailable_ms": 2000.000000,
            "reads_unavailable_ms": 1500.000000, "writes_unavailable_ms": 2000.000000,
            "operations": [
              {"site": "us-east-1", "operation": "read", "offered": 3, "ok": 3, "failed": 0, "unknown": 0, "shed": 0, "good": 2, \
        "goodput_per_s": 0.500, "p50_ms": 100.000000, "p90_ms": 1500.000000, "p95_ms": 1500.000000, \
        "p99_ms": 1500.000000, "p999_ms": 1500.000000, "max_ms": 1500.000000},
              {"site": "us-east-1", "operation": "update", "offered": 3, "ok": 1, "failed": 1, "unknown": 1, "shed": 0, "good": 0, \
        "goodput_per_s": 0.000, "p50_ms": 250.000000, "p90_ms": 250.000000, "p95_ms": 250.000000, \
        "p99_ms": 250.000000, "p999_ms": 250.000000, "max_ms": 250.000000}
            ]
          }
        }

        """,
      ])
  }

  /// Two sites and two epochs, of which two seconds are simulated. An observer on a spot instance is revoked and
  /// replaced.
  static func sampled() throws -> TinyRun {
    try TinyRun(
      spec: """
        name: tiny
        duration: 2h
        sites: [us-east-1, us-west-2]
        system: geo-raft
        group: {voters: {us-east-1: 1}}
        fleet: {observers: {us-west-2: 1}}
        budget: {per_epoch: 0.5, total: 0.9}
        policy: {name: static, epoch: 1h}
        costs: {disk: none}
        sampling: {epoch: 1h, window: 2s}
        workload: [{mix: ycsb-a, rate: 1/s}]
        record: {windows: 10s}
        """,
      duration: .seconds(7_200),
      files: [
        "manifest.json": "{}",
        "segments.csv": """
        \(SegmentRow.schema.header)
        0.000000,2.000000,3600.000000,1800
        3600.000000,3602.000000,7200.000000,1800

        """,
        "latency.csv": """
        intended_s,started_s,site,client,operation,consistency,group,server,role,latency_ms,attempts,outcome,weight
        0.100000,0.100000,us-east-1,1,read,linearizable,g0,us-east-1.0,leader,10.000,1,ok,1800
        1.999000,1.999000,us-west-2,2,read,linearizable,g0,us-west-2.o0,observer,5.000,1,ok,1800
        3600.500000,3600.500000,us-east-1,1,update,,g0,us-east-1.0,leader,30.000,1,ok,1800

        """,
        "latency_windows.csv": """
        start_s,end_s,site,operation,count,p50_ms,p90_ms,p95_ms,p99_ms,p999_ms,max_ms,goodput_per_s,weight,shed,histogram
        0.000000,2.000000,us-east-1,read,1,10.000,10.000,10.000,10.000,10.000,10.000,0.500,1800,0,275x1
        0.000000,2.000000,us-east-1,all,1,10.000,10.000,10.000,10.000,10.000,10.000,0.500,1800,0,275x1
        0.000000,2.000000,us-west-2,read,0,,,,,,,0.000,1800,0,
        0.000000,2.000000,us-west-2,all,0,,,,,,,0.000,1800,0,
        0.000000,2.000000,all,read,1,10.000,10.000,10.000,10.000,10.000,10.000,0.500,1800,0,275x1
        0.000000,2.000000,all,all,1,10.000,10.000,10.000,10.000,10.000,10.000,0.500,1800,0,275x1
        3600.000000,3602.000000,us-east-1,read,0,,,,,,,0.000,1800,0,
        3600.000000,3602.000000,us-east-1,update,1,30.000,30.000,30.000,30.000,30.000,30.000,0.500,1800,0,300x1
        3600.000000,3602.000000,us-east-1,all,1,30.000,30.000,30.000,30.000,30.000,30.000,0.500,1800,0,300x1
        3600.000000,3602.000000,us-west-2,read,1,5.000,5.000,5.000,5.000,5.000,5.000,0.500,1800,0,259x1
        3600.000000,3602.000000,us-west-2,update,0,,,,,,,0.000,1800,0,
        3600.000000,3602.000000,us-west-2,all,1,5.000,5.000,5.000,5.000,5.000,5.000,0.500,1800,0,259x1
        3600.000000,3602.000000,all,read,1,5.000,5.000,5.000,5.000,5.000,5.000,0.500,1800,0,259x1
        3600.000000,3602.000000,all,update,1,30.000,30.000,30.000,30.000,30.000,30.000,0.500,1800,0,300x1
        3600.000000,3602.000000,all,all,2,5.000,30.000,30.000,30.000,30.000,30.000,1.000,1800,0,259x1 300x1

        """,
        "availability.csv": """
        start_s,end_s,site,operation,offered,ok,failed,unknown,success_ratio,within_slo_ratio,weight
        0.000000,2.000000,us-east-1,read,1,1,0,0,1.000000,1.000000,1800
        0.000000,2.000000,us-east-1,all,1,1,0,0,1.000000,1.000000,1800
        0.000000,2.000000,us-west-2,read,1,1,0,0,1.000000,1.000000,1800
        0.000000,2.000000,us-west-2,all,1,1,0,0,1.000000,1.000000,1800
        0.000000,2.000000,all,read,2,2,0,0,1.000000,1.000000,1800
        0.000000,2.000000,all,all,2,2,0,0,1.000000,1.000000,1800
        3600.000000,3602.000000,us-east-1,read,0,0,0,0,,,1800
        3600.000000,3602.000000,us-east-1,update,1,1,0,0,1.000000,1.000000,1800
        3600.000000,3602.000000,us-east-1,all,1,1,0,0,1.000000,1.000000,1800
        3600.000000,3602.000000,us-west-2,read,0,0,0,0,,,1800
        3600.000000,3602.000000,us-west-2,update,0,0,0,0,,,1800
        3600.000000,3602.000000,us-west-2,all,0,0,0,0,,,1800
        3600.000000,3602.000000,all,read,0,0,0,0,,,1800
        3600.000000,3602.000000,all,update,1,1,0,0,1.000000,1.000000,1800
        3600.000000,3602.000000,all,all,1,1,0,0,1.000000,1.000000,1800

        """,
        "membership.csv": """
        at_s,group,change,node,role,site,market,decided_by,reason,voters,learners,secretaries,observers
        0.000000,g0,initial,us-east-1.0,follower,us-east-1,,spec,,1,0,0,0
        30.000000,g0,hire,us-west-2.o0,observer,us-west-2,spot,spec,the spec's fleet,1,0,0,1
        5400.000000,g0,revoke,us-west-2.o0,observer,us-west-2,spot,provider,lifetime,1,0,0,0
        5430.000000,g0,hire,us-west-2.o1,observer,us-west-2,spot,static,missing,1,0,0,1

        """,
        "revocations.csv": """
        at_s,noticed_s,market,node,role,site,cause,price_per_hour_usd,age_s,activity,rebalance_s,instance,ended_by
        5400.000000,5280.000000,c5.large@us-west-2,us-west-2.o0,observer,us-west-2,lifetime,0.036000000,5370.000000,draining,,1,provider

        """,
        "actions.csv": """
        epoch,at_s,policy,action,target,reason,outcome,refusal,decision
        0,3600.000000,static,hire,observer on spot c5.large@us-west-2,missing,done,,0
        0,3600.000000,static,hire,observer on spot c5.large@us-west-2,missing,skipped,over budget,0

        """,
        "prices.csv": """
        at_s,site,instance,market,price_per_hour_usd,zone,source
        0.000000,us-east-1,m5.large,on-demand,0.360000000,,spec
        0.000000,us-west-2,c5.large,spot,0.036000000,,spec
        5400.000000,us-west-2,c5.large,spot,0.072000000,,spec

        """,
        "traffic.csv": """
        start_s,end_s,node,site,role,messages_out,bytes_out,messages_in,bytes_in,wan_bytes_out,local_bytes_out,\
        cpu_busy_ratio,nic_busy_ratio,disk_busy_ratio,last_index,commit_index,applied_index,behind,weight,\
        wan_request_bytes,local_request_bytes,relay,feed_source,lease_grantor,wan_reply_bytes,wan_reply_site,wan_snapshot_bytes
        0.000000,2.000000,us-east-1.0,us-east-1,leader,9,1200,9,900,1000,200,0.010000,0.000000,,5,5,5,0,1800,0,0,,,,0,,0
        0.000000,2.000000,us-west-2.o0,us-west-2,observer,4,250,4,400,250,0,0.010000,1.000000,,5,5,5,,1800,0,0,,,,0,,0
        3600.000000,3602.000000,us-east-1.0,us-east-1,leader,9,1000,9,900,1000,0,0.010000,0.000000,,6,6,6,0,1800,0,0,,,,0,,0
        3600.000000,3602.000000,us-west-2.o1,us-west-2,observer,4,250,4,400,250,0,0.010000,0.000000,,6,6,6,,1800,0,0,,,,0,,0

        """,
        "cost.csv": """
        kind,item,role,site,detail,market,start_s,end_s,ended_by,billed_s,bytes,cost_usd,zone,cross_zone_bytes
        instance,us-east-1.0,voter,us-east-1,m5.large,on-demand,0.000000,7200.000000,end-of-run,7200.000000,,0.720000000,,
        instance,us-west-2.o0,observer,us-west-2,c5.large,spot,30.000000,5400.000000,provider,5370.000000,,0.053700000,,
        instance,us-west-2.o1,observer,us-west-2,c5.large,spot,5430.000000,7200.000000,end-of-run,1770.000000,,0.035400000,,
        transfer,us-east-1>us-east-1,,us-east-1,us-east-1,,,,,,360000,0.000000000,,0
        transfer,us-east-1>us-west-2,,us-east-1,us-west-2,,,,,,3600000,0.000067055,,
        transfer,us-west-2>us-east-1,,us-west-2,us-east-1,,,,,,900000,0.000016764,,

        """,
        "epochs.csv": """
        epoch,start_s,end_s,sampled_from_s,sampled_to_s,offered,ok,good,read_p50_ms,read_p95_ms,write_p50_ms,write_p95_ms,\
        voters,learners,secretaries,observers,revocations,cost_usd,actions_done,actions_skipped,note
        0,0.000000,3600.000000,0.000000,3600.000000,3600,3600,3600,5.000,10.000,,,1,0,0,1,0,0.395700000,1,1,hire: over budget
        1,3600.000000,7200.000000,3600.000000,7200.000000,1800,1800,1800,,,30.000,30.000,1,0,0,1,1,0.413400000,0,0,

        """,
      ])
  }
}
