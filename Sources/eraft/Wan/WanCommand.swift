import ArgumentParser
import Foundation
import RaftWideArea

/// `eraft wan`: a switch that makes the cables between network namespaces as long as the links of a wide area.
struct WanCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "wan",
    abstract: "Forward packets between network namespaces as the links of a wide area would.",
    discussion: """
      It runs in a network namespace in which the cables of all hosts end: that of host <h> in the interface n<h>. The \
      host has the address 10.77.<h / 256>.<h % 256> and needs neither ARP nor checksum offload. `eraft run --world netns` \
      sets all that up; `eraft wan measure` does so, too, and shows how exact the links are.

      Orders come on standard input, a line each; the end of input ends the switch.

        host <h> <endpoint> <site> <name>   who has the host's address, and at which site
        link <from site> <to site> <values> one direction of a link, from now on
        cut <from endpoint> <to endpoint>   nothing passes in this direction any more
        join <from endpoint> <to endpoint>  undoes a cut
        origin <nanoseconds since 1970>     when the run began; for records of the orders
        go                                  begin to forward; answers `ready real-time` or `ready normal`
        count                               answers a line for each pair of hosts with traffic, a total, and `end`

      Values of a link, where others than these defaults are wanted:

        delay=0s jitter=none loss=0 duplication=0 bandwidth=unlimited queue=16777216 order=ordered routes=none

      Times are whole numbers with ns, us, ms or s; bandwidth is in bits per second, the queue in bytes. Jitter is \
      normal:<deviation>, lognormal:<median>:<sigma>, gamma:<shape>:<scale> or pareto:<shape>:<scale>. A route is \
      <factor>:<extra delay>:<mean hold>:<weight>:<jitter or link>; several stand a semicolon apart. Of an order that \
      cannot be followed the answer is `refused` and why.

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

  @Option(help: "What decides which packets links lose and how they jitter.")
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
    // Orders that came together are followed one after the other, without a way to this thread and back between them.
    var orders = OrderLines()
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
