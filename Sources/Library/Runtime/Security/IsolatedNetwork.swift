import Glibc
import RaftNodeConfig
import RaftSystem

/// Checks that this process's network is isolated, as in a testbed, where plaintext is harmless.
enum IsolatedNetwork {
  /// The name that a testbed gives to the one interface of a host.
  static let interface = "wan0"

  /// Why the network is not isolated; nil if it is.
  static var refusal: String? {
    var list: UnsafeMutablePointer<ifaddrs>?
    guard getifaddrs(&list) == 0 else { return "cannot list the network interfaces: \(SystemError.reason())" }
    defer { freeifaddrs(list) }
    var next = list
    while let entry = next?.pointee {
      next = entry.ifa_next
      let name = String(cString: entry.ifa_name)
      let flags = Int32(truncatingIfNeeded: entry.ifa_flags)
      guard flags & Int32(IFF_UP) != 0, flags & Int32(IFF_LOOPBACK) == 0 else { continue }
      if name != interface { return "the interface \(name) is up" }
    }
    return hasExternalRoute ? "a default route leads out of it" : nil
  }

  private static var hasExternalRoute: Bool {
    guard let file = fopen("/proc/thread-self/net/route", "r") else { return true }
    defer { fclose(file) }
    var line = [CChar](repeating: 0, count: 512)
    while fgets(&line, Int32(line.count), file) != nil {
      let fields = String(decoding: line.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
        .split { $0 == "\t" || $0 == " " }
      // The destination and its mask.
      if fields.count > 7, fields[1] == "00000000", fields[7] == "00000000" { return true }
    }
    return false
  }
}

extension NodeConfiguration {
  /// Rejects a configuration that relies on an isolated network where there is none.
  ///
  /// Throws ``NodeStartError/configuration(_:)`` with what was found.
  package func checkIsolation() throws(NodeStartError) {
    guard isolated, let reason = IsolatedNetwork.refusal else { return }
    throw .configuration(
      "isolated: found a network that is not closed (\(reason)), expected none but \(IsolatedNetwork.interface) and "
        + "loopback; anywhere else nodes need `tls`")
  }
}
