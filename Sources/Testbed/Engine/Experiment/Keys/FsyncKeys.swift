import Raft
import RaftNetworkModel

/// The keys of `disk_sync`: a constant, or the statistics that fio reports.
enum FsyncKeys {
  static let codec = Codec<FsyncTime>(
    type: "duration, or a mapping",
    children: { section.keys(defaults: Draft()) },
    read: { node, key, reading in
      guard node.entries != nil else {
        return Codec<TimeSpan>.duration.read(node, key, reading).map { FsyncTime(constant: $0) }
      }
      var draft = Draft()
      guard section.read(node, key, into: &draft, reading) else { return nil }
      if let time = FsyncTime(mean: draft.mean, p99: draft.p99, p999: draft.p999) { return time }
      reading.refuse(
        key, at: node.place,
        "found statistics that no shifted lognormal distribution has, expected p999 - mean to be 1.4 to 7 times p99 - mean, "
          + "and a mean large enough for that tail")
      return nil
    },
    write: { time in
      guard let tail = time.tail else { return Codec<TimeSpan>.duration.write(time.mean) }
      return section.write(Draft(mean: time.mean, p99: tail.p99, p999: tail.p999))
    })

  private struct Draft: Sendable {
    var mean = TimeSpan.zero
    var p99 = TimeSpan.zero
    var p999 = TimeSpan.zero
  }

  private static var section: Section<Draft> {
    Section(fields: [
      Field("mean", .positiveDuration, \.mean, isRequired: true, "The mean latency."),
      Field("p99", .positiveDuration, \.p99, isRequired: true, "Its 99th percentile."),
      Field("p999", .positiveDuration, \.p999, isRequired: true, "Its 99.9th percentile."),
    ])
  }
}
