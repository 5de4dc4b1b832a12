import Raft
import RaftNodeConfig

/// The machines of `world: remote`, reached over ssh, and what eraft does with them.
package struct HostPlan: Hashable, Sendable {
  /// The file that `ssh` reads for all of them; nil: those of the user and of the system.
  package var sshConfiguration: String?
  /// The directory on each machine that keeps the program for later runs, and a run's files while it lasts.
  package var directory = "~/.cache/eraft"
  /// Whether the delays of `links` are added to those that the real links have.
  package var emulatesLinks = false
  /// Where nodes ask whether their machine is to be interrupted; nil: nowhere.
  package var interruption: InterruptionSource?
  /// The machines, in the order of the spec.
  package var machines: [HostMachine] = []

  /// No machines.
  package init() {}
}

/// A machine that takes nodes, or the clients of its site.
package struct HostMachine: Hashable, Sendable {
  /// What `ssh` is to connect to: a name, an address, `user@name`, or an alias of its configuration.
  package var address = ""
  /// The site where the machine stands.
  package var site = ""
  /// The most nodes that it takes; nil: any number.
  package var nodes: Int?
  /// The roles that it hosts; empty means all.
  package var roles: [Guest] = []
  /// Where the other machines reach it; nil: at the address at which `ssh` did.
  package var reachedAt: String?
  /// Where the spec says so, for problems that show when the run begins.
  package var origin = Origin()

  /// A machine to be filled in.
  package init() {}

  /// Whom a machine takes.
  package enum Guest: String, Hashable, Sendable, CaseIterable {
    case voter, learner, secretary, observer, clients
  }

  /// A place in a spec that makes no difference between two machines.
  package struct Origin: Hashable, Sendable {
    /// The place and the key, such as `spec.yaml:7:5: hosts[0]`.
    package var text = "hosts"

    /// Any two are equal.
    package static func == (left: Origin, right: Origin) -> Bool { true }
    /// Adds nothing.
    package func hash(into hasher: inout Hasher) {}
  }

  /// Whether the machine takes such guests.
  package func takes(_ guest: Guest) -> Bool { roles.isEmpty || roles.contains(guest) }
}

extension ExperimentSpec {
  /// The links that eraft lays between the sites: those of the spec, or links that add nothing to real ones.
  package var laidLinks: LinkPlan {
    guard world == .remote, !hosts.emulatesLinks else { return links }
    var plan = LinkPlan()
    plan.matrix = .figures(sites.flatMap { from in sites.map { PairDelay(from: from, to: $0, roundTrip: .zero) } })
    return plan
  }

  /// Whether the spec runs on real links between sites that the default latency matrix does not have.
  var hasUnlistedSites: Bool {
    world == .remote && !hosts.emulatesLinks && links.matrix == LinkPlan().matrix
      && (try? links.matrix.delays(sites: sites)) == nil
  }

  /// The round trips by which clients rank servers. Of unlisted sites they know only that their own is the nearest.
  package var rankingMatrix: MatrixSource {
    guard hasUnlistedSites else { return links.matrix }
    return .figures(
      sites.flatMap { from in sites.map { PairDelay(from: from, to: $0, roundTrip: from == $0 ? .zero : .seconds(1)) } }
    )
  }
}
