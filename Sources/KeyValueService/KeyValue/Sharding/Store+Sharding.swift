import Raft

/// The store's side of moving keys between groups.
///
/// A routing change passes through every group's log. First, each receiving group learns of it, but does not serve its
/// new keys yet. Then each group that loses keys rejects them from some log index on, and sets aside their values as of
/// that index. Finally those values are installed in the receiving group, which starts to serve them. So two groups
/// never serve a key at the same time, and the new owner has every write that the old one acknowledged.
extension Store {
  /// Whether keys were ever moved to or from this group.
  @inlinable
  package var isSharded: Bool { shard != nil }

  /// The current routing version; nil if keys were never moved.
  package var routingVersion: RoutingVersion? { shard?.router.version }

  /// Whether any keys are still incoming, or set aside for other groups.
  package var isMovingKeys: Bool { shard?.isMoving ?? false }

  /// Where a key is served.
  @inline(__always)
  package func place(of key: Key) -> ShardLocation<KeyRouter> {
    if shard == nil { return .here }
    return shard?.place(of: key) ?? .here
  }

  /// Where an operation's keys are served. All of them must be here; if one has moved, the operation counts as moved.
  @inline(__always)
  package func place(of operation: Operation) -> ShardLocation<KeyRouter> {
    if shard == nil { return .here }
    return operation.severalKeys.map { place(of: $0) } ?? place(of: operation.key)
  }

  /// Where a query's keys are served.
  @inline(__always)
  package func place(of query: Query) -> ShardLocation<KeyRouter> {
    if shard == nil { return .here }
    switch query {
    case .value(let key), .length(let key): return place(of: key)
    case .values(let keys), .presence(let keys): return place(of: keys.elements)
    case .transaction(let transaction): return place(of: transaction.keys)
    case .machine: return .here
    }
  }

  private func place(of keys: [Key]) -> ShardLocation<KeyRouter> {
    var isAwaited = false
    for key in keys {
      switch place(of: key) {
      case .here: break
      case .awaited: isAwaited = true
      case .moved(let router): return .moved(router)
      }
    }
    return isAwaited ? .awaited : .here
  }

  /// Part `number` of the keys that were set aside for `target` under a routing version.
  package func part(_ number: Int, for target: GroupID, by version: RoutingVersion) -> ShardResponse {
    shard?.part(number, for: target, by: version) ?? .refused(at: nil)
  }

  /// Applies the command at a log index. Indices must increase, and may skip entries without a command.
  package mutating func apply(_ command: ShardCommand, at index: LogIndex) -> ShardResponse {
    guard index > appliedIndex else { return .done }
    appliedIndex = index
    switch command {
    case .reroute(let group, let old, let new): return reroute(group, from: old, to: new)
    case .install(let part): return install(part, at: index)
    case .release(let version): return shard?.release(version) ?? .refused(at: nil)
    }
  }

  private mutating func reroute(_ group: GroupID, from old: KeyRouter, to new: KeyRouter) -> ShardResponse {
    if let shard {
      guard shard.group == group else { return .refused(at: shard.router.version) }
      if shard.router == new { return .done }
      guard shard.router == old, !shard.isMoving else { return .refused(at: shard.router.version) }
    }
    guard new.version > old.version else { return .refused(at: shard?.router.version) }
    shard = Shard(
      group, router: new, previous: old,
      incoming: Shard.sources(of: group, from: old, to: new).map { Shard.Incoming(from: $0, nextPart: 0) },
      outgoing: setAside(for: Shard.targets(of: group, from: old, to: new), from: group, by: new))
    return .done
  }

  /// Takes the keys that go to other groups out of the state.
  private mutating func setAside(
    for targets: [GroupID], from group: GroupID, by router: KeyRouter
  ) -> [Shard.Outgoing] {
    guard !targets.isEmpty else { return [] }
    var leaving: [GroupID: [MovedPart.Entry]] = [:]
    for key in sortedKeys(where: { router.group(of: $0) != group }) {
      leaving[router.group(of: key), default: []].append(MovedPart.Entry(key: key, value: read(key) ?? []))
      _ = remove(key)
    }
    let records = setAsideRecords { router.group(of: $0) == group ? nil : router.group(of: $0) }
    let remembered = MovedPart.Sessions(watermark: sessions.watermark, sessions: sessions.inOrderOfUse)
    return targets.map { target in
      Shard.Outgoing(
        to: target,
        parts: MovedPart.cut(
          leaving[target] ?? [], records: records[target] ?? [], remembered, version: router.version, from: group,
          to: target))
    }
  }

  private mutating func install(_ part: MovedPart, at index: LogIndex) -> ShardResponse {
    guard let shard else { return .refused(at: nil) }
    if let refusal = shard.refusal(of: part) { return refusal }
    if let remembered = part.sessions { sessions.merge(remembered, at: index) }
    for entry in part.entries { set(entry.key, entry.value) }
    for record in part.records { install(record) }
    self.shard?.recordInstalled(part)
    return .done
  }
}
