import Raft
import RaftNodeConfig
import RaftRuntime
import RaftWire

/// Why a node that is to be added does not become a member.
package enum JoinFailure: Hashable, Sendable, CustomStringConvertible {
  /// Nobody answers where it should be.
  case silent(AdministrationError)
  /// Another node answers where it should be.
  case otherNode(NodeID, at: NetworkAddress)
  /// A node of another cluster answers where it should be.
  case otherCluster(at: NetworkAddress)
  /// The group knows the node by a directory that it does not have any more.
  case otherStorage
  /// The node stopped for good; why.
  case stopped(String)
  /// The node answers, but the leader does not hear from it.
  case unheard
  /// The node receives the log and lacks this many entries.
  case behind(Int)
  /// The change that makes it a learner or a voter is not in force.
  case notInForce
  /// The administrator gave up.
  case interrupted

  /// Whether the node can never become a member as it is.
  var isForGood: Bool {
    switch self {
    case .otherNode, .otherCluster, .otherStorage, .stopped: true
    case .silent, .unheard, .behind, .notInForce, .interrupted: false
    }
  }

  /// The value as a sentence: what is wrong, and what to do.
  package var description: String {
    switch self {
    case .silent(let error): "\(error); start it there with `eraft node`, and add it then"
    case .otherNode(let other, let address):
      "node \(other.rawValue) answers at \(address): name the address of the node that is to be added"
    case .otherCluster(let address):
      "a node of another cluster answers at \(address): its file needs the `cluster` of this group"
    case .otherStorage:
      "it lost the directory that the group knows it by, and with it what it voted for and acknowledged: remove it if it "
        + "is a member, then give it a new number in its file and add it under that"
    case .stopped(let fault): "it stopped for good (\(fault)): its log says more"
    case .unheard:
      "it answers, but the leader does not hear from it: its log says whether the nodes refuse it; if its directory was "
        + "lost, add it under a new number, else see that the nodes reach its address"
    case .behind(let entries):
      "it lacks \(entries) entries and does not get on: its log says more; add it with `--learner` to let it take its time"
    case .notInForce: "the change is not in force, which needs a majority of the voters: start them"
    case .interrupted: "the command was interrupted"
    }
  }
}
