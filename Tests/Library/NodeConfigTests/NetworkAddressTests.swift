import Testing

@testable import RaftNodeConfig

@Suite("Network addresses")
struct NetworkAddressTests {
  @Test("Common address formats are parsed", arguments: ["127.0.0.1:7001", "[::1]:7001", "node-1.example:80"])
  func written(_ text: String) {
    #expect(NetworkAddress(text)?.description == text)
  }

  @Test("Bad addresses are rejected", arguments: ["", "7001", "127.0.0.1", "::1:7001", "a b:1", "host:65536", ":1"])
  func rejected(_ text: String) {
    #expect(NetworkAddress(text) == nil)
  }
}
