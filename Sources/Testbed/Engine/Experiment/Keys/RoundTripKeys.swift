import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel

/// The spec syntax for recorded round trips.
enum RoundTripKeys {
  static let codec = Codec<RoundTripTrace>(
    type: samples.type,
    read: { node, key, reading in
      guard let samples = samples.read(node, key, reading) else { return nil }
      if let trace = RoundTripTrace(samples) { return trace }
      reading.refuse(
        key, at: node.place, "found \(node.found), expected two or more round trips, each positive and at most 2min")
      return nil
    },
    write: { samples.write($0.samples) })

  private static let steps = Codec<TimeSpan>.duration.steps()

  private static let samples = Codec<[RoundTripTrace.Sample]>(
    type: "a path, or a list of [duration, duration]",
    read: { node, key, reading in
      guard let path = node.text else {
        return steps.read(node, key, reading)?.map { .init(at: $0.at, roundTrip: $0.value) }
      }
      return reading.readTrace([path], key, kind: "round-trips", InputFormat.roundTrips.trace)?.first
    },
    write: { steps.write($0.map { .init(at: $0.at, value: $0.roundTrip) }) }
  ).stored(as: .roundTrips)
}
