import Foundation
import Testing

@testable import RaftBase

struct JSONReaderTests {
  /// The values of an object of arrays, or the error.
  private func read(_ text: String) -> String {
    do throws(UserFileError) {
      var reader = JSONReader(strict: Array(text.utf8)[...])
      var found: [String] = []
      try reader.object { reader, key throws(UserFileError) in
        guard key != "other" else { return try reader.skip() }
        try reader.array { reader throws(UserFileError) in found.append("\(key)=\(try reader.value().sketch)") }
      }
      try reader.end()
      return found.joined(separator: " ")
    } catch { return error.description }
  }

  @Test(
    "Equivalent spellings of an object parse identically",
    arguments: [
      #"{"a": [1.5, 2], "other": [{"b": [true, false, null, -2e3, {}]}, []]}"#, #"{"\u0061":[15e-1,2]}"#,
      "\r\n{ \"a\": [1.50,\r\n2]\r\n}\r\n",
    ])
  func forms(text: String) { #expect(read(text) == "a=1.5 a=2") }

  @Test(
    "An error names its line, character and key",
    arguments: [
      ("", "line 1, character 1: found the end, expected an object"),
      ("{\n  \"a\": [1 2]}", "line 2, character 11, a: found \"2]}\", expected ']'"),
      ("{\"a\": [1]} x", "line 1, character 12: found \"x\", expected the end"),
      ("{\"a\": [tru]}", "line 1, character 8, a: found \"tru]}\", expected true"),
      ("{\"other\": tru}", "line 1, character 11, other: found \"tru}\", expected true"),
      ("{\"other\": 1.2.3}", "line 1, character 11, other: found \"1.2.3}\", expected a value"),
      ("{\"a\n\": 1}", "line 1, character 2: found a string that its line does not end, expected a closing quote"),
      ("{\"a", "line 1, character 2: found an unterminated string, expected a closing quote"),
      (#"{"\ud800x": 1}"#, #"line 1, character 3: found "\ud800x": 1}", expected a JSON escape sequence"#),
    ])
  func faults(text: String, message: String) { #expect(read(text) == message) }

  @Test("The depth is bounded")
  func depth() {
    let deep = String(repeating: "[", count: 100_000)
    #expect(read("{\"other\": \(deep)").hasSuffix("expected at most 64 levels"))
  }

  private func value(_ text: String) -> JSONValue? {
    var reader = JSONReader(strict: Array(text.utf8)[...])
    guard let value = try? reader.value(), (try? reader.end()) != nil else { return nil }
    return value
  }

  @Test(
    "Anything but RFC 8259 is rejected",
    arguments: [
      "[01]", "[1.]", "[.5]", "[1e]", "[+1]", "[-]", "[1e999]", "[\"\u{1}\"]", "[\"\\x\"]", "[\"\\u12\"]", "[\"\t\"]",
      "[\"\\ud800\"]", "[\"\\ud800\\u0041\"]", "[\"\\udc00\"]", "[,]", "[1,]", "{\"a\"}", "{\"a\":1,}", "{a:1}",
      "[tru]", "nul", "[\"", "[1 2]", "'a'", "[NaN]", "[1] // one", "", "[] []",
    ])
  func strictness(_ text: String) { #expect(value(text) == nil) }

  @Test("Values of every kind are parsed, and numbers keep all their digits")
  func values() throws {
    let text = #"[null,true,false,-0.5e2,0,18446744073709551615,"\u00e9\ud83d\ude00\"\\\/\b\f\n\r\t",{"k":[]}]"#
    guard case .array(let values) = value(text) else {
      Issue.record("no list")
      return
    }
    #expect(values.map(\.sketch).prefix(6) == ["null", "true", "false", "-50", "0", "18446744073709551615"])
    #expect(values[6] == .string("é😀\"\\/\u{8}\u{c}\n\r\t"))
    #expect(values[7] == .object([.init(key: "k", value: .array([]))]))
    var reader = JSONReader(strict: [0x22, 0xFF, 0x22])
    #expect(throws: UserFileError.self) { try reader.value() }
  }

  @Test("Numbers in a program's output are parsed, each with its line number")
  func numbers() throws {
    let text = "[18446744073709551615, -9223372036854775808,\n 12.500, true,\r\n null, 1e5, 7]"
    var reader = JSONReader(strict: Array(text.utf8)[...])
    var found: [String] = []
    try reader.array { reader throws(UserFileError) in
      _ = reader.peek()
      switch found.count {
      case 0: found.append("\(try reader.unsigned())")
      case 1: found.append("\(try reader.integer())")
      case 2: found.append("\(reader.line) \(try reader.number().double)")
      case 3: found.append("\(try reader.bool())")
      case 4: found.append("\(reader.line) \(try reader.skipNull())")
      case 5: found.append(reader.spelling())
      default: found.append("\(try reader.count())")
      }
    }
    #expect(
      found == ["18446744073709551615", "-9223372036854775808", "2 12.5", "true", "3 true", "1e5", "7"])
    for text in ["18446744073709551616", "9223372036854775808", "-9223372036854775809", "-", "x"] {
      var reader = JSONReader(strict: Array(text.utf8)[...])
      #expect(throws: UserFileError.self) { try reader.integer() }
    }
  }

  private struct Stored: Decodable { var loadEndS: [FixedPoint<3>] }

  @Test(arguments: [("12.500", 12_500), ("1.5", 1_500), ("7", 7_000), ("9223372036854775.807", Int64.max)])
  func fixedPointNumbersAreExact(text: String, units: Int64) throws {
    #expect(try Stored(json: Data("{\"load_end_s\": [\(text)]}".utf8)).loadEndS.map(\.units) == [units])
  }

  @Test(arguments: ["1.0005", "-1.500", "9223372036854775.808", "\"1\"", "null"])
  func aProblemNamesItsMember(text: String) {
    let problem = #expect(throws: JSONProblem.self) { try Stored(json: Data("{\"load_end_s\": [\(text)]}".utf8)) }
    #expect(problem?.description.hasPrefix("load_end_s.0: ") == true)
  }

  @Test func aSyntaxErrorHasItsLine() {
    let problem = #expect(throws: JSONProblem.self) { try Stored(json: Data("{\n\"load_end_s\": [1,,]}".utf8)) }
    #expect(problem?.description.contains("line 2") == true)
  }
}
