import Raft
import RaftBase
import RaftNetworkModel

/// The spec syntax for the source of round-trip times.
enum MatrixKeys {
  static let codec = Codec<MatrixSource>(
    type: "a matrix's name, a path, or a mapping",
    read: { node, key, reading in
      if let text = node.text { return named(text, node, key, reading) }
      guard let rows = node.entries, !rows.isEmpty else {
        reading.refuse(
          key, at: node.place, "found \(node.found), expected a matrix's name, a path, or {from: {to: duration}}")
        return nil
      }
      return figures(rows, key, reading)
    },
    write: { source in
      switch source {
      case .builtIn(let name): .text(name)
      case .figures(let pairs): mapping(pairs)
      }
    })

  private static func named(_ text: String, _ node: SpecNode, _ key: String, _ reading: SpecReading) -> MatrixSource? {
    // A matrix name has no slash or file extension; anything else is a path.
    guard TableFile.isNamed(by: text) || text.contains("/") else {
      if LatencyTable.builtIn.contains(where: { $0.name == text }) { return .builtIn(text) }
      let names = LatencyTable.builtIn.map(\.name)
      reading.refuse(key, at: node.place, ProblemPhrases.notOneOf(names + ["the path of a .csv file"], found: node))
      return nil
    }
    return reading.readTrace([text], key, kind: "latencies", LabelledFormats.latencies)?.first.map { .figures($0) }
  }

  private static func figures(_ rows: [SpecNode.Entry], _ key: String, _ reading: SpecReading) -> MatrixSource? {
    var pairs: [PairDelay] = []
    var isComplete = true
    for row in rows {
      let path = Section<LinkPlan>.join(key, SpecNode.quote(row.key))
      guard let columns = row.value.entries else {
        reading.refuse(path, at: row.value.place, "found \(row.value.found), expected a mapping {to: duration}")
        isComplete = false
        continue
      }
      for column in columns {
        let path = Section<LinkPlan>.join(path, SpecNode.quote(column.key))
        reading.recordLocation(path, at: column.value.place)
        guard let roundTrip = Codec<TimeSpan>.duration.read(column.value, path, reading) else {
          isComplete = false
          continue
        }
        guard roundTrip <= LatencyTable.longestDelay * 2 else {
          reading.refuse(path, "found \(column.value.found), expected a round-trip time of at most 2min")
          isComplete = false
          continue
        }
        pairs.append(PairDelay(from: row.key, to: column.key, roundTrip: roundTrip))
      }
    }
    return isComplete ? .figures(pairs) : nil
  }

  private static func mapping(_ pairs: [PairDelay]) -> SpecNode {
    var rows: [(String, [(String, SpecNode)])] = []
    for pair in pairs {
      let cell = (pair.to, SpecNode.text(DurationText.format(pair.roundTrip)))
      if let row = rows.firstIndex(where: { $0.0 == pair.from }) {
        rows[row].1.append(cell)
      } else {
        rows.append((pair.from, [cell]))
      }
    }
    return .mapping(rows.map { ($0.0, .mapping($0.1)) })
  }
}
