import Raft
import RaftBase

/// The actions of an external policy: one line, a JSON list of objects.
///
/// ```json
/// [{"action":"hire","role":"observer","site":"us-east-1","instance":"c5.large","market":"spot","reason":"busy"}]
/// ```
///
/// `group` may be left out while there is one group, and `zone` always. An empty list means that nothing should change.
/// To choose its wake-ups, a policy replies `{"actions":[...],"wake":["notice"]}`.
package enum ActionJSON {
  typealias Reply = (actions: [ProposedAction], wakeUps: Set<PolicyEvent.Kind>?)

  /// The maximum length of a reply, in bytes.
  package static let longestAnswer = 64 << 10
  /// The maximum number of actions in a reply.
  package static let mostActions = 256

  /// The line for a list of actions, without the newline.
  package static func encode(_ actions: [ProposedAction], in observation: Observation) -> [UInt8] {
    var writer = JSONWriter()
    writer.array(nil, actions) { json, proposal in
      json.object { write(proposal, to: &$0, in: observation) }
    }
    return writer.bytes
  }

  /// Writes the members of an action's object.
  static func write(_ proposal: ProposedAction, to json: inout JSONWriter, in observation: Observation) {
    json.string(ActionKey.action.rawValue, proposal.action.kind.rawValue)
    fields(&json, proposal.action, observation)
    json.string(ActionKey.reason.rawValue, proposal.reason)
  }

  /// Parses a line of actions. Anything unrecognized is an error.
  package static func decode(
    _ line: [UInt8], in observation: Observation
  ) throws(ActionDecodingError) -> [ProposedAction] { try decodeReply(line, in: observation).actions }

  static func decodeReply(_ line: [UInt8], in observation: Observation) throws(ActionDecodingError) -> Reply {
    guard line.count <= longestAnswer else { throw .tooLong(found: line.count, limit: longestAnswer) }
    var reader = JSONReader(strict: line[...], deepest: 8)
    let value: JSONValue
    do throws(UserFileError) {
      value = try reader.value()
      try reader.end(expected: "the end of the line")
    } catch { throw .syntax(at: reader.offset, expected: error.expected) }
    guard case .object(let members) = value, members.count == 2,
      let list = members.first(where: { $0.key == "actions" }), let wake = members.first(where: { $0.key == "wake" })
    else { return (try actions(value, in: observation), nil) }
    return (try actions(list.value, in: observation), try wakeUps(wake.value))
  }

  private static func wakeUps(_ value: JSONValue) throws(ActionDecodingError) -> Set<PolicyEvent.Kind> {
    guard case .array(let names) = value else { throw .notEvents(found: value.sketch) }
    var kinds: Set<PolicyEvent.Kind> = []
    for name in names {
      guard case .string(let text) = name, let kind = PolicyEvent.Kind(rawValue: text) else {
        throw .notEvents(found: name.sketch)
      }
      kinds.insert(kind)
    }
    return kinds
  }

  private static func actions(_ value: JSONValue, in observation: Observation) throws(ActionDecodingError)
    -> [ProposedAction]
  {
    guard case .array(let elements) = value else { throw .notAList(found: value.sketch) }
    guard elements.count <= mostActions else { throw .tooManyActions(found: elements.count, limit: mostActions) }
    var actions: [ProposedAction] = []
    for (place, element) in elements.enumerated() {
      let reader = try ActionReader(element, place: place, observation: observation)
      actions.append(try reader.proposal())
    }
    return actions
  }

  private static func fields(_ json: inout JSONWriter, _ action: Action, _ observation: Observation) {
    func group(_ id: GroupID) { json.integer(ActionKey.group.rawValue, id.rawValue) }
    func node(_ id: NodeID) { json.integer(ActionKey.node.rawValue, id.rawValue) }
    func placement(_ placement: Placement) {
      json.string(ActionKey.site.rawValue, observation.name(of: placement.site))
      json.string(ActionKey.instance.rawValue, placement.instance.rawValue)
      json.string(ActionKey.market.rawValue, placement.market.rawValue)
      if let zone = placement.zone { json.string(ActionKey.zone.rawValue, zone) }
    }
    switch action {
    case .hire(let role, let id, let place):
      json.string(ActionKey.role.rawValue, role.rawValue)
      group(id)
      placement(place)
    case .dismiss(let id), .removeVoter(let id), .removeLearner(let id), .promote(let id), .demote(let id),
      .start(let id):
      node(id)
    case .setPriority(let id, let priority):
      node(id)
      json.integer(ActionKey.priority.rawValue, priority)
    case .replaceVoter(let id, let place):
      node(id)
      placement(place)
    case .addVoter(let id, let place), .addWitness(let id, let place), .addLearner(let id, let place):
      group(id)
      placement(place)
    case .transferLeadership(let id, let target):
      group(id)
      node(target)
    case .addGroup(let instance): json.string(ActionKey.instance.rawValue, instance.rawValue)
    case .removeGroup(let id): group(id)
    case .setLeaseSites(let sites):
      json.array(ActionKey.sites.rawValue, sites.sorted()) { $0.string(nil, observation.name(of: $1)) }
    }
  }
}

/// The keys of an action.
enum ActionKey: String, Hashable, CaseIterable {
  case action, role, group, node, site, sites, instance, market, zone, priority, reason

  /// The keys that a kind of action takes.
  static func keys(of kind: Action.Kind) -> [ActionKey] {
    let own: [ActionKey] =
      switch kind {
      case .hire: [.role, .group, .site, .instance, .market, .zone]
      case .dismiss, .removeVoter, .removeLearner, .promote, .demote, .start: [.node]
      case .replaceVoter: [.node, .site, .instance, .market, .zone]
      case .addVoter, .addWitness, .addLearner: [.group, .site, .instance, .market, .zone]
      case .transferLeadership: [.group, .node]
      case .addGroup: [.instance]
      case .removeGroup: [.group]
      case .setLeaseSites: [.sites]
      case .setPriority: [.node, .priority]
      }
    return [.action] + own + [.reason]
  }
}
