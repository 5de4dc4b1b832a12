import Glibc
import PacketIntrinsics
import RaftBase

/// Receives the packets that arrive on any interface of this network namespace, with their kernel timestamps.
///
/// It uses one libpcap handle on the device `any` in immediate mode: block buffering would delay packets by a
/// millisecond.
struct PacketReceiver: ~Copyable {
  /// The size of the Linux cooked header (SLL2) that precedes the IP header.
  static let headerBytes = 20

  let handle: OpaquePointer
  /// Readable when a packet waits.
  let descriptor: Int32
  /// A socket that makes the kernel timestamp each packet once, on arrival, for as long as it is open.
  ///
  /// The kernel does so only while some socket requests timestamps. Otherwise each listener gets the time at which it
  /// is served, and a capture may show a packet's ingress after its egress.
  private let timekeeper: Int32

  private init(activated handle: OpaquePointer) {
    self.handle = handle
    descriptor = pcap_get_selectable_fd(handle)
    timekeeper = socket(AF_INET, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
  }

  /// Starts receiving. Packets that arrive before the first dispatch wait in a 64 MB buffer.
  static func open() throws(SwitchError) -> PacketReceiver {
    var text = [CChar](repeating: 0, count: Int(PCAP_ERRBUF_SIZE))
    guard let handle = pcap_create("any", &text) else { throw .noResource("libpcap: \(Self.string(text))") }
    pcap_set_snaplen(handle, Int32(Self.headerBytes + PacketPool.frameBytes))
    pcap_set_immediate_mode(handle, 1)
    pcap_set_buffer_size(handle, 64 << 20)
    pcap_set_tstamp_precision(handle, PCAP_TSTAMP_PRECISION_NANO)
    let result = pcap_activate(handle)
    let receiver = PacketReceiver(activated: handle)
    if result == PCAP_ERROR_PERM_DENIED { throw .noPrivilege }
    guard result >= 0 else { throw .noResource("libpcap cannot receive: \(receiver.failure)") }
    guard receiver.timekeeper >= 0, datagrams_stamp(receiver.timekeeper) == 0 else {
      throw .noResource("the kernel does not note when packets come: \(SystemError.reason())")
    }
    // The switch's own outgoing packets would fill half the buffer only to be skipped. Kernels before 4.20 lack this
    // option.
    var yes: Int32 = 1
    setsockopt(receiver.descriptor, SOL_PACKET, PACKET_IGNORE_OUTGOING, &yes, socklen_t(MemoryLayout<Int32>.size))
    guard pcap_set_datalink(handle, DLT_LINUX_SLL2) == 0, pcap_setdirection(handle, PCAP_D_IN) == 0,
      pcap_setnonblock(handle, 1, &text) == 0, receiver.filter("ip")
    else { throw .noResource("libpcap cannot receive: \(receiver.failure)") }
    return receiver
  }

  private func filter(_ expression: String) -> Bool {
    var program = bpf_program()
    guard pcap_compile(handle, &program, expression, 1, PCAP_NETMASK_UNKNOWN) == 0 else { return false }
    defer { pcap_freecode(&program) }
    return pcap_setfilter(handle, &program) == 0
  }

  deinit {
    pcap_close(handle)
    if timekeeper >= 0 { close(timekeeper) }
  }

  /// Packets that the kernel has dropped since the start because the buffer was full.
  var missed: UInt64 {
    var statistics = pcap_stat()
    return pcap_stats(handle, &statistics) == 0 ? UInt64(statistics.ps_drop) : 0
  }

  /// libpcap's last error message.
  var failure: String { String(cString: pcap_geterr(handle)) }

  private static func string(_ text: [CChar]) -> String {
    String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}
