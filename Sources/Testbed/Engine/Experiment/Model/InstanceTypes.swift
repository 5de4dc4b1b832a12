import RaftBase
import RaftCloud
import RaftNetworkModel

/// An item of `instance_types`.
package struct InstanceTypeDefinition: Hashable, Sendable {
  /// Its name and performance.
  package var model: MachineModel
  package var memoryBytes: Int?
  package var onDemand = PerSite.everywhere(HourlyRate.free)
  /// The typical spot price. Where there is none, it is estimated from the on-demand price.
  package var spot: PerSite<HourlyRate>?

  package var name: InstanceTypeName { InstanceTypeName(model.name) }
}

/// Resolves the name of an instance type, whether it is built in, defined by the spec, or a mapping in `resources`.
extension ExperimentSpec {
  /// The members' instance type, unless a policy asks for another.
  package var memberType: InstanceTypeName { InstanceTypeName(resources.name) }

  /// The performance of an instance of a type.
  package func machine(of type: InstanceTypeName) -> MachineModel {
    if let definition = definition(of: type) { return definition.model }
    guard !resourcesReplaceBuiltInTypes, var model = MachinePresets.named(type.rawValue) else { return resources }
    for key in ResourceKeys.machineKeys where resourceKeys.contains(key.field.name) { key.copy(resources, &model) }
    return model
  }

  /// Whether `resources` is, or is based on, `ideal` or `measured` rather than an instance type.
  var resourcesReplaceBuiltInTypes: Bool {
    [MachinePresets.ideal, MachinePresets.measured].contains { $0.model.name == baseType(of: memberType).rawValue }
  }

  /// The memory of an instance of a type; nil if it is unlimited or unknown.
  package func memoryBytes(of type: InstanceTypeName) -> Int? {
    let type = baseType(of: type)
    return definition(of: type)?.memoryBytes ?? MachinePresets.preset(named: type.rawValue)?.memoryBytes
  }

  /// The type that supplies prices and memory: for a mapping in `resources`, its preset.
  package func baseType(of type: InstanceTypeName) -> InstanceTypeName {
    type.rawValue == MachinePresets.customName ? resourcesPreset : type
  }

  func definition(of type: InstanceTypeName) -> InstanceTypeDefinition? { instanceTypes.first { $0.name == type } }
}
