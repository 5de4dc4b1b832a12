import RaftNetworkModel

extension FaultType {
  static let partition = FaultType(
    "partition", PartitionKeys.codec, .network, "messages between parts of the network are lost",
    syntax:
      " `a` cuts one target off from the rest; `[[a], [b, c]]` separates the listed parts; "
      + "`{from: [a], to: [b]}` blocks one direction.",
    lasting: "partition",
    validate: { $2.checkPartition($0, $1) }, inject: { plan, _, injector in injector.partition(plan) })
}

/// Which messages a partition drops.
package enum PartitionPlan: Hashable, Sendable {
  /// Those between different parts; nodes in no part reach all others.
  case groups([[Target]])
  /// Those in one direction only.
  case oneWay(from: [Target], to: [Target])

  /// Those between a target and the rest, clients included.
  static func isolating(_ target: Target) -> Self { .groups([[target], [.all]]) }

  /// The targets on each side.
  package var parts: [[Target]] {
    switch self {
    case .groups(let groups): groups
    case .oneWay(let from, let to): [from, to]
    }
  }

  /// The label in `faults.csv`, from the names on each side.
  package func label(_ parts: [[String]]) -> String {
    let sides = parts.map { $0.joined(separator: " ") }
    return switch self {
    case .groups: sides.joined(separator: " | ")
    case .oneWay: sides.joined(separator: " > ")
    }
  }

  /// The partition between the locations of each part.
  package func cut(_ places: [[NetworkLocation]]) -> Partition {
    switch self {
    case .groups: .groups(places.filter { !$0.isEmpty })
    case .oneWay: .oneWay(from: places[0], to: places[1])
    }
  }
}

private enum PartitionKeys {
  static let codec = Codec<PartitionPlan>(
    type: "target, or a list of lists of targets, or a mapping",
    children: { section.keys(defaults: OneWay()) },
    read: { node, key, reading in
      if node.entries != nil {
        var oneWay = OneWay()
        guard section.read(node, key, into: &oneWay, reading) else { return nil }
        return .oneWay(from: oneWay.from, to: oneWay.to)
      }
      // A plain list is rejected: it could mean one part, or a part for each item.
      if node.text != nil { return Codec<Target>.singleTarget.read(node, key, reading).map(PartitionPlan.isolating) }
      guard let items = node.items, items.count >= 2, items.allSatisfy({ $0.items != nil }) else {
        reading.refuse(
          key, at: node.place, "found \(node.found), expected parts such as [[us-east-1], [us-west-2, eu-central-1]]")
        return nil
      }
      return targets.list("parts", of: "parts").read(node, key, reading).map(PartitionPlan.groups)
    },
    write: { partition in
      switch partition {
      case .groups(let groups): targets.list("parts", of: "parts").write(groups)
      case .oneWay(let from, let to): section.write(OneWay(from: from, to: to))
      }
    })

  private static let targets = [Target].codec
  private static let side = Codec<Target>.target.map(\.items, back: { .list($0) })

  private struct OneWay: Sendable {
    var from: [Target] = []
    var to: [Target] = []
  }

  private static var section: Section<OneWay> {
    Section(fields: [
      Field("from", side, \.from, isRequired: true, "The senders whose messages are dropped."),
      Field("to", side, \.to, isRequired: true, "The receivers that those messages do not reach."),
    ])
  }
}

extension Validation {
  fileprivate func checkPartition(_ partition: PartitionPlan, _ key: String) {
    switch partition {
    case .oneWay(let from, let to):
      for (name, side) in [("from", from), ("to", to)] {
        for (position, target) in side.enumerated() { checkTarget(target, "\(key).\(name)[\(position)]") }
      }
    case .groups(let groups):
      var seen: [Target] = []
      for (row, group) in groups.enumerated() {
        for (column, target) in group.enumerated() {
          let place = "\(key)[\(row)][\(column)]"
          checkTarget(target, place)
          if seen.contains(target), !target.isRandom {
            reading.refuse(place, "found \(target) a second time, expected each target in one part")
          }
          seen.append(target)
        }
      }
    }
  }
}
