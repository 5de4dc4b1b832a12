import Glibc
import PacketIntrinsics
import RaftBase

/// The sysctls and interface settings of a namespace, applied by a thread inside it.
enum HostSettings {
  /// The name of the only interface of a host.
  static let interface = "wan0"

  /// Keeps the kernel from sending packets of its own.
  private static let quiet = [
    ("ipv6/conf/all/disable_ipv6", "1"), ("ipv6/conf/default/disable_ipv6", "1"), ("ipv4/ip_forward", "0"),
  ]

  /// TCP buffers for intercontinental bandwidth-delay products (100 Mbit/s over 220 ms is 2.75 MB, and only about half
  /// of a buffer holds data). TCP metrics are not cached, so every connection starts like the first.
  private static let host = [
    ("ipv4/tcp_wmem", "4096 65536 33554432"), ("ipv4/tcp_rmem", "4096 131072 33554432"),
    ("ipv4/tcp_no_metrics_save", "1"),
  ]

  /// Sets up the wide-area namespace.
  static func applyToWideArea() throws(NamespaceError) { try set(quiet) }

  /// Sets up a host's namespace, whose interface exists.
  static func apply(toHost number: Int) throws(NamespaceError) {
    try set(quiet + host)
    let control = socket(AF_INET, Int32(SOCK_DGRAM.rawValue), 0)
    defer { if control >= 0 { close(control) } }
    // The kernel usually omits the checksum of a packet that stays in memory. The switch sends the packet to another
    // interface, where the checksum would fail validation.
    let address = UInt32(10 << 24 | 77 << 16 | number)
    let steps: [(String, () -> Int32)] = [
      ("complete checksums", { interface_complete_checksums(control, interface) }),
      ("have an address", { interface_set_address(control, interface, address, 0xFFFF_0000) }),
      ("be switched on", { interface_switch_on(control, interface, 1) }),
      ("have a loopback", { interface_switch_on(control, "lo", 0) }),
    ]
    for (purpose, step) in steps where step() != 0 {
      throw .stepFailed("host \(number) cannot \(purpose): \(SystemError.reason())")
    }
  }

  private static func set(_ values: [(String, String)]) throws(NamespaceError) {
    for (name, value) in values {
      let failure = KernelFile.write(value, to: "/proc/sys/net/" + name)
      // A kernel without IPv6 does not have these sysctls.
      if failure == 0 || failure == ENOENT { continue }
      throw .stepFailed("the setting net/\(name) cannot be made: \(SystemError.reason(failure))")
    }
  }
}
