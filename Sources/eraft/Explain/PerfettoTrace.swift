import Raft
import RaftBase
import RaftExperimentEngine
import RaftSimulatedWorld

/// An explanation in the JSON Trace Event Format: one process for the critical path, and one for each node with its messages in
/// flight and its fsyncs. Timestamps are microseconds of the run.
enum PerfettoTrace {
  private struct Event {
    var phase: String
    var name: String
    var process: Int
    var time: Int64
    var duration: Int64?
    /// Pairs the two ends of a message; messages overlap, so they are asynchronous events.
    var id: Int?
    var arguments: [(String, String)] = []
  }

  static func json(_ explanation: Explanation) -> [UInt8] {
    let origin = explanation.start.nanoseconds / 1_000
    var json = JSONWriter()
    json.object { json in
      json.string("displayTimeUnit", "ms")
      json.array("traceEvents", lined: true, events(of: explanation)) { json, event in
        json.object { json in
          json.string("ph", event.phase)
          json.string("name", event.name)
          json.string("cat", "eraft")
          json.integer("pid", event.process)
          json.integer("tid", event.process)
          json.integer("ts", origin + event.time)
          if let duration = event.duration { json.integer("dur", duration) }
          if let id = event.id { json.object("id2") { $0.string("local", "0x" + String(id, radix: 16)) } }
          json.object("args") { json in for (key, value) in event.arguments { json.string(key, value) } }
        }
      }
    }
    return json.bytes + [UInt8(ascii: "\n")]
  }

  private static func events(of explanation: Explanation) -> [Event] {
    var (events, processes) = ([Event](), [String: Int]())
    func add(_ event: Event, to name: String) {
      var event = event
      event.process = processes[name] ?? processes.count + 1
      if processes.updateValue(event.process, forKey: name) == nil {
        events.append(
          Event(phase: "M", name: "process_name", process: event.process, time: 0, arguments: [("name", name)]))
      }
      events.append(event)
    }
    let whole = Event(
      phase: "X", name: Render.title(of: explanation), process: 0, time: 0, duration: explanation.duration)
    add(whole, to: "critical path")
    for step in explanation.steps {
      let arguments = [("where", step.location), ("what", Render.detail(of: step)), ("cause", step.cause.rawValue)]
      add(
        Event(
          phase: "X", name: step.part.rawValue, process: 0, time: step.start, duration: step.length,
          arguments: arguments),
        to: "critical path")
    }
    for sync in explanation.syncs {
      add(
        Event(phase: "X", name: "fsync", process: 0, time: sync.start, duration: sync.end - sync.start), to: sync.node)
    }
    for mark in explanation.marks { add(Event(phase: "i", name: mark.text, process: 0, time: mark.at), to: mark.node) }
    for (id, message) in explanation.messages.enumerated() {
      let name = "\(message.kind) to \(message.to)" + (message.arrived == nil ? " (did not arrive)" : "")
      let arguments = [("bytes", "\(message.bytes)"), ("critical", "\(message.isCritical)")]
      add(Event(phase: "b", name: name, process: 0, time: message.sent, id: id, arguments: arguments), to: message.from)
      add(Event(phase: "e", name: name, process: 0, time: message.arrived ?? message.sent, id: id), to: message.from)
    }
    return events
  }
}
