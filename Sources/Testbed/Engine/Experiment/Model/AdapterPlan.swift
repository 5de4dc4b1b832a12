import RaftBase

/// The adapter through which a spec runs another system than eraft's nodes.
package struct AdapterPlan: Hashable, Sendable {
  /// The adapters that `eraft adapter NAME` runs.
  package static let bundled = ["etcd"]

  /// A bundled adapter; nil for `command`.
  package var name: String?
  package var command: [String]?
  package var parameters: [JSONValue.Member] = []
}
