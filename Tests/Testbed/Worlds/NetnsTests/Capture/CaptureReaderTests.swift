import Foundation
import Raft
import Testing

@testable import RaftNetns

@Suite("Capture files from any writer are read, and corrupt ones are rejected")
struct CaptureReaderTests {
  private func read(_ path: String) throws -> (packets: [(time: Int64, length: Int, bytes: [UInt8])], isCutOff: Bool) {
    let reader = try CaptureReader(path: path)
    var packets: [(Int64, Int, [UInt8])] = []
    while let packet = try reader.next() { packets.append((packet.time, packet.length, Array(packet.bytes))) }
    return (packets, reader.isCutOff)
  }

  private func sample(_ count: Int, isBigEndian: Bool = false, hasNanoseconds: Bool = true) -> CaptureBytes {
    var capture = CaptureBytes(isBigEndian: isBigEndian, hasNanoseconds: hasNanoseconds)
    for index in 0..<count {
      capture.add(
        .datagram(from: 1, to: 2, number: UInt64(index), size: 8 + index % 1_400),
        at: 1_700_000_000_123_456_000 + Int64(index))
    }
    return capture
  }

  @Test(arguments: [false, true], [false, true])
  func bothByteOrdersAndPrecisionsAreRead(isBigEndian: Bool, hasNanoseconds: Bool) throws {
    let scratch = try Scratch()
    // Enough for several blocks of the reader.
    let capture = sample(2_000, isBigEndian: isBigEndian, hasNanoseconds: hasNanoseconds)
    let (packets, isCutOff) = try read(try scratch.write(capture.bytes, to: "a.pcap"))
    #expect(packets.count == 2_000 && !isCutOff)
    for (found, made) in zip(packets, capture.records) {
      #expect(found.time == (hasNanoseconds ? made.time : made.time / 1_000 * 1_000))
      #expect(found.length == made.packet.length && found.bytes == made.packet.bytes)
    }
  }

  @Test func aTruncatedFileYieldsItsCompletePackets() throws {
    let scratch = try Scratch()
    let bytes = sample(3).bytes
    var whole = 0
    for count in 0...bytes.count {
      let (packets, isCutOff) = try read(try scratch.write(Array(bytes[..<count]), to: "a.pcap"))
      #expect(packets.count >= whole)
      whole = packets.count
      let ends = [24, 24 + 16 + 56, 24 + 2 * 72 + 1, 24 + 3 * 72 + 3]
      #expect(isCutOff == !ends.contains(count), "\(count) bytes")
    }
    #expect(whole == 3)
  }

  /// For any value of any one byte, the reader and all later stages return or throw.
  @Test func noFlippedByteCausesACrash() throws {
    let scratch = try Scratch()
    var capture = CaptureBytes()
    capture.add(.datagram(from: 1, to: 2, number: 1), at: 1_000_000_000)
    capture.add(.segment(from: 1, to: 2, sequence: 5, flags: 2), at: 1_000_001_000)
    capture.add(.segment(from: 1, to: 2, sequence: 6, payload: [1, 2, 3]), at: 1_000_002_000)
    capture.add(.segment(from: 1, to: 2, sequence: 6, payload: [1, 2, 3]).exit, at: 1_000_003_000)
    let bytes = capture.bytes
    let timeline = try timeline()
    var refusals = 0
    for index in bytes.indices {
      for mask in [UInt8(0x01), 0x80, 0xFF] {
        var damaged = bytes
        damaged[index] ^= mask
        let path = try scratch.write(damaged, to: "a.pcap")
        do {
          var pairing = TransitPairing(longestFlight: .seconds(1))
          var messages = MessageReader(timeline)
          let reader = try CaptureReader(path: path)
          while let packet = try reader.next() {
            guard let headers = PacketHeaders(packet.bytes) else { continue }
            pairing.add(packet, headers)
            messages.add(packet, headers)
          }
          _ = messages.finish()
        } catch {
          refusals += 1
          guard case .malformed(let file, let offset, _, _) = error else {
            Issue.record("\(error)")
            continue
          }
          #expect(file.hasSuffix("a.pcap") && offset < UInt64(bytes.count))
        }
      }
    }
    #expect(refusals > 10)
  }

  @Test func anErrorGivesItsLocation() throws {
    let scratch = try Scratch()
    let good = sample(2).bytes
    func refusal(_ place: Int, _ value: [UInt8]) throws -> UInt64? {
      var bytes = good
      bytes.replaceSubrange(place..<place + value.count, with: value)
      do {
        _ = try read(try scratch.write(bytes, to: "a.pcap"))
        return nil
      } catch CaptureError.malformed(_, let offset, _, _) { return offset }
    }
    #expect(try refusal(0, [1, 2, 3, 4]) == 0)
    #expect(try refusal(4, [9]) == 4)
    #expect(try refusal(20, [1, 0]) == 20)
    // The second packet's fractional timestamp, captured length and length on the wire.
    let second = 24 + 16 + 56
    #expect(try refusal(second + 4, [0, 0xCA, 0x9A, 0x3B]) == UInt64(second + 4))
    #expect(try refusal(second + 8, [0xFF, 0xFF, 0xFF, 0x7F]) == UInt64(second + 8))
    #expect(try refusal(second + 12, [1, 0, 0, 0]) == UInt64(second + 12))
  }

  @Test func aMissingFileIsReported() {
    #expect(throws: CaptureError.system(operation: "open", path: "/nowhere/a.pcap", code: 2)) {
      _ = try CaptureReader(path: "/nowhere/a.pcap")
    }
  }
}
