import Raft
import RaftBase

// An item of `summary.sites` in a manifest.
extension Summary.Site {
  func write(to json: inout JSONWriter) {
    json.object { json in
      json.string("site", name)
      json.fixed("unavailable_ms", unavailable.any.nanoseconds, decimals: 6)
      json.fixed("reads_unavailable_ms", unavailable.reads.nanoseconds, decimals: 6)
      json.fixed("writes_unavailable_ms", unavailable.writes.nanoseconds, decimals: 6)
      json.fixed("alone_ms", alone.nanoseconds, decimals: 6)
    }
  }

  init(from reader: inout JSONReader) throws(UserFileError) {
    var (name, spans) = (String?.none, [String: TimeSpan]())
    try reader.object { reader, key throws(UserFileError) in
      switch key {
      case "site": name = try reader.string()
      case "unavailable_ms", "reads_unavailable_ms", "writes_unavailable_ms", "alone_ms":
        spans[key] = TimeSpan(nanoseconds: try reader.exactMilliseconds())
      default: throw .init(found: "the member \"\(key)\"", expected: "a member of a summary's sites")
      }
    }
    guard let name, let any = spans["unavailable_ms"], let reads = spans["reads_unavailable_ms"],
      let writes = spans["writes_unavailable_ms"], let alone = spans["alone_ms"]
    else { throw reader.error(expected: "all members of a summary's sites") }
    self.init(name: name, unavailable: .init(reads: reads, writes: writes, any: any), alone: alone)
  }
}

// The member `summary.fault_tolerance`.
extension Summary.Tolerance {
  func write(to json: inout JSONWriter) {
    json.object("fault_tolerance") { json in
      json.integer("lowest", lowest)
      json.integer("final", final)
      json.fixed("no_spare_ms", noSpare.nanoseconds, decimals: 6)
      json.fixed("no_quorum_ms", noQuorum.nanoseconds, decimals: 6)
      json.bool("ends_without_quorum", endsWithoutQuorum)
    }
  }

  init(from reader: inout JSONReader) throws(UserFileError) {
    var (counts, spans, endsWithoutQuorum) = ([String: Int](), [String: TimeSpan](), false)
    try reader.object { reader, key throws(UserFileError) in
      switch key {
      case "ends_without_quorum": endsWithoutQuorum = try reader.bool()
      case "lowest", "final": counts[key] = try reader.count()
      case "no_spare_ms", "no_quorum_ms": spans[key] = TimeSpan(nanoseconds: try reader.exactMilliseconds())
      default: throw .init(found: "the member \"\(key)\"", expected: "a member of a summary's fault_tolerance")
      }
    }
    guard let lowest = counts["lowest"], let final = counts["final"], let noSpare = spans["no_spare_ms"],
      let noQuorum = spans["no_quorum_ms"]
    else { throw reader.error(expected: "all members of a summary's fault_tolerance") }
    self.init(lowest: lowest, final: final, noSpare: noSpare, noQuorum: noQuorum, endsWithoutQuorum: endsWithoutQuorum)
  }
}
