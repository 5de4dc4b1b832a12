import Glibc
import Raft
import RaftBase
import RaftNetworkModel
import Synchronization

/// The time until which each link between two sites is reserved. Senders share a link's bandwidth through this table.
///
/// The table is one atomic word per ordered pair of sites, in a file that all processes of a run map. There is no lock, so a sender
/// that is killed or stopped blocks no other sender. Times are those of the machine's monotonic clock.
final class LinkReservations: @unchecked Sendable {
  private let siteCount: Int
  private let busyUntil: UnsafeMutablePointer<Atomic<Int64>>

  /// Maps the table at `path`, and creates it if this process is the first. Without a path only this process uses the table.
  init(siteCount: Int, path: String?) throws(SystemError) {
    let bytes = Self.bytes(siteCount: siteCount)
    var file: Int32?
    defer { Descriptor.close(&file) }
    if let path {
      let opened = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
      guard opened >= 0 else { throw SystemError(path) }
      file = opened
      // Not ftruncate: this never shrinks the file, and a full disk is an error here instead of SIGBUS later.
      let failure = posix_fallocate(opened, 0, off_t(bytes))
      guard failure == 0 else { throw SystemError(path, failure) }
    }
    let flags = file == nil ? MAP_PRIVATE | MAP_ANONYMOUS : MAP_SHARED
    guard let memory = mmap(nil, bytes, PROT_READ | PROT_WRITE, flags, file ?? -1, 0), memory != MAP_FAILED else {
      throw SystemError(path ?? "mmap")
    }
    self.siteCount = siteCount
    busyUntil = memory.bindMemory(to: Atomic<Int64>.self, capacity: siteCount * siteCount)
  }

  deinit { munmap(busyUntil, Self.bytes(siteCount: siteCount)) }

  private static func bytes(siteCount: Int) -> Int { siteCount * siteCount * MemoryLayout<Atomic<Int64>>.stride }

  /// Reserves a link for `span`, from `start` or from the end of earlier reservations; returns the end.
  func reserve(from: SiteID, to: SiteID, for span: TimeSpan, notBefore start: Instant) -> Instant {
    precondition(from.slot < siteCount && to.slot < siteCount, "a link between unknown sites was reserved")
    let word = busyUntil + (from.slot * siteCount + to.slot)
    var seen = word.pointee.load(ordering: .relaxed)
    while true {
      let end = max(start, Instant(nanoseconds: seen)) + span
      let (isReserved, current) = word.pointee.compareExchange(
        expected: seen, desired: end.nanoseconds, ordering: .relaxed)
      if isReserved { return end }
      seen = current
    }
  }
}
