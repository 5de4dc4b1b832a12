import Foundation
import Raft
import RaftNodeConfig

/// The keys of `hosts`.
enum HostKeys {
  /// Either a list of machines, or a mapping with further settings.
  static let codec = Codec<HostPlan>(
    type: "a list of machines, or a mapping",
    children: { section.keys(defaults: HostPlan()) },
    read: { node, key, reading in
      var plan = HostPlan()
      if node.items != nil {
        guard let machines = machines.read(node, key, reading) else { return nil }
        plan.machines = machines
        return plan
      }
      guard section.read(node, key, into: &plan, reading) else { return nil }
      guard plan.machines.isEmpty != (plan.provider == nil) else {
        let found = plan.provider == nil ? "neither machines nor provider" : "both machines and provider"
        reading.refuse(key, at: node.place, "found \(found), expected one of them")
        return nil
      }
      if !reading.gives("\(key).emulate_links") { plan.emulatesLinks = plan.provider?.isLocal == true }
      if !reading.gives("\(key).interruption"), plan.provider?.name == "ec2" {
        plan.interruption = InterruptionSource()
      }
      return plan
    },
    write: { plan in
      if plan.machines.isEmpty, plan.provider == nil { return nil }
      var bare = HostPlan()
      bare.machines = plan.machines
      return plan == bare ? machines.write(plan.machines) : section.write(plan)
    })

  static let ports = Codec<Range<UInt16>>(
    type: "a range",
    read: { node, key, reading in
      guard let ends = node.text?.wholeMatch(of: /(\d+) *(?:\.\.|-) *(\d+)/), let low = UInt16(ends.1),
        let high = UInt16(ends.2), 1_024 <= low, low <= high, high < .max
      else {
        reading.refuse(key, at: node.place, "found \(node.found), expected a range within 1024..65534")
        return nil
      }
      return low..<high + 1
    },
    write: { .text("\($0.lowerBound)..\($0.upperBound - 1)") })

  private static var section: Section<HostPlan> {
    Section(fields: [
      Field(
        "ssh_config", file.optional(), \.sshConfiguration, fallback: "the user's own; none with a provider",
        "The `ssh` configuration for these machines (`ssh -F`), relative to the file that contains this key."),
      Field(
        "directory", .word, \.directory,
        "A working directory on each machine. It caches the binary by checksum for later runs, and holds a "
          + "run's files until the run ends."),
      Field(
        "emulate_links", .flag, \.emulatesLinks, fallback: "`false`; `true` with the provider `local`",
        "Whether to add the delays of `links` to those of the real links. The real links are measured either way."),
      Field(
        "interruption", NodeKeys.interruption.optional("none"), \.interruption,
        fallback: "`none`; EC2's with the provider `ec2`",
        "The metadata service that each node polls for an interruption notice. Policies see the notice."),
      Field(
        "lost_after", lostAfter, \.lostAfter, fallback: "`3s`",
        "A machine is lost if it is silent for this long while others reply. The end of an epoch may be delayed by as much."
      ),
      Field(
        "machines", machines.omitted(where: \.isEmpty), \.machines, fallback: "this or `provider` is required",
        "Machines that exist already."),
      Field(
        "provider", ProviderKeys.codec.optional(), \.provider,
        "[Launches a machine](../guides/providers.md) for each instance and for each site's clients, and terminates it."
      ),
    ])
  }

  /// `ssh` itself gives up after 15 s.
  private static let lostAfter = Codec<TimeSpan>.duration
    .limited("a duration", "from 1s to 15s") { (TimeSpan.seconds(1)...TimeSpan.seconds(15)).contains($0) }
    .omitted { $0 == HostPlan().lostAfter }

  private static let machines = Codec<HostMachine>(
    type: "a mapping",
    children: { machineSection.keys(defaults: HostMachine()) },
    read: { node, key, reading in
      var machine = HostMachine()
      guard machineSection.read(node, key, into: &machine, reading) else { return nil }
      machine.origin.text = "\(node.place): \(key)"
      return machine
    },
    write: { machineSection.write($0) }
  ).list("a list of mappings", of: "machines such as {address: eraft-1, site: us-east-1}")

  private static var machineSection: Section<HostMachine> {
    Section(fields: [
      Field(
        "address", address, \.address, isRequired: true,
        "The `ssh` destination: a host name, an address, `user@name`, or an alias from the `ssh` configuration."),
      Field("site", .siteName, \.site, isRequired: true, "The machine's site."),
      Field(
        "nodes", Codec<Int>.integer(0...1_000).optional("any"), \.nodes,
        "The maximum number of nodes on the machine, not counting its site's clients."),
      Field(
        "roles", roles, \.roles,
        "The roles it may host: `all`, or a list of `voter`, `learner`, `secretary`, `observer` and `clients`."),
      Field(
        "reached_at", address.optional(), \.reachedAt, fallback: "the address that `ssh` uses",
        "The address that the other machines connect to, if it differs from the one that `ssh` uses."),
    ])
  }

  private static let roles = Codec<[HostMachine.Guest]>(
    type: "`all`, or a list of roles",
    read: { node, key, reading in
      if node.text == "all" { return [] }
      return Codec<HostMachine.Guest>.words().list("list of roles", of: "roles, or all").read(node, key, reading)
    },
    write: { $0.isEmpty ? .text("all") : .list($0.map { .text($0.rawValue) }) })

  /// `ssh` would parse a leading dash as an option.
  private static let address = Codec<String>.word.filtered("a name or an address, such as eraft-1 or me@10.0.0.7") {
    !$0.isEmpty && !$0.hasPrefix("-") && !$0.contains { $0.isWhitespace || $0.isNewline }
  }

  /// The path of a file, made absolute.
  private static let file = Codec<String>(
    type: "path",
    read: { node, key, reading in
      guard let name = Codec<String>.word.read(node, key, reading) else { return nil }
      if name.hasPrefix("~/") { return NSHomeDirectory() + name.dropFirst() }
      guard case .line(let source, _, _) = node.place else { return URL(fileURLWithPath: name).path }
      let folder = URL(fileURLWithPath: source).deletingLastPathComponent()
      return URL(fileURLWithPath: name, relativeTo: folder).standardizedFileURL.path
    },
    write: { .text($0) })
}
