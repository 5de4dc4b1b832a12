import Raft
import RaftNodeConfig
import RaftRuntime
import RaftWire

/// Why a node that is to be added does not become a member.
package enum JoinFailure: Hashable, Sendable, CustomStringConvertible {
  /// Nothing responds at its address.
  case silent(AdministrationError)
  /// Another node responds at its address.
  case otherNode(NodeID, at: NetworkAddress)
  /// A node of another cluster responds at its address.
  case otherCluster(at: NetworkAddress)
  /// The group knows the node by a data directory that the node no longer has.
  case otherStorage
  /// The node stopped permanently; the text says why.
  case stopped(String)
  /// The node responds, but the leader does not hear from it.
  case unheard
  /// The node receives the log and lags by this many entries.
  case behind(Int)
  /// The change that makes it a learner or a voter has not taken effect.
  case notInForce
  /// Its vote would be unsafe.
  case unsafe(MembershipFailure)
  /// The administrator gave up.
  case interrupted

  /// Why a request to the node failed.
  init(_ error: AdministrationError) {
    switch error.refusal {
    case .otherNode(let other): self = .otherNode(other, at: error.address)
    case .otherCluster: self = .otherCluster(at: error.address)
    default: self = .silent(error)
    }
  }

  /// Whether the node can never become a member as it is.
  var isPermanent: Bool {
    switch self {
    case .otherNode, .otherCluster, .otherStorage, .stopped: true
    case .silent, .unheard, .behind, .notInForce, .unsafe, .interrupted: false
    }
  }

  /// The value as a sentence: what is wrong, and what to do.
  package var description: String {
    switch self {
    case .silent(let error): "\(error); start it there with `eraft node`, then add it"
    case .otherNode(let other, let address):
      "node \(other.rawValue) responds at \(address): pass the address of the node to add"
    case .otherCluster(let address):
      "a node of another cluster responds at \(address): its file needs the `cluster` of this group"
    case .otherStorage:
      "it lost its data directory, and with it its votes and acknowledgements: remove it if it "
        + "is a member, then give it a new node ID in its file and add it with that ID"
    case .stopped(let fault): "it stopped permanently (\(fault)): see its log"
    case .unheard:
      "it responds, but the leader does not hear from it: its log shows whether its peers reject it; if its directory was "
        + "lost, add it with a new node ID, otherwise check that its peers can reach its address"
    case .behind(let entries):
      "it lags by \(entries) entries and makes no progress: see its log; add it with `--learner` to give it more time"
    case .notInForce: "the change has not taken effect, which needs a quorum of the voters: start them"
    case .unsafe(let failure): failure.description
    case .interrupted: "the command was interrupted"
    }
  }
}
