import Raft
import RaftBase

/// A machine's cumulative counters; a window is the difference of two values.
package struct MachineCounters: Hashable, Sendable {
  /// The time up to which they count; zero in a difference.
  package var until = Instant.zero
  /// Messages to members and clients that have left the NIC.
  package var messagesOut = 0
  /// Their bytes.
  package var bytesOut = 0
  /// Messages that have arrived.
  package var messagesIn = 0
  /// Their bytes.
  package var bytesIn = 0
  /// Bytes sent to other sites.
  package var wanBytesOut = 0
  /// The part of them that is replies to clients.
  package var wanReplyBytes = BytesBySite()
  /// The part of them that is snapshots; only simulated machines count it.
  package var wanSnapshotBytes = 0
  /// Bytes sent within the site.
  package var localBytesOut = 0
  /// Bytes sent to new nodes before they were ready.
  package var transferBytesOut = 0
  /// Bytes received from clients at other sites.
  package var wanRequestBytes = 0
  /// Bytes received from clients within the site.
  package var localRequestBytes = 0
  /// Messages that found the queue in front of the CPU full and were lost.
  package var overflowed = 0
  /// Time the CPU was busy.
  package var cpuBusy = TimeSpan.zero
  /// The part of ``cpuBusy`` that full batches would have saved: the fixed cost of each turn times its unused share.
  package var cpuSlack = TimeSpan.zero
  /// Time the NIC was sending.
  package var egressBusy = TimeSpan.zero
  /// Time the disk was making writes durable.
  package var diskBusy = TimeSpan.zero
  /// The simulated durable writes that have started. Unlike ``diskBusy``, they are not scaled in a weighted run.
  package var syncs = 0
  /// The sum of their durations.
  package var syncTime = TimeSpan.zero

  package init() {}

  /// Adds the counts of a later interval.
  package static func += (earlier: inout MachineCounters, change: MachineCounters) {
    earlier.until = max(earlier.until, change.until)
    earlier.messagesOut += change.messagesOut
    earlier.bytesOut += change.bytesOut
    earlier.messagesIn += change.messagesIn
    earlier.bytesIn += change.bytesIn
    earlier.wanBytesOut += change.wanBytesOut
    earlier.wanReplyBytes.add(change.wanReplyBytes)
    earlier.wanSnapshotBytes += change.wanSnapshotBytes
    earlier.localBytesOut += change.localBytesOut
    earlier.transferBytesOut += change.transferBytesOut
    earlier.wanRequestBytes += change.wanRequestBytes
    earlier.localRequestBytes += change.localRequestBytes
    earlier.overflowed += change.overflowed
    earlier.cpuBusy = earlier.cpuBusy + change.cpuBusy
    earlier.cpuSlack = earlier.cpuSlack + change.cpuSlack
    earlier.egressBusy = earlier.egressBusy + change.egressBusy
    earlier.diskBusy = earlier.diskBusy + change.diskBusy
    earlier.syncs += change.syncs
    earlier.syncTime = earlier.syncTime + change.syncTime
  }

  /// What was done between two moments.
  package static func - (later: MachineCounters, earlier: MachineCounters) -> MachineCounters {
    var change = later
    change.until = .zero
    change.messagesOut -= earlier.messagesOut
    change.bytesOut -= earlier.bytesOut
    change.messagesIn -= earlier.messagesIn
    change.bytesIn -= earlier.bytesIn
    change.wanBytesOut -= earlier.wanBytesOut
    change.wanReplyBytes.add(earlier.wanReplyBytes, times: -1)
    change.wanSnapshotBytes -= earlier.wanSnapshotBytes
    change.localBytesOut -= earlier.localBytesOut
    change.transferBytesOut -= earlier.transferBytesOut
    change.wanRequestBytes -= earlier.wanRequestBytes
    change.localRequestBytes -= earlier.localRequestBytes
    change.overflowed -= earlier.overflowed
    change.cpuBusy = later.cpuBusy - earlier.cpuBusy
    change.cpuSlack = later.cpuSlack - earlier.cpuSlack
    change.egressBusy = later.egressBusy - earlier.egressBusy
    change.diskBusy = later.diskBusy - earlier.diskBusy
    change.syncs -= earlier.syncs
    change.syncTime = later.syncTime - earlier.syncTime
    return change
  }
}
