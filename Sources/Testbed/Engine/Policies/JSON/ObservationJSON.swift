import Raft
import RaftBase

/// An observation as one line of JSON for an external policy, as described in `docs/reference/policy-protocol.md`.
package enum ObservationJSON {
  /// The line, without the newline. Sites are names, times are seconds, money is whole micro-USD, unknown is null.
  package static func encode(_ observation: Observation) -> [UInt8] {
    var writer = JSONWriter()
    writer.object { json in
      json.integer("epoch", observation.epoch)
      json.number("at_seconds", observation.at.seconds)
      json.number("epoch_seconds", observation.epochLength.seconds)
      json.string("system", observation.system.rawValue)
      json.array("sites", observation.sites) { site(&$0, $1, observation) }
      json.array("nodes", observation.nodes) { node(&$0, $1, observation) }
      json.array("groups", observation.groups) { group(&$0, $1, observation) }
      json.bool("group_change_pending", observation.isGroupChangePending)
      json.array("offers", observation.offers) { offer(&$0, $1, observation) }
      json.array("forecasts", observation.forecasts) { forecast(&$0, $1, observation) }
      json.object("budget") { json in
        json.integer("epoch_microusd", observation.budget.perEpoch?.microUSD)
        json.integer("remaining_microusd", observation.budget.remaining?.microUSD)
        json.integer("epochs_left", observation.budget.epochsLeft)
      }
      json.object("slo") { json in
        json.number("read_ms", observation.serviceLevel.read.milliseconds)
        json.number("write_ms", observation.serviceLevel.write.milliseconds)
      }
      json.object("limits") { limits(&$0, observation.limits, observation) }
      json.integer("decision", observation.decision)
      json.string("trigger", observation.trigger?.rawValue ?? "epoch")
      json.array("events", observation.events) { event(&$0, $1, observation) }
      json.array("outcomes", observation.outcomes) { outcome(&$0, $1, observation) }
      json.value("params", .object(observation.parameters))
      json.object("spent") { json in
        json.integer("instances_microusd", observation.spentOnInstances.microUSD)
        json.integer("transfer_microusd", observation.spentOnTransfer.microUSD)
      }
      json.object("provider") { json in
        json.number("start_up_seconds", observation.provider.startUp.seconds)
        json.number("boot_seconds", observation.provider.boot.seconds)
        json.number("notice_seconds", observation.provider.notice.seconds)
      }
      json.bool("members_serve_reads", observation.membersServeReads)
      json.bool("observers_serve_reads", observation.observersServeReads)
      json.bool("leader_feeds_observers", observation.leaderFeedsObservers)
      let leaseSites = observation.leaseSites?.sorted().map { JSONValue.string(observation.name(of: $0)) }
      json.value("lease_sites", leaseSites.map { .array($0) } ?? .null)
      json.array("wake", PolicyEvent.Kind.allCases.filter(observation.wakeUps.contains)) { $0.string(nil, $1.rawValue) }
    }
    return writer.bytes
  }

  private static func event(_ json: inout JSONWriter, _ event: PolicyEvent, _ observation: Observation) {
    json.object { json in
      json.string("kind", event.kind.rawValue)
      json.number("at_seconds", event.at.seconds)
      json.integer("node", event.node?.rawValue)
      json.integer("instance_id", event.instanceID)
      json.string("role", event.role?.rawValue)
      placement(&json, event.placement, observation)
      json.string("detail", event.detail)
    }
  }

  private static func outcome(_ json: inout JSONWriter, _ outcome: ActionOutcome, _ observation: Observation) {
    json.object { json in
      ActionJSON.write(outcome.proposal, to: &json, in: observation)
      json.number("requested_at_seconds", outcome.requestedAt.seconds)
      json.string("outcome", outcome.status.rawValue)
      json.string("refusal", outcome.refusal)
    }
  }

  private static func limits(_ json: inout JSONWriter, _ limits: Limits, _ observation: Observation) {
    json.integer("instances_per_site", limits.instancesPerSite)
    json.integer("instances", limits.instances)
    json.integer("voters_per_group", limits.votersPerGroup)
    json.integer("most_voters_per_group", limits.mostVotersPerGroup)
    json.array("new_group_sites", limits.newGroupSites) { $0.string(nil, observation.name(of: $1)) }
    json.integer("groups", limits.groups)
    json.array("fleet_roles", FleetRole.allCases.filter { limits.fleetRoles.contains($0) }) {
      $0.string(nil, $1.rawValue)
    }
  }

  private static func site(_ json: inout JSONWriter, _ site: SiteObservation, _ observation: Observation) {
    json.object { json in
      json.string("name", site.name)
      json.object("reads") { operations(&$0, site.reads) }
      json.object("writes") { operations(&$0, site.writes) }
      json.array("zones", site.zones) { $0.string(nil, $1) }
      json.object("round_trips_ms") { json in
        for (other, time) in site.roundTrips.sorted(by: <) {
          json.number(observation.name(of: other), time.milliseconds)
        }
      }
      json.object("transfer_microusd_per_gib") { json in
        for (other, price) in site.transferPrices.sorted(by: { $0.key < $1.key }) {
          json.integer(observation.name(of: other), price.microUSD)
        }
      }
    }
  }

  private static func operations(_ json: inout JSONWriter, _ operations: OperationObservation) {
    json.number("offered_per_second", operations.offeredPerSecond)
    json.number("ok_per_second", operations.okPerSecond)
    json.number("failed_per_second", operations.failedPerSecond)
    json.number("goodput_per_second", operations.goodputPerSecond)
    json.number("p50_ms", operations.median?.milliseconds)
    json.number("p95_ms", operations.p95?.milliseconds)
  }

  private static func placement(_ json: inout JSONWriter, _ placement: Placement?, _ observation: Observation) {
    json.string("site", placement.map { observation.name(of: $0.site) })
    json.string("instance", placement?.instance.rawValue)
    json.string("market", placement?.market.rawValue)
    json.string("zone", placement?.zone)
  }

  private static func node(_ json: inout JSONWriter, _ node: NodeObservation, _ observation: Observation) {
    json.object { json in
      json.integer("id", node.id.rawValue)
      json.integer("group", node.group.rawValue)
      json.string("role", node.role.rawValue)
      json.string("state", node.state.rawValue)
      json.bool("leader", observation.group(node.group)?.leader == node.id)
      placement(&json, node.placement, observation)
      json.integer("microusd_per_hour", node.price.microUSDPerHour)
      json.number("cpu_busy_ratio", node.cpuBusyRatio)
      json.number("egress_busy_ratio", node.egressBusyRatio)
      json.number("egress_bytes_per_second", node.egressBytesPerSecond)
      json.number("reads_per_second", node.readsPerSecond)
      json.number("age_seconds", node.age.seconds)
      json.number("revoked_at_seconds", node.revokedAt?.seconds)
      json.number("rebalance_at_seconds", node.rebalanceAt?.seconds)
      json.integer("instance_id", node.instanceID)
      json.string("reason", node.reason)
      json.bool("serving", node.isServing)
      json.number("ready_after_seconds", node.readyAfter?.seconds)
      json.bool("dismissed", node.isDismissed)
      json.integer("replaces", node.replaces?.rawValue)
      json.value("healthy", node.health.map { .bool($0.isHealthy) } ?? .null)
      json.integer("lag_entries", node.health?.lag)
      json.number("last_contact_seconds", node.health?.lastContact.seconds)
      json.number("capacity_used_ratio", node.utilisation)
      json.number("disk_sync_ms", node.diskSync?.milliseconds)
      json.value("fit_to_lead", node.health.map { .bool($0.isFitToLead) } ?? .null)
      json.bool("stops_on_revocation", node.stopsOnRevocation)
      json.number("stopped_at_seconds", node.stoppedAt?.seconds)
      json.bool("needs_start", node.needsStart)
      json.integer("priority", node.overrides.effectivePriority)
      json.bool("witness", node.overrides.isWitness)
    }
  }

  private static func group(_ json: inout JSONWriter, _ group: GroupObservation, _ observation: Observation) {
    json.object { json in
      json.integer("id", group.id.rawValue)
      json.array("voters", group.voters) { $0.integer(nil, $1.rawValue) }
      json.integer("leader", group.leader?.rawValue)
      json.bool("change_pending", group.isChangePending)
      json.array("joining", group.joining) { $0.integer(nil, $1.rawValue) }
      json.array("removing", group.removing) { $0.integer(nil, $1.rawValue) }
      json.integer("failure_tolerance", group.failureTolerance)
      json.integer("state_bytes", group.stateBytes)
      json.array("lease_holders", group.leaseHolders.keys.sorted()) { $0.integer(nil, $1.rawValue) }
      let roundTrips = observation.commitRoundTrips(of: group)
      json.number("quorum_round_trip_ms", roundTrips?.quorum.milliseconds)
      json.number("commit_round_trip_ms", roundTrips?.withHolders.milliseconds)
      json.array("witnesses", group.witnesses) { $0.integer(nil, $1.rawValue) }
      json.integer("commit_quorum", group.quorumSize(.commit))
      json.integer("election_quorum", group.quorumSize(.election))
    }
  }

  private static func offer(_ json: inout JSONWriter, _ offer: Offer, _ observation: Observation) {
    json.object { json in
      placement(&json, offer.placement, observation)
      json.integer("microusd_per_hour", offer.price.microUSDPerHour)
      json.number("interruptions_per_hour", offer.interruptionsPerHour)
      json.bool("takes_voters", offer.takesVoters)
      json.number("rejected_at_seconds", offer.rejectedAt?.seconds)
      json.number("egress_bytes_per_second", offer.egressBytesPerSecond)
      json.bool("holds_state", offer.holdsState)
      json.integer("memory_bytes", offer.memoryBytes)
    }
  }

  private static func forecast(_ json: inout JSONWriter, _ forecast: EpochForecast, _ observation: Observation) {
    json.object { json in
      json.array("loads", forecast.loads) { json, load in
        json.object { json in
          json.string("site", observation.name(of: load.site))
          json.number("reads_per_second", load.readsPerSecond)
          json.number("writes_per_second", load.writesPerSecond)
        }
      }
      json.array("offers", forecast.offers) { offer(&$0, $1, observation) }
    }
  }
}
