import Glibc
import PacketIntrinsics

/// The packets of all interfaces of this network namespace, in both directions, from libpcap.
final class PacketSource {
  /// The snapshot length: enough for a full packet at Ethernet's usual MTU, including its link-layer header.
  ///
  /// Two packets of this size share a page of the kernel's ring, and a ring of larger ones would hold half as many.
  static let packetLimit = 1_900
  /// The size of the kernel's ring buffer, which holds about 64,000 packets while the recorder is descheduled.
  private static let ringBytes: Int32 = 128 << 20

  private let handle: OpaquePointer

  /// Starts capturing IPv4 packets; requires `CAP_NET_RAW`.
  init() throws(CaptureError) {
    var reason = [CChar](repeating: 0, count: Int(PCAP_ERRBUF_SIZE))
    guard let handle = pcap_create("any", &reason) else {
      throw .refused(reason.withUnsafeBufferPointer { String(cString: $0.baseAddress!) })
    }
    self.handle = handle
    // Immediate mode: without it, the kernel delivers packets in blocks, and the last block is lost on shutdown.
    let settings = [
      pcap_set_snaplen(handle, Int32(Self.packetLimit)), pcap_set_immediate_mode(handle, 1),
      pcap_set_buffer_size(handle, Self.ringBytes),
      pcap_set_tstamp_precision(handle, PCAP_TSTAMP_PRECISION_NANO),
    ]
    var filter = bpf_program()
    // Warnings are positive.
    guard settings.allSatisfy({ $0 == 0 }), pcap_activate(handle) >= 0,
      pcap_set_datalink(handle, DLT_LINUX_SLL2) == 0,
      pcap_get_tstamp_precision(handle) == PCAP_TSTAMP_PRECISION_NANO,
      pcap_compile(handle, &filter, "ip", 1, bpf_u_int32(PCAP_NETMASK_UNKNOWN)) == 0
    else { throw refusal }
    defer { pcap_freecode(&filter) }
    guard pcap_setfilter(handle, &filter) == 0, pcap_setnonblock(handle, 1, &reason) == 0 else { throw refusal }
  }

  deinit { pcap_close(handle) }

  private var refusal: CaptureError {
    let reason = String(cString: pcap_geterr(handle))
    return .refused(reason.isEmpty ? "this needs the right to capture (root, or CAP_NET_RAW)" : reason)
  }

  /// The next pending packet, valid until the next call; nil if there is none.
  func next() throws(CaptureError) -> CapturedPacket? {
    var header: UnsafeMutablePointer<pcap_pkthdr>?
    var data: UnsafePointer<UInt8>?
    let result = pcap_next_ex(handle, &header, &data)
    guard result >= 0 else { throw refusal }
    guard result > 0, let header = header?.pointee, let data else { return nil }
    // With nanosecond precision, the microseconds field holds nanoseconds.
    return CapturedPacket(
      time: Int64(header.ts.tv_sec) * 1_000_000_000 + Int64(header.ts.tv_usec), length: Int(header.len),
      bytes: UnsafeRawBufferPointer(start: data, count: Int(header.caplen)))
  }

  /// The number of packets that the kernel dropped because they were not read in time.
  func dropped() throws(CaptureError) -> Int {
    var statistics = pcap_stat()
    guard pcap_stats(handle, &statistics) == 0 else { throw refusal }
    return Int(statistics.ps_drop)
  }
}
