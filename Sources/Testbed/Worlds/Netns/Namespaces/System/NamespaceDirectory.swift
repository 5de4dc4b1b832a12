import Glibc
import PacketIntrinsics

/// The directory of named network namespaces, shared with `ip netns`.
enum NamespaceDirectory {
  static let path = "/run/netns"

  /// Whether named namespaces can be created; `ip` creates the directory if it is missing.
  static var canBeWritten: Bool { access(access(path, F_OK) == 0 ? path : "/run", W_OK) == 0 }

  /// All names, in order.
  static func names() -> [String] {
    guard let directory = opendir(path) else { return [] }
    defer { closedir(directory) }
    var names: [String] = []
    while let entry = readdir(directory) {
      let name = withUnsafePointer(to: &entry.pointee.d_name) {
        $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
      }
      if name != ".", name != ".." { names.append(name) }
    }
    return names.sorted()
  }

  /// Unlinks a namespace's name, which frees the namespace once it is unused; false if there was no such name.
  @discardableResult
  static func remove(_ name: String) -> Bool {
    // Without the mount the name is an empty file, left by a process that was killed between the two steps.
    _ = mount_detach("\(path)/\(name)")
    return unlink("\(path)/\(name)") == 0
  }
}
