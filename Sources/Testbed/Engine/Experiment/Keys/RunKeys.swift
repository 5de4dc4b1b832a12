import Raft
import RaftWorkload

/// The keys of `clients`, `resolution`, `slo` and `record`.
enum RunKeys {
  static let clients = Codec<ClientSettings>.section({ clientSection }, initial: { ClientSettings() })
  static let objectives = Codec<SLOSpec>.section({ sloSection }, initial: { SLOSpec() })
  static let record = Codec<Recording>.section({ recordSection }, initial: { Recording() })

  static let resolution = Codec<Resolution>.scalar(
    "`none`, `auto` or duration", expected: expectedResolution,
    parse: { text throws(QuantityError) in
      if text == "none" { return .exact }
      if text == "auto" { return .automatic }
      guard text.first?.isLetter == false else { throw .malformed(expected: expectedResolution) }
      let span = try DurationText.parse(text)
      guard span > .zero else { throw .malformed(expected: expectedResolution) }
      return .within(span)
    },
    format: { resolution in
      switch resolution {
      case .exact: "none"
      case .automatic: "auto"
      case .within(let span): DurationText.format(span)
      }
    })

  private static let expectedResolution = "none, auto or a positive duration such as 5ms"

  private static var clientSection: Section<ClientSettings> {
    Section(fields: [
      Field(
        "timeout", .positiveDuration, \.attemptTimeout,
        "How long a client waits for a reply before it retries."),
      Field(
        "deadline", .positiveDuration, \.operationDeadline,
        "How long after its intended start an operation is abandoned; its outcome is unknown if it may still take "
          + "effect."),
      Field(
        "max_attempts", .integer(1...1_000_000), \.maximumAttempts, "The maximum number of attempts per command."),
      Field(
        "backoff", .positiveDuration, \.firstBackoff,
        "The delay after the first rejection of a command; it doubles with each further one."),
      Field("max_backoff", .positiveDuration, \.longestBackoff, "The maximum delay after a rejection."),
      Field(
        "read_from", .words(), \.linearizableReads,
        "Where linearizable reads go. `leader`: to the observers at the clients' site, and to the leader if there are none. "
          + "`leader-only`: always to the leader. `nearest`: to the voters, learners and observers at the "
          + "nearest site. `followers`: the same, but not to the leader while its site has another replica. "
          + "Among several replicas, the one with the fewest reads in flight is asked. Every node but the leader asks it for a read index, unless it holds a read lease."
      ),
      Field(
        "avoid_silent", .duration, \.serverAvoidance,
        "How long a server that timed out is avoided. Redirects to it are ignored for as long, because followers keep naming a dead leader; "
          + "so after a partition from the leader, a site's writes resume up to this much later."),
      Field(
        "sessions", .integer(1...1 << 24), \.openLoopSessions,
        "Open loop: the maximum number of operations in flight per site; further ones are queued. Sessions are "
          + "created on demand. More than 100000 need a `resolution`."),
      Field(
        "queue_limit", .integer(1...1 << 24), \.queueLimit,
        "Open loop: the maximum number of queued operations per site; one more sheds the oldest, or the newest "
          + "if `max_queueing` is `none`."),
      Field(
        "max_queueing", Codec<TimeSpan>.positiveDuration.optional("none").optional("auto"), \.givenQueueing,
        "Overload control. While a server's replies report a longer queueing delay, an open loop limits its requests in flight to "
          + "that server and queues the rest. A site aims at this delay, and at up to twice as much as it gets less of its "
          + "demand. Once an arrival has been queued for this long, the newest start first; those that reach their deadline in the "
          + "queue are shed. A request that is queued at a working server is not retried. `auto` is a tenth of the operation's SLO or of the deadline, "
          + "from 5 to 100 ms."),
      Field(
        "longest_scan", .integer(1...1_000), \.longestScan,
        "The maximum number of keys in a scan; lengths are uniform from 1."),
    ])
  }

  private static var sloSection: Section<SLOSpec> {
    Section(fields: [
      Field(
        "read", Codec<TimeSpan>.positiveDuration.optional("none"), \.read,
        "The longest that a read may take to count towards goodput."),
      Field(
        "write", Codec<TimeSpan>.positiveDuration.optional("none"), \.write,
        "The longest that any other operation may take to count towards goodput."),
    ])
  }

  private static var recordSection: Section<Recording> {
    Section(fields: [
      Field(
        "latency", latency, \.latencyRatio,
        "The share of operations that get a row in `latency.csv`: `all`, `none` or a probability."),
      Field(
        "history", .flag, \.history, "Whether `history.jsonl` is written and checked for linearizability."),
      Field(
        "windows", .positiveDuration, \.windows,
        "The length of the windows that counts and quantiles are given for; at most 1s for the traffic of real nodes."),
      Field(
        "checks", .words(), \.checks,
        "When the invariants of Raft are checked; `every-step` is slow and finds the step that broke something."),
      Field(
        "pcap", .flag, \.packets,
        "With `world: netns`: whether every packet is captured, on both sides of the switch, and the links are verified by it."
      ),
    ])
  }

  private static let latency = Codec<Double>(
    type: "`all`, `none` or probability",
    read: { node, key, reading in
      switch node.text {
      case "all": 1
      case "none": 0
      default:
        Codec<Double>.probability.read(node, key, reading)
      }
    },
    write: { ratio in
      switch ratio {
      case 1: .text("all")
      case 0: .text("none")
      default: .text(FractionText.format(ratio))
      }
    })
}
