import Raft
import RaftBase

/// The keys of `faults`: one key of each item selects the ``FaultType``; the others are its schedule and parameters.
enum FaultKeys {
  static let codec = Codec<TimedFault>.draft({ section }, initial: { Arguments() }, finish: fault, start: arguments)
    .list("a list of mappings", of: "faults", allowsEmpty: true)

  /// A fault in spec syntax, on one line.
  static func text(_ fault: TimedFault) -> String { YAMLText.inline(section.write(arguments(fault))) }

  private static let at = FaultParameter<TimeSpan>(
    "at", .duration, fallback: "one of `at` and `every` is required",
    "When the fault is injected, measured from the start of the run.")
  private static let every = FaultParameter<TimeSpan>("every", .positiveDuration, "Repeats the fault at this interval.")
  private static let from = FaultParameter<TimeSpan>(
    "from", .duration, fallback: "the value of `every`", "The time of the first injection of a fault with `every`.")
  private static let until = FaultParameter<TimeSpan>(
    "until", .positiveDuration, fallback: "the end of the run",
    "A fault with `every` is injected only before this time.")
  private static let times = [at, every, from, until].map(\.field)

  private static let section: Section<Arguments> = {
    func fields(_ scope: FaultType.Scope) -> [Field<Arguments>] {
      FaultType.all.filter { $0.scope == scope }.flatMap { [$0.field] + $0.parameters.map(\.field) }
    }
    let lasting = FaultType.all.compactMap(\.lasting)
    let span = FaultParameter<TimeSpan>(
      "for", .positiveDuration, fallback: "permanent; required by `pause`",
      "The duration of a \(lasting.dropLast().joined(separator: ", ")) or \(lasting.last ?? "").")
    return Section(fields: Array([times, fields(.nodes), fields(.network), [span.field], fields(.group)].joined()))
  }()

  private static func arguments(_ timed: TimedFault) -> Arguments {
    var all = timed.fault.arguments
    switch timed.timing {
    case .once(let moment): all[at.key] = moment
    case .every(let period, let first, let end): (all[every.key], all[from.key], all[until.key]) = (period, first, end)
    }
    return all
  }

  /// The fault, or nil after reporting which keys conflict.
  private static func fault(_ given: Arguments, _ node: SpecNode, _ key: String, _ reading: SpecReading) -> TimedFault?
  {
    let kinds = FaultType.all.filter { given.values[$0.name] != nil }
    guard kinds.count == 1, let kind = kinds.first else {
      let all = FaultType.all.map(\.name).joined(separator: ", ")
      let found = kinds.isEmpty ? "no kind of fault" : kinds.map(\.name).joined(separator: " and ")
      reading.refuse(key, at: node.place, "found \(found), expected one of \(all)")
      return nil
    }
    let details = kind.parameters.map(\.field.name) + (kind.lasting == nil ? [] : ["for"])
    let accepted = times.map(\.name) + [kind.name] + details
    if let name = node.entries?.map(\.key).first(where: { !accepted.contains($0) }) {
      let expected = details.isEmpty ? "none" : details.joined(separator: ", ")
      reading.refuse("\(key).\(name)", "found a key that \(kind.name) does not take, expected \(expected)")
      return nil
    }
    var fault = Fault(kind: kind, arguments: given)
    guard let timing = timing(of: fault, key, reading) else { return nil }
    for time in times { fault.arguments.values[time.name] = nil }
    for parameter in kind.parameters where given.values[parameter.field.name] == nil {
      fault.arguments.values[parameter.field.name] = parameter.defaultValue
    }
    guard let problem = kind.checkKeys(fault) else { return TimedFault(timing: timing, fault: fault) }
    reading.refuse("\(key).\(problem.key)", problem.message)
    return nil
  }

  private static func timing(of fault: Fault, _ key: String, _ reading: SpecReading) -> TimedFault.Timing? {
    switch (fault[at], fault[every]) {
    case (let moment?, nil):
      guard let name = [from, until].first(where: { fault[$0] != nil })?.key.name else { return .once(at: moment) }
      reading.refuse("\(key).\(name)", "found it together with at, expected it with every; a fault lasts by for")
    case (nil, .some) where !fault.kind.repeats:
      reading.refuse("\(key).every", "found a repeated \(fault.kind.name), expected at: a member changes once")
    case (nil, let period?):
      let first = fault[from] ?? period
      guard let end = fault[until], end <= first else {
        return .every(period: period, from: first, until: fault[until])
      }
      reading.refuse(
        "\(key).until", "found \(DurationText.format(end)), expected a time after \(DurationText.format(first))")
    case (.some, .some): reading.refuse("\(key).every", "found it together with at, expected one of the two")
    case (nil, nil): reading.refuse(key, "found no time, expected at: 30s or every: 30s")
    }
    return nil
  }
}
