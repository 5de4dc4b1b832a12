import Raft
import Testing

@testable import RaftNetns

@Suite("Pairing a packet's entry into the switch with its exit")
struct TransitPairingTests {
  /// Pairs packets in the order in which they are given.
  private func pair(_ packets: [(PacketBytes, Int64)], longestFlight: TimeSpan = .seconds(1)) -> TransitPairing {
    var pairing = TransitPairing(longestFlight: longestFlight)
    for (packet, time) in packets {
      packet.bytes.withUnsafeBytes { bytes in
        guard let headers = PacketHeaders(bytes) else {
          Issue.record("a packet that cannot be read")
          return
        }
        pairing.add(CapturedPacket(time: time, length: packet.length, bytes: bytes), headers)
      }
    }
    return pairing
  }

  private let first = PacketBytes.segment(from: 1, to: 2, sequence: 100, identification: 7, payload: [1, 2, 3])

  @Test func eachExitBelongsToItsEntryWhateverTheOrder() {
    let packets = (0..<100).map { PacketBytes.datagram(from: 1 + $0 % 3, to: 4, number: UInt64($0)) }
    let entries = packets.enumerated().map { ($0.element, Int64($0.offset) * 1_000) }
    let exits = packets.enumerated().map { ($0.element.exit, 200_000 + Int64($0.offset * 37 % 100)) }
    let pairing = pair(entries + exits.sorted { $0.1 < $1.1 })
    #expect(pairing.strays == 0 && pairing.transits.count == 100)
    for (index, transit) in pairing.transits.enumerated() {
      #expect(transit.exit == 200_000 + Int64(index * 37 % 100) && !transit.isAmbiguous)
      #expect(Int(transit.source) == 1 + index % 3 && transit.target == 4 && transit.bytes == 92)
    }
  }

  @Test func anEntryStampedAfterItsExitStillCountsAsDelivered() {
    let pairing = pair([(first.exit, 1_000), (first, 5_000)])
    #expect(pairing.strays == 0 && pairing.transits.map(\.exit) == [5_000])
    #expect(pairing.transits.map(\.isAmbiguous) == [true])
  }

  @Test func aRetransmissionIsAnotherPacket() {
    var again = first
    again.identification = 8
    let pairing = pair([(first, 0), (again, 200), (again.exit, 300)])
    #expect(pairing.transits.map(\.exit) == [nil, 300])
    #expect(!pairing.transits.contains { $0.isAmbiguous })
  }

  @Test func aReusedIdentificationMeansTheNewPacket() {
    // The first packet was lost, and its headers are reused after it can no longer be in flight.
    let pairing = pair([(first, 0), (first, 2_000_000_000), (first.exit, 2_000_000_500)])
    #expect(pairing.transits.map(\.exit) == [nil, 2_000_000_500])
    #expect(pairing.transits.map(\.isAmbiguous) == [false, false])
  }

  @Test func indistinguishablePacketsAreMarkedAmbiguous() {
    let pairing = pair([(first, 0), (first, 100), (first, 200), (first.exit, 500), (first.exit, 600)])
    #expect(pairing.transits.map(\.isAmbiguous) == [true, true, true])
    #expect(pairing.transits.count { $0.exit != nil } == 2 && pairing.strays == 0)
  }

  @Test func aDuplicatedPacketCountsOnce() {
    let pairing = pair([(first, 0), (first.exit, 100), (first.exit, 150), (first.exit, 180)])
    #expect(pairing.transits.map(\.copies) == [2])
    #expect(pairing.transits.first?.exit == 100)
  }

  @Test func anExitRecordedBeforeItsEntryIsPaired() {
    let pairing = pair([(first.exit, 150), (first, 100)])
    #expect(pairing.transits.map(\.exit) == [150])
    #expect(pairing.strays == 0)
    #expect(pair([(first.exit, 150)]).strays == 1)
  }

  @Test func trafficNotBetweenHostsIsIgnored() {
    var foreign = first
    foreign.source = 0
    #expect(pair([(foreign, 0)]).transits.isEmpty)
  }

  @Test func onlyOldFingerprintsAreEvicted() {
    // More packets than the fingerprint limit. Each leaves shortly after it enters.
    var pairing = TransitPairing(longestFlight: .milliseconds(100))
    for index in 0..<300_000 {
      let packet = PacketBytes.datagram(from: 1, to: 2, number: UInt64(index), size: 0)
      let time = Int64(index) * 10_000
      for (sighting, moment) in [(packet, time), (packet.exit, time + 5_000)] {
        sighting.bytes.withUnsafeBytes { bytes in
          guard let headers = PacketHeaders(bytes) else { return }
          pairing.add(CapturedPacket(time: moment, length: sighting.length, bytes: bytes), headers)
        }
      }
    }
    #expect(pairing.transits.count == 300_000 && !pairing.transits.contains { $0.exit == nil })
  }
}
