import Raft
import RaftBase
import RaftCloud
import RaftNetworkModel
import RaftPolicies

/// Which provider's terms apply at each site.
extension ExperimentSpec {
  /// The region whose prices and terms apply at a site.
  package func region(of site: String) -> String { costs?.regions?[site] ?? site }

  /// The provider that hosts a site, and sets its notice period and disk price.
  package func provider(at site: String) -> Provider { Provider(region: region(of: site)) ?? costs?.provider ?? .aws }

  /// How instances at a site are billed.
  package func billingRule(at site: SiteID) -> BillingRule {
    let profile = (costs?.provider ?? provider(at: sites[site.slot])).profile
    return switch costs?.billing {
    case .perSecond, nil: profile.billing
    case .perHour: profile.hourlyBilling
    case .prorated: profile.billing.prorated
    }
  }

  /// Whether `costs.provider` can change the bill of on-demand instances, by its billing unit or its disk price.
  var providerAffectsOnDemand: Bool {
    guard let costs, let chosen = costs.provider?.profile else { return false }
    return sites.contains { site in
      let inferred = (Provider(region: region(of: site)) ?? .aws).profile
      return costs.billing == .perSecond && chosen.billing.unit != inferred.billing.unit
        || costs.disk != nil && provider(at: site).profile.disk != inferred.disk
    }
  }

  // MARK: Transfer and disks

  /// The transfer prices between the sites, by their names. Validation has checked that none is missing.
  package var transferTariff: TransferTariff {
    var tariff = TransferTariff.free(regions: sites)
    guard costs?.transfer == true else { return tariff }
    for (index, site) in sites.enumerated() {
      tariff.regions[index].betweenZones = transferRate(from: site, to: site) ?? .free
      for other in sites where other != site {
        tariff.regions[index].exceptions[other] = transferRate(from: site, to: other)
      }
    }
    return tariff
  }

  /// The spec's own price, or else the provider's; nil without either.
  func transferRate(from source: String, to destination: String) -> TransferRate? {
    if let own = costs?.transferPrices.last(where: { $0.applies(from: source, to: destination) }) {
      return TransferRate(nanoUSDPerGigabyte: own.price.nanoUSD)
    }
    let listed = try? provider(at: source).profile.transfer.rate(from: region(of: source), to: region(of: destination))
    return listed ?? (source == destination && zones(at: source).count == 1 ? .free : nil)
  }

  /// The price of one byte; within a site, of one that crosses zones.
  package func transferUSDPerByte(from source: String, to destination: String) -> Double {
    let rate = costs?.transfer == true ? transferRate(from: source, to: destination) : nil
    return Double(rate?.nanoUSDPerGigabyte ?? 0) / 1e9 / 0x1p30
  }

  /// The price of one member's volume; zero if disks are not billed.
  package func diskUSDPerHour(at site: String) -> Double {
    diskGibibytes.map { provider(at: site).profile.disk.charge(gibibytes: $0, for: .seconds(3_600)).cost.usd } ?? 0
  }

  /// Whether its provider has transfer prices for a site.
  func hasTransferPrices(at site: String) -> Bool {
    provider(at: site).profile.transfer.regions.contains { $0.name == region(of: site) }
  }

  /// The size of each voter's and learner's volume; nil if disks are not billed.
  package var diskGibibytes: Int? { diskGibibytes(replicas: 1) }

  /// The same for a witness, which stores only its log.
  package var witnessDiskGibibytes: Int? {
    diskGibibytes.map { min($0, max(10, Int((3 * Double(group.witnessLog ?? 0) / 0x1p30).rounded(.up)))) }
  }

  /// The limit of each witness's log, by the smallest one's machine.
  package var witnessLogBytes: Int {
    let memory = nodes.filter(\.overrides.isWitness).compactMap { memoryBytes(of: $0.placement.instance) }.min()
    return group.shared.witnessLog(disk: (witnessDiskGibibytes ?? 10) << 30, memory: memory ?? .max)
  }

  /// The same for a machine that holds several replicas.
  package func diskGibibytes(replicas: Int) -> Int? {
    let bytes: Double
    switch costs?.disk {
    case nil: return nil
    case .bytes(let size): bytes = Double(size)
    // A snapshot, the one that replaces it, and as much again for the log.
    case .auto:
      bytes = min(max(10 * 0x1p30, 3 * stateBytes * Double(replicas) / Double(group.count)), Double(DiskPlan.largest))
    }
    return Int((bytes / 0x1p30).rounded(.up))
  }

  // MARK: Notice

  /// The signals that precede a revocation at a site.
  package func noticeRule(at site: String) -> NoticeRule {
    NoticeRule(
      notice: notice(at: site).map { NoticeRule.Signal(lead: $0, lost: spot.noticeLost) },
      rebalance: spot.rebalance.map { NoticeRule.Signal(lead: $0) })
  }

  /// How long before its revocation an observer stops serving. By default that lets its requests in flight complete.
  package func observerDrain(at site: String) -> TimeSpan {
    fleet.drain ?? provider(at: site).profile.shutdown ?? .seconds(1)
  }

  /// Whether a revocation may stop an instance instead of terminating it.
  package var stopsInstances: Bool {
    spot.onRevocation == .stop || faults.contains { $0.fault.kind == .revoke && $0.fault.span != nil }
  }

  /// The notice that a policy can rely on at every site.
  package var shortestNotice: TimeSpan { sites.compactMap(notice).min() ?? .zero }

  /// Whether `spot.notice` differs from the notice period of some site's provider.
  var overridesNotice: Bool { sites.contains { notice(at: $0) != provider(at: $0).profile.notice } }

  /// Replaces `provider` with the period itself if all sites have the same, so that a run's recorded spec states it.
  mutating func resolveNotice() {
    if Set(sites.compactMap(notice)).count == 1 { spot.notice = .fixed(shortestNotice) }
  }

  private func notice(at site: String) -> TimeSpan? {
    switch spot.notice {
    case nil: nil
    case .provider: provider(at: site).profile.notice
    case .fixed(let period): period
    }
  }
}
