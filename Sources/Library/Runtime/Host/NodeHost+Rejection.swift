import Logging
import Raft
import RaftNodeConfig
import RaftStorage

/// Fail-stop conditions that a restart must not clear.
///
/// Their evidence is in the memory of peers, so the next start might not meet it again. Damaged files need no marker, since every
/// start reads them, and neither does a failed write, which was never acknowledged and which the next start repeats.
extension NodeHost {
  /// Stops because the core has stopped.
  func fail(_ reason: String, after fault: NodeFault) {
    switch fault {
    case .acknowledgedEntriesLost, .committedEntryContradicted, .twoLeaders:
      rejectStorage("\(reason). Remove this member, and add its machine under a new node ID with an empty directory")
    case .durableWriteFailed, .stateMachineFailed: fail(reason)
    }
  }

  /// Marks the member's storage as rejected, and stops.
  func rejectStorage(_ reason: String) {
    guard rejection == nil else { return }
    rejection = reason
    // The program's own files are marked when the log's thread has ended.
    if startCounter != nil, let data = configuration.data {
      do throws(StorageError) {
        var files = try DiskFiles(existing: data + "/log")
        try RejectionMarker.write(reason, in: &files)
      } catch {
        log.critical("cannot mark the data directory as rejected; do not start this node again: \(error)")
      }
    }
    fail(reason)
  }

  /// Makes the count of starts durable before a handshake tells it to a peer; false, and the node stops, when that fails.
  func recordAnnouncement() -> Bool {
    do throws(StorageError) {
      try startCounter?.recordAnnouncement()
      return true
    } catch {
      fail("the disk failed: \(error)")
      return false
    }
  }
}
