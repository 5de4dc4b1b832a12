import Foundation
import TestSupport
import Testing

@Test("The page about testing shows a test that is one of these")
func page() throws {
  let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
  let example = try String(contentsOf: folder.appendingPathComponent("TheatreTests.swift"), encoding: .utf8)
  let page = Checkout.root
    .appendingPathComponent("docs/testing-your-machine.md")
  #expect(try String(contentsOf: page, encoding: .utf8).contains("```swift\n\(example)```"))
}
