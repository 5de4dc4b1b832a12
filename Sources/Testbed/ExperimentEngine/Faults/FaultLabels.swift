import RaftExperiment
import RaftNetworkModel

// How the trace of faults names what a fault of the network concerns.

extension PartitionPlan {
  /// The targets on each side.
  package var parts: [[Target]] {
    switch self {
    case .groups(let groups): groups
    case .oneWay(let from, let to): [from, to]
    }
  }

  /// Who is cut off from whom, by the targets' words or by what they stand for.
  package func label(_ parts: [[String]]) -> String {
    let sides = parts.map { $0.joined(separator: " ") }
    return switch self {
    case .groups: sides.joined(separator: " | ")
    case .oneWay: sides.joined(separator: " > ")
    }
  }

  /// The cut between the places of each part.
  package func cut(_ places: [[NetworkLocation]]) -> Partition {
    switch self {
    case .groups: .groups(places.filter { !$0.isEmpty })
    case .oneWay: .oneWay(from: places[0], to: places[1])
    }
  }
}

extension LinkPatch {
  /// Which links change: between which of the sites, `all` being what no name stands for.
  package func label(all: [String]) -> String {
    func list(_ sites: [String]) -> String { (sites.isEmpty ? all : sites).joined(separator: " ") }
    return "\(list(from)) \(bothWays ? "<>" : ">") \(list(to))"
  }
}
