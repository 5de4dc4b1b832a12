import ArgumentParser
import Foundation
import Testing

@testable import eraft

@Suite("Capture commands")
struct CaptureCommandTests {
  @Test(arguments: [("1GB", 1_000_000_000), ("500MB", 500_000_000), ("16kB", 16_000), ("7B", 7)])
  func bytesHaveAUnit(text: String, bytes: Int) {
    #expect(ByteCount(argument: text)?.bytes == bytes)
    #expect(ByteCount(bytes: bytes).defaultValueDescription == text)
  }

  @Test(arguments: ["", "1", "GB", "0GB", "-1GB", "1.5GB", "1 GB", "99999999999GB"])
  func invalidByteCountsAreRejected(text: String) { #expect(ByteCount(argument: text) == nil) }

  @Test func boundsAreTwoNumbersOfMicroseconds() throws {
    #expect(DelayBound(argument: "15,80")?.defaultValueDescription == "15,80")
    for bad in ["", "15", "15,", "15,80,1", "a,b", "-1,5"] { #expect(DelayBound(argument: bad) == nil) }
    #expect(try CaptureVerifyCommand.parse(["run"]).bound.defaultValueDescription == "40,400")
  }

  @Test func aDirectoryWithoutARunIsUnusable() throws {
    for outcome in [
      try CaptureVerifyCommand.parse(["/nowhere"]).outcome(), try CaptureMessagesCommand.parse(["/nowhere"]).outcome(),
    ] {
      #expect(outcome.code == .unusable && outcome.output.isEmpty && outcome.errors.count == 1)
    }
  }
}
