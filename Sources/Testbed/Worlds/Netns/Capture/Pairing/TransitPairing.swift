import Raft

/// Matches each packet's ingress with its egress by their headers, which the switch does not change.
///
/// A retransmission counts as a different packet, because Linux gives each packet of a connection its own IP ID. IDs
/// wrap around after 65,536 packets, and some packets have none, so two packets with identical headers may be in flight
/// together. These are marked as ambiguous: they show how many packets were delivered, but not the delay of each.
struct TransitPairing {
  /// The packets in the order in which they entered.
  private(set) var transits: [Transit] = []
  /// Packets seen only on egress: the recorder missed their ingress, or started after it.
  private(set) var strays = 0
  /// The first and the last moment in the capture.
  private(set) var span: ClosedRange<Int64>?

  /// After this time a packet no longer counts as in flight.
  private let longestFlight: Int64
  /// The last packet with each fingerprint.
  private var latest: [UInt64: Int] = [:]
  /// For each fingerprint with several packets in flight: all of them, oldest first.
  private var duplicates: [UInt64: [Int]] = [:]
  /// Exits that may precede their entry in the capture, because the kernel records the two on different CPUs.
  private var early: [UInt64: Int64] = [:]
  private var pruningSize = 1 << 18

  /// The most by which a packet's ingress may be recorded after its egress.
  private static let disorder: Int64 = 20_000_000

  /// `longestFlight` is the longest time that a packet may be in flight.
  init(longestFlight: TimeSpan) { self.longestFlight = longestFlight.nanoseconds }

  /// Adds a packet of the capture; those that are not between two hosts are left out.
  mutating func add(_ packet: CapturedPacket, _ headers: PacketHeaders) {
    guard let source = HostAddress.number(of: headers.source), let target = HostAddress.number(of: headers.target)
    else { return }
    span = span.map { min($0.lowerBound, packet.time)...max($0.upperBound, packet.time) } ?? packet.time...packet.time
    switch headers.direction {
    case .entry:
      enter(
        headers.fingerprint,
        Transit(
          entry: packet.time, source: UInt16(source), target: UInt16(target), bytes: UInt16(clamping: headers.length)))
    case .exit: leave(headers.fingerprint, at: packet.time)
    }
    if latest.count > pruningSize { prune(at: packet.time) }
  }

  private mutating func enter(_ fingerprint: UInt64, _ transit: Transit) {
    let index = transits.count
    transits.append(transit)
    if let exit = early.removeValue(forKey: fingerprint), abs(exit - transit.entry) < Self.disorder {
      strays -= 1
      transits[index].exit = max(exit, transit.entry)
      // The kernel occasionally timestamps a packet late; it was delivered, but its delay is unknown.
      transits[index].isAmbiguous = exit < transit.entry
    } else if let other = latest[fingerprint], isInTransit(other, at: transit.entry) {
      transits[other].isAmbiguous = true
      transits[index].isAmbiguous = true
      duplicates[fingerprint, default: [other]].append(index)
    }
    latest[fingerprint] = index
  }

  private mutating func leave(_ fingerprint: UInt64, at time: Int64) {
    if var indices = duplicates[fingerprint] {
      indices.removeAll { !isInTransit($0, at: time) }
      let index = indices.isEmpty ? nil : indices.removeFirst()
      duplicates[fingerprint] = indices.isEmpty ? nil : indices
      if let index {
        transits[index].exit = time
        return
      }
    }
    guard let index = latest[fingerprint] else { return stray(fingerprint, at: time) }
    if let exit = transits[index].exit, time - exit <= longestFlight {
      transits[index].copies = min(transits[index].copies, 254) + 1
    } else if isInTransit(index, at: time) {
      transits[index].exit = time
    } else {
      stray(fingerprint, at: time)
    }
  }

  private func isInTransit(_ index: Int, at time: Int64) -> Bool {
    transits[index].exit == nil && time - transits[index].entry <= longestFlight
  }

  private mutating func stray(_ fingerprint: UInt64, at time: Int64) {
    strays += 1
    early[fingerprint] = time
  }

  /// Forgets the fingerprints of packets that are too old to be matched.
  private mutating func prune(at time: Int64) {
    let oldest = time - longestFlight
    latest = latest.filter { (transits[$0.value].exit ?? transits[$0.value].entry) >= oldest }
    duplicates = duplicates.filter { latest[$0.key] != nil }
    early = early.filter { $0.value >= time - Self.disorder }
    pruningSize = max(1 << 18, 2 * latest.count)
  }
}
