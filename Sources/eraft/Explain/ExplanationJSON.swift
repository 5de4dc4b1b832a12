import Raft
import RaftBase
import RaftExperimentEngine
import RaftSimulatedWorld
import RaftTraces

/// Explanations as JSON. Times in milliseconds count from `start_s`.
enum ExplanationJSON {
  /// What `--json` prints.
  static func list(_ explanations: [Explanation]) -> String {
    var json = JSONWriter(isSpaced: true)
    json.array(lined: true, explanations) { json, explanation in
      json.object(lined: true) { writePath(of: explanation, to: &$0) }
    }
    return String(decoding: json.bytes, as: UTF8.self)
  }

  /// `explanation.json`, which also has what the sequence diagram shows.
  static func document(_ explanation: Explanation) -> [UInt8] {
    var json = JSONWriter(isSpaced: true)
    json.object(lined: true) { json in
      writePath(of: explanation, to: &json)
      json.array("marks", lined: true, explanation.marks) { json, mark in
        json.object { json in
          json.fixed("at_ms", mark.at, decimals: 3)
          json.string("node", mark.node)
          json.string("kind", mark.isLoss ? "gone" : "leads")
          json.string("text", mark.text)
        }
      }
      json.integer("omitted_messages", explanation.omittedMessages)
      json.array("messages", lined: true, explanation.messages) { json, message in
        json.object { json in
          json.fixed("sent_ms", message.sent, decimals: 3)
          json.fixed("arrived_ms", message.arrived, decimals: 3)
          json.string("from", message.from)
          json.string("to", message.to)
          json.string("message", message.kind)
          json.integer("term", message.term)
          json.integer("round", message.round)
          json.bool("critical", message.isCritical)
        }
      }
    }
    return json.bytes + [UInt8(ascii: "\n")]
  }

  private static func writePath(of explanation: Explanation, to json: inout JSONWriter) {
    json.string("title", Render.title(of: explanation))
    json.fixed("start_s", explanation.start.nanoseconds / 1_000, decimals: 6)
    json.fixed("latency_ms", explanation.duration, decimals: 3)
    json.string("cause", explanation.cause?.part.rawValue)
    json.string("summary", Render.cause(of: explanation))
    json.object("causes_ms") { json in
      for (cause, length) in explanation.causes { json.fixed(cause.rawValue, length, decimals: 3) }
    }
    if let bottleneck = explanation.bottleneck { write(bottleneck, to: &json) }
    if let outage = explanation.siteOutage {
      json.object("site_outage") { json in
        json.string("site", outage.site)
        json.string("kind", outage.kind.rawValue)
        json.fixed("duration_ms", outage.duration.nanoseconds / 1_000, decimals: 3)
      }
    }
    json.object("parts_ms") { json in
      for (part, length) in explanation.parts { json.fixed(part.rawValue, length, decimals: 3) }
    }
    json.object("queued_behind_ms") { json in
      for (part, length) in explanation.partsAhead { json.fixed(part.rawValue, length, decimals: 3) }
    }
    json.array("steps", lined: true, explanation.steps) { json, step in
      json.object { json in
        json.fixed("start_ms", step.start, decimals: 3)
        json.fixed("end_ms", step.end, decimals: 3)
        json.string("part", step.part.rawValue)
        json.string("where", step.location)
        json.bool("in_flight", step.isInFlight)
        json.string("what", step.detail)
        json.string("root_cause", step.cause.rawValue)
        json.string("why", step.reason)
      }
    }
  }

  private static func write(_ bottleneck: Bottleneck, to json: inout JSONWriter) {
    json.string("bottleneck", bottleneck.resource)
    json.array("traffic", lined: true, bottleneck.flows) { json, flow in
      json.object { json in
        json.string("sender", flow.sender)
        json.string("kind", flow.kind)
        json.integer("bytes", flow.bytes)
        json.fixed("share", Int64((flow.bytes * 1_000 + bottleneck.bytes / 2) / bottleneck.bytes), decimals: 3)
      }
    }
  }
}
