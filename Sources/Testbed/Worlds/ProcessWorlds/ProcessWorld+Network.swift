import Raft
import RaftBase
import RaftExperiment
import RaftExperimentEngine
import RaftKeyValueNode
import RaftNetworkModel
import RaftNodeHarness
import RaftRuntime
import RaftTraces
import RaftWire
import RaftWorkload

extension RunPlan {
  /// A real node's network endpoint. The spec's members are numbered first, then each site's clients, then all other
  /// nodes.
  func endpoint(ofProcess node: NodeID) -> EndpointID {
    EndpointID(UInt32(node.slot < nodes.count ? node.slot : node.slot + spec.sites.count))
  }
}

/// Keeps the emulated links in sync with the run's network model.
extension ProcessWorld {
  func endpoint(of node: NodeID) -> EndpointID { plan.endpoint(ofProcess: node) }

  func endpoint(of site: SiteID) -> EndpointID { EndpointID(UInt32(plan.nodes.count + site.slot)) }

  /// Passes a network change to the leadership monitors and the senders.
  func networkChanged() {
    merger.set(network, at: now)
    tellLinks()
  }

  /// Sends link changes to the testbed or, if senders emulate the links, to every running sender.
  func tellLinks() {
    guard testbed.sendersDelay else { return testbed.adopt(network) }
    let working = nodes.indices.filter { nodes[$0].status == .running }
    for from in working {
      for to in nodes.indices where to != from && nodes[to].wasStarted {
        guard let update = news(.node(nodes[from].id), .node(nodes[to].id)) else { continue }
        let key = LinkKey(from: .node(nodes[from].id), to: .node(nodes[to].id))
        let (life, sent) = (nodes[from].lives, now)
        ask(.setLink(update), of: from) { run, answer in
          // A failed update is resent with the next change.
          if case .success(.done) = answer { return }
          if run.toldLinks[key] == update { run.toldLinks[key] = nil }
          // A node that was crashed or paused meanwhile gets the update when it runs again.
          let node = run.nodes[from]
          guard node.status == .running, node.shutdown == nil, node.lives == life, run.missedLinkUpdates[node.id] == nil
          else { return }
          let reason = if case .failure(let error) = answer { error.reason } else { "the node rejected it" }
          run.missedLinkUpdates[node.id] = Remark(
            .linkUpdateMissed, ["node": node.name, "at_s": Int(sent.seconds), "reason": reason])
        }
      }
    }
    for load in loads {
      for node in nodes where node.wasStarted && node.role != .secretary {
        if let update = news(.clients(load.site), .node(node.id)) { load.child.send(update.order(isBack: false)) }
        if let update = news(.node(node.id), .clients(load.site)) { load.child.send(update.order(isBack: true)) }
      }
    }
  }

  /// The current state of a link; nil if its sender already has it.
  private func news(_ from: NetworkEndpoint, _ to: NetworkEndpoint) -> LinkUpdate? {
    let key = LinkKey(from: from, to: to)
    let update = state(key, in: network)
    let known = toldLinks[key] ?? state(key, in: merger.firstNetwork)
    guard update != known else { return nil }
    toldLinks[key] = update
    return update
  }

  private func state(_ key: LinkKey, in network: Network) -> LinkUpdate {
    func place(_ end: NetworkEndpoint) -> (site: SiteID, endpoint: EndpointID, node: NodeID?) {
      switch end {
      case .node(let node): (nodes[node.slot].site, endpoint(of: node), node)
      case .clients(let site): (site, endpoint(of: site), nil)
      }
    }
    let (from, to) = (place(key.from), place(key.to))
    let isThere = Int(max(from.endpoint, to.endpoint).rawValue) < network.sites.count
    let model =
      (isThere ? network.path(from: from.endpoint, to: to.endpoint) : network.link(from: from.site, to: to.site))
      .uncentred
    // A load process identifies a link by the node at its other end.
    var update = LinkUpdate(
      peer: to.node ?? from.node!, delay: model.delay, jitter: model.jitter.update,
      lossPerMillion: UInt32((model.loss * 1e6).rounded()), bitsPerSecond: model.bandwidth?.bitsPerSecond,
      isPartitioned: isThere && network.isBlocked(from: from.endpoint, to: to.endpoint))
    update.replacesRecording = model.trace == nil && plan.links[from.site, to.site].trace != nil
    return update
  }
}
