/// Finds nodes and clients that cannot be placed on any machine of `world: remote`, before anything starts.
extension Validation {
  func checkHosts() {
    guard spec.world == .remote, !reading.blames("hosts") else { return }
    guard !spec.hosts.machines.isEmpty else {
      reading.refuse(
        "hosts", at: reading.place(of: "world"),
        "found none with world: remote, expected a list of machines such as [{address: eraft-1, site: "
          + "\(spec.sites.first ?? "us-east-1")}], or --hosts FILE")
      return
    }
    let list = spec.hosts.machines.indices.map {
      reading.gives("hosts.machines") ? "hosts.machines[\($0)]" : "hosts[\($0)]"
    }
    for (machine, key) in zip(spec.hosts.machines, list) { requireSite(machine.site, "\(key).site") }
    guard !reading.blames("hosts") else { return }
    for site in spec.sites { checkHostCapacity(at: site) }
    guard spec.hasUnlistedSites else { return }
    for site in spec.busySites.map({ spec.sites[$0] })
    where !spec.group.voters.contains(where: { $0.site == site && $0.count > 0 }) {
      reading.warn(
        "sites",
        "found clients but no voter at \(site), and no round trips for these sites: the clients cannot prefer the nearest "
          + "server; set links.matrix to the measured-links.csv of an earlier run")
    }
  }

  private func checkHostCapacity(at site: String) {
    let here = spec.hosts.machines.filter { $0.site == site }
    let busy = spec.busySites.contains { spec.sites[$0] == site }
    if busy, !here.contains(where: { $0.takes(.clients) }) {
      reading.refuse(
        "hosts", "found no machine at \(site) that takes clients, expected one: the workload has some there")
    }
    for (role, counts) in [(HostMachine.Guest.voter, spec.group.votingMembers), (.learner, spec.group.learners)] {
      let wanted = counts.filter { $0.site == site }.reduce(0) { $0 + $1.count }
      let room = here.filter { $0.takes(role) }.map(\.nodes)
      guard !room.contains(nil) else { continue }
      let total = room.reduce(0) { $0 + ($1 ?? 0) }
      if total < wanted {
        let names = here.map(\.address).joined(separator: ", ")
        reading.refuse(
          "hosts",
          "found room for \(total) nodes of the role \(role.rawValue) at \(site) (\(names.isEmpty ? "no machine" : names)), "
            + "expected \(wanted)")
      }
    }
  }
}
