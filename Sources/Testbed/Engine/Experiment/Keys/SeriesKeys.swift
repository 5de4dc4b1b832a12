import Raft
import RaftBase
import RaftCloud

// The spec syntax for time series, and the loading of their files.

extension Codec where Value: Hashable & Sendable {
  /// The value for all sites, or a mapping from sites to values.
  func perSite() -> Codec<PerSite<Value>> {
    Codec<PerSite<Value>>(
      type: "\(type), or a mapping from sites to such", limit: limit,
      read: { [read] node, key, reading in
        guard let entries = node.entries else { return read(node, key, reading).map { .everywhere($0) } }
        guard !entries.isEmpty else {
          reading.refuse(key, at: node.place, "found an empty mapping, expected a site and its value at least")
          return nil
        }
        var found: [PerSite<Value>.Entry] = []
        for entry in entries {
          let path = Section<SpotPlan>.join(key, SpecNode.quote(entry.key))
          reading.recordLocation(path, at: entry.value.place)
          if let value = read(entry.value, path, reading) { found.append(.init(site: entry.key, value: value)) }
        }
        return found.count == entries.count ? .bySite(found) : nil
      },
      write: { [write] value in
        switch value {
        case .everywhere(let value): return write(value)
        case .bySite(let entries):
          let pairs = entries.compactMap { entry in write(entry.value).map { (entry.site, $0) } }
          return .mapping(pairs)
        }
      })
  }

  /// A list of `[duration, value]` in order of time.
  func steps() -> Codec<[StepSeries<Value>.Step]> {
    Codec<[StepSeries<Value>.Step]>(
      type: "a list of [duration, \(type)]",
      read: { [read, type] node, key, reading in
        guard let items = node.items, !items.isEmpty else {
          reading.refuse(key, at: node.place, "found \(node.found), expected a list of [duration, \(type)]")
          return nil
        }
        var steps: [StepSeries<Value>.Step] = []
        for (position, item) in items.enumerated() {
          let key = "\(key)[\(position)]"
          reading.recordLocation(key, at: item.place)
          guard let pair = item.items, pair.count == 2 else {
            reading.refuse(key, "found \(item.found), expected a pair of a duration and a value")
            return nil
          }
          guard let at = Codec<TimeSpan>.duration.read(pair[0], "\(key)[0]", reading),
            let value = read(pair[1], "\(key)[1]", reading)
          else { return nil }
          if let last = steps.last, last.at >= at {
            reading.refuse(key, "found \(pair[0].found), expected a time after \(DurationText.format(last.at))")
            return nil
          }
          steps.append(.init(at: at, value: value))
        }
        return steps
      },
      write: { [write] steps in
        .list(steps.compactMap { step in write(step.value).map { .list([.text(DurationText.format(step.at)), $0]) } })
      })
  }
}

extension Codec<String> {
  /// The path of a file that is read.
  static let path = word.filtered("the path of a .csv or .json file") { TableFile.isNamed(by: $0, or: [".json"]) }

  /// A name made of letters, digits and the punctuation that providers use in names.
  static func plain(_ what: String, such example: String) -> Codec {
    word.filtered("\(what) such as \(example)") { text in
      text.utf8.allSatisfy { byte in
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
          UInt8(ascii: "0")...UInt8(ascii: "9"):
          true
        default: "-./() ".utf8.contains(byte)
        }
      }
    }
  }
}

extension Codec<[String]> {
  /// The path of a file to read, or a list of paths.
  static let paths = Codec<[String]>(
    type: "\(Codec<String>.path.type), or a list of such",
    read: { node, key, reading in
      guard let items = node.items, !items.isEmpty else {
        return Codec<String>.path.read(node, key, reading).map { [$0] }
      }
      let paths = items.enumerated().compactMap { position, item in
        reading.recordLocation("\(key)[\(position)]", at: item.place)
        return Codec<String>.path.read(item, "\(key)[\(position)]", reading)
      }
      return paths.count == items.count ? paths : nil
    },
    write: { paths in paths.count == 1 ? .text(paths[0]) : .list(paths.map { .text($0) }) })
}

extension SpecReading {
  /// Returns the series; nil after reporting that it exceeds the maximum duration in a spec.
  func bounded<Value>(_ series: StepSeries<Value>, _ path: String, _ key: String) -> StepSeries<Value>? {
    let end = max(series.steps.last?.at ?? .zero, series.period ?? .zero)
    if end <= DurationText.longest { return series }
    refuse(key, "found a file of \(end) in \(path), expected at most \(DurationText.format(DurationText.longest))")
    return nil
  }

  /// Reports that both or neither of `file` and `steps` are given.
  func refuseSource(_ key: String, of model: String, at node: SpecNode, isMissing: Bool) {
    refuse(
      key, at: node.place,
      "found \(isMissing ? "neither file nor steps" : "file together with steps"), expected one of them for \(model)")
  }
}

extension PerSite {
  /// The key of a site's value.
  static func key(_ key: String, _ site: String?) -> String {
    site.map { Section<SpotPlan>.join(key, SpecNode.quote($0)) } ?? key
  }
}

extension PerSite {
  /// Converts the steps to series; nil if any of them is invalid with this `period`, which must end after the last
  /// step.
  func series<Step: Hashable & Sendable>(period: TimeSpan?) -> PerSite<StepSeries<Step>>?
  where Value == [StepSeries<Step>.Step] {
    map { StepSeries($1, period: period) }
  }
}

extension TraceOffset {
  /// A length of time, or `drawn`.
  static let codec = Codec<TraceOffset>(
    type: "duration, or `drawn`",
    read: { node, key, reading in
      if node.text == "drawn" { return .drawn }
      return Codec<TimeSpan>.duration.read(node, key, reading).map { .fixed($0) }
    },
    write: { offset in
      switch offset {
      case .fixed(let span): Codec<TimeSpan>.duration.write(span)
      case .drawn: .text("drawn")
      }
    })
}
