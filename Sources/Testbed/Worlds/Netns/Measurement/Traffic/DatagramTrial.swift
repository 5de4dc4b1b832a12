import Glibc
import PacketIntrinsics
import Raft
import RaftBase
import Synchronization

/// Sends datagrams at a steady rate, and measures the time of each from the send call to its arrival in the receiver's
/// kernel.
///
/// The receiving kernel timestamps them, so it does not matter when they are read.
final class DatagramTrial {
  /// The size of a datagram without headers.
  private static let bytes = 64

  private let sockets: [HostSocket]
  private let first: Int
  private var trial: Int64 = 0

  /// Makes a socket on every host.
  init(_ network: NamespaceNetwork, hosts: Range<Int>) throws(MeasurementFailure) {
    first = hosts.lowerBound
    var sockets: [HostSocket] = []
    for host in hosts {
      let socket = try HostSocket(network, host: host, SOCK_DGRAM)
      try socket.listen(on: host, SOCK_DGRAM)
      sockets.append(socket)
    }
    self.sockets = sockets
  }

  /// Sends `count` datagrams, each between the pair of hosts that `route` names, and waits until they arrive or time
  /// out.
  ///
  /// A punctual sender uses real-time scheduling if permitted, so that it is not preempted between reading the clock and
  /// sending. The kernel throttles busy real-time threads, so this is only for low rates.
  ///
  /// The times are in the order of sending; nil is a datagram that did not arrive within `timeout` after the last one left.
  func run(
    count: Int, perSecond: Int, isPunctual: Bool, timeout: TimeSpan,
    route: @escaping @Sendable (Int) -> (from: Int, to: Int)
  ) throws(MeasurementFailure) -> [TimeSpan?] {
    trial += 1
    let (trial, sockets, first) = (trial, sockets, first)
    let lastSent = Flag()
    let sender = try MeasurementFailure.thread {
      // A lower priority than the switch's.
      if isPunctual { _ = RealTimeScheduling.makePunctual(priority: 10) }
      let start = MonotonicClock.now
      var words = [Int64](repeating: 0, count: Self.bytes / 8)
      for number in 0..<count {
        Self.sleep(until: start + TimeSpan(nanoseconds: Int64(number) * 1_000_000_000 / Int64(perSecond)))
        let (from, to) = route(number)
        words[0] = trial
        words[1] = Int64(number)
        words.withUnsafeMutableBytes { bytes in
          bytes.storeBytes(of: MonotonicClock.timeOfDay.nanoseconds, toByteOffset: 16, as: Int64.self)
          sockets[from - first].send(UnsafeRawBufferPointer(bytes), to: to)
        }
      }
      lastSent.time.store(MonotonicClock.now.nanoseconds, ordering: .releasing)
    }
    var times = [TimeSpan?](repeating: nil, count: count)
    var missing = count
    while missing > 0 {
      let last = lastSent.time.load(ordering: .acquiring)
      let isOver = last > 0 && MonotonicClock.now.nanoseconds > last + timeout.nanoseconds
      missing -= receive(into: &times)
      if isOver { break }
    }
    sender.join()
    return times
  }

  private final class Flag: Sendable {
    /// When the last datagram was sent; 0 before that.
    let time = Atomic<Int64>(0)
  }

  /// Reads the datagrams that have arrived, after a short wait. Returns how many were new.
  private func receive(into times: inout [TimeSpan?]) -> Int {
    var waiting = sockets.map { pollfd(fd: $0.descriptor, events: Int16(POLLIN), revents: 0) }
    guard poll(&waiting, nfds_t(waiting.count), 20) > 0 else { return 0 }
    var new = 0
    var words = [Int64](repeating: 0, count: Self.bytes / 8)
    for socket in waiting where socket.revents != 0 {
      var stamp: Int64 = 0
      while datagram_receive(socket.fd, &words, Self.bytes, &stamp) == Self.bytes {
        let number = Int(words[1])
        guard words[0] == trial, times.indices.contains(number), times[number] == nil else { continue }
        times[number] = TimeSpan(nanoseconds: stamp - words[2])
        new += 1
      }
    }
    return new
  }

  private static func sleep(until time: Instant) {
    var target = timespec(
      tv_sec: Int(time.nanoseconds / 1_000_000_000), tv_nsec: Int(time.nanoseconds % 1_000_000_000))
    while clock_nanosleep(CLOCK_BOOTTIME, Int32(TIMER_ABSTIME), &target, nil) == EINTR {}
  }
}
