import ArgumentParser
import Foundation
import RaftNetns

/// `eraft wan`: a switch that emulates wide-area links between network namespaces.
struct WanCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "wan",
    abstract: "Emulate wide-area links between network namespaces.",
    discussion: """
      The switch runs in a network namespace that has an interface n<h> for each host <h>. The host has the address \
      10.77.<h / 256>.<h % 256> and needs neither ARP nor checksum offload. `eraft run --world netns` sets this up; \
      so does `eraft wan measure`, which reports the accuracy of the links.

      The switch reads control commands from standard input, one per line, and exits at the end of input.

        host <h> <endpoint> <site> <name>   assign the host's address to an endpoint at a site
        link <from site> <to site> <values> configure one direction of a link
        cut <from endpoint> <to endpoint>   drop all packets in this direction
        join <from endpoint> <to endpoint>  undo a cut
        origin <nanoseconds since 1970>     set the time from which jitter and traces count
        seed <number>                       replace --seed, before go
        go                                  start forwarding; replies `ready real-time` or `ready normal`
        count                               print a line per pair of hosts with traffic, a total, and `end`

      The values of a link, with their defaults:

        delay=0s jitter=none loss=0 duplication=0 bandwidth=unlimited queue=16777216 order=ordered routes=none
        hold=0s

      Times are integers with ns, us, ms or s; bandwidth is in bits per second, the queue in bytes. Jitter is \
      normal:<deviation>, lognormal:<median>:<sigma>, gamma:<shape>:<scale> or pareto:<shape>:<scale>. A route is \
      <factor>:<extra delay>:<mean hold>:<weight>:<jitter or link>; separate routes with semicolons. A draw of the \
      jitter applies for the hold, which may be auto; with 0s, each packet draws its own. A value such as \
      trace=0s:70ms;1s:72ms replays round trips, scaled so that their mean is twice the delay. The reply to \
      an invalid command is `refused` and the reason.

      For example, 35 ms each way between two hosts:

        host 1 0 0 left
        host 2 1 1 right
        link 0 1 delay=35ms
        link 1 0 delay=35ms
        go

      Exit codes: 0 the input ended; 2 the switch cannot run here.
      """,
    subcommands: [WanMeasureCommand.self]
  )

  @Option(help: "The random seed for packet loss and jitter.")
  var seed: UInt64 = 1

  func run() throws {
    let running: RunningSwitch
    do {
      running = try RunningSwitch(seed: seed)
    } catch {
      try CommandOutcome(errors: ["eraft wan: \(error)"], code: .unusable).deliver()
      return
    }
    running.preferThisThread()
    // Commands that arrived together are applied back to back, without a round trip to this thread between them.
    var orders = ControlLineSplitter()
    var input = [UInt8](repeating: 0, count: 65_536)
    while case let count = read(STDIN_FILENO, &input, input.count), count > 0 || (count < 0 && errno == EINTR) {
      for step in orders.read(input.prefix(max(0, count))) {
        switch step {
        case .follow(let orders): Self.print(running.follow(orders))
        case .refuse(let line): Self.print([.refused("no order: \(Render.printable(line))")])
        }
      }
    }
  }

  private static func print(_ reports: [SwitchReport]) {
    if !reports.isEmpty { CommandOutcome.line(reports.map(\.line).joined(separator: "\n")) }
  }
}
