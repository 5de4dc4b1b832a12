import Testing

@testable import RaftBase

struct JSONWriterTests {
  private func text(_ json: JSONWriter) -> String { String(decoding: json.bytes, as: UTF8.self) }

  @Test("Compact output is one line without spaces")
  func compact() {
    var json = JSONWriter()
    json.object { json in
      json.string("text", "é \"\\\n\u{1}\u{7F}")
      json.array("list", [1, 2]) { $0.integer(nil, $1) }
      json.object("none") { _ in }
      json.number("number", 0.1)
      json.number("infinity", .infinity)
      json.integer("nothing", Int?.none)
      json.bool("yes", true)
    }
    #expect(
      text(json) == #"{"text":"é \"\\\n\u0001\u007f","list":[1,2],"none":{},"number":0.1,"infinity":null,"#
        + #""nothing":null,"yes":true}"#)
  }

  @Test("Human-readable output has line breaks, and may put several members on one line")
  func lined() {
    var json = JSONWriter(isSpaced: true)
    json.object(lined: true) { json in
      json.string("name", "a")
      json.array("none", lined: true, [Int]()) { $0.integer(nil, $1) }
      json.array("files", lined: true, [1, 2]) { json, number in json.object { $0.integer("rows", number) } }
      json.object("summary") { json in
        json.newLine()
        json.fixed("a_s", -1_500, decimals: 3)
        json.fixed("b_s", 7, decimals: 6)
        json.newLine()
        json.fixed("c", nil, decimals: 3)
      }
    }
    #expect(
      text(json) == """
        {
          "name": "a",
          "none": [],
          "files": [
            {"rows": 1},
            {"rows": 2}
          ],
          "summary": {
            "a_s": -1.500, "b_s": 0.000007,
            "c": null
          }
        }
        """)
  }
}
