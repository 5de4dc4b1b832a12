import RaftNodeConfig
import Testing

private enum First: ExtensionKey { static let defaultValue: Int? = 3 }
private enum Second: ExtensionKey { static let defaultValue: Int? = nil }

struct ExtensionSettingsTests {
  @Test(arguments: [nil, 4]) func keysAreIndependentAndADefaultEqualsUnset(value: Int?) {
    var configuration = NodeConfiguration()
    #expect(configuration.extensions[First.self] == 3)
    configuration.extensions[First.self] = value
    #expect(configuration.extensions[First.self] == value && configuration.extensions[Second.self] == nil)
    var other = NodeConfiguration()
    #expect(configuration != other)
    other.extensions[First.self] = 5
    #expect(configuration != other)
    other.extensions[First.self] = value
    #expect(Set([configuration, other]).count == 1)
    configuration.extensions[First.self] = 3
    #expect(configuration == NodeConfiguration())
  }
}
