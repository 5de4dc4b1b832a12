extension FaultType {
  static let heal = FaultType(
    "heal", Codec<Bool>.choice([("all", true)]), .network, "all partitions and link changes are undone",
    validate: { _, _, _ in }, inject: { _, _, injector in injector.healNetwork() })
}
