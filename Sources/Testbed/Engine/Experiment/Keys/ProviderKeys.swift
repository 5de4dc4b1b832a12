import Foundation
import Raft
import RaftBase

/// The keys of `hosts.provider`.
enum ProviderKeys {
  private static let name = Codec<String>.choice(ProviderPlan.bundled.map { ($0, $0) })

  /// The name of a bundled provider, or a mapping.
  static let codec = Codec<ProviderPlan>(
    type: "\(name.type), or a mapping",
    children: { section.keys(defaults: ProviderPlan()) },
    read: { node, key, reading in
      guard node.entries != nil else { return name.read(node, key, reading).map { ProviderPlan(name: $0) } }
      var plan = ProviderPlan()
      guard section.read(node, key, into: &plan, reading) else { return nil }
      guard (plan.name == nil) != (plan.command == nil) else {
        let found = plan.name == nil ? "neither name nor command" : "both name and command"
        reading.refuse(key, at: node.place, "found \(found), expected one of them")
        return nil
      }
      // The key may be in the file of --hosts.
      let source = if case .line(let file, _, _) = node.place { file } else { reading.source }
      plan.command = plan.command.map { PolicyCodecs.resolve($0, besideSpec: source) }
      return plan
    },
    write: { section.write($0) })

  private static var section: Section<ProviderPlan> {
    Section(fields: [
      Field("name", name.optional(), \.name, "A built-in provider."),
      Field(
        "command", Codec<String>.word.list("a list of words", of: "words").optional(), \.command,
        "Your own provider, found like `policy.command`."),
      Field("params", PolicyCodecs.parameters, \.parameters, "Named parameters for the provider."),
      Field(
        "max_machines", .integer(1...1_000), \.maximumMachines,
        "The most machines at a time, including those of the clients. Further launches are rejected."),
      Field(
        "max_usd", Codec<Money>.usd.optional(), \.maximumSpending, fallback: "required unless the machines are free",
        "The most that a run's machines may cost if none is terminated before its deadline. Further launches are rejected."
      ),
      Field(
        "clients", InstanceTypeKeys.reference.optional(), \.clientType, fallback: "the type of `resources`",
        "The instance type of the on-demand machine that runs each site's clients. It can be any of the provider's."),
      Field(
        "boot_timeout", .positiveDuration, \.bootTimeout,
        "A launch is rejected if its machine accepts no login within this time."),
      Field(
        "allowance", Codec<TimeSpan>.duration.limited("", "at least 10s") { $0 >= .seconds(10) }, \.allowance,
        "The time for launching the first machines, loading the keys and finishing. With `duration`, it sets the deadline "
          + "at which all machines shut themselves down."),
    ])
  }
}
