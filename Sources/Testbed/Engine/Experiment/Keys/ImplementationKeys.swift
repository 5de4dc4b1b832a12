/// The keys of `implementation`.
enum ImplementationKeys {
  private static let names = ["eraft"] + AdapterPlan.bundled

  /// Nil stands for eraft's own nodes.
  static let codec = Codec<AdapterPlan?>(
    type: "\(names.map { "`\($0)`" }.joined(separator: ", ")), or a mapping",
    children: { section.keys(defaults: AdapterPlan()) },
    read: { node, key, reading in
      guard node.entries != nil else {
        guard let name = Codec<String>.choice(names.map { ($0, $0) }).read(node, key, reading) else { return nil }
        return .some(name == "eraft" ? nil : AdapterPlan(name: name))
      }
      var plan = AdapterPlan()
      guard section.read(node, key, into: &plan, reading) else { return nil }
      guard (plan.name == nil) != (plan.command == nil) else {
        let found = plan.name == nil ? "neither name nor command" : "both name and command"
        reading.refuse(key, at: node.place, "found \(found), expected one of them")
        return nil
      }
      plan.command = plan.command.map { PolicyCodecs.resolve($0, besideSpec: reading.source) }
      return plan
    },
    write: { plan in
      guard let name = plan?.name, plan?.parameters.isEmpty == true else { return plan.map(section.write) }
      return .text(name)
    })

  private static var section: Section<AdapterPlan> {
    Section(fields: [
      Field(
        "name", Codec<String>.choice(AdapterPlan.bundled.map { ($0, $0) }).optional(), \.name, "A built-in adapter."),
      Field(
        "command", Codec<String>.word.list("a list of words", of: "words").optional(), \.command,
        "Your own adapter, found like `policy.command`."),
      Field("params", PolicyCodecs.parameters, \.parameters, "Named parameters for the adapter."),
    ])
  }
}
