import Testing

@testable import RaftUserInput

struct UserTextTests {
  private func fault(_ bytes: [UInt8]) -> String? {
    do throws(UserFileError) {
      _ = try UserText(bytes)
      return nil
    } catch { return error.description }
  }

  @Test("Text decodes identically in every encoding and with every line ending")
  func encodings() throws {
    let text = "name: café\n\nsize: 12 µm 🙂\n"
    let little = Array(text.utf16).flatMap { [UInt8(truncatingIfNeeded: $0), UInt8($0 >> 8)] }
    let big = Array(text.utf16).flatMap { [UInt8($0 >> 8), UInt8(truncatingIfNeeded: $0)] }
    let forms: [[UInt8]] = [
      Array(text.utf8), [0xEF, 0xBB, 0xBF] + text.utf8, [0xFF, 0xFE] + little, [0xFE, 0xFF] + big, little, big,
      Array(text.replacing("\n", with: "\r\n").utf8), Array(text.replacing("\n", with: "\r").utf8),
    ]
    for bytes in forms { #expect(try UserText(bytes).string == text) }
  }

  @Test("Code fences become blank lines, and an unclosed fence is kept")
  func fences() throws {
    #expect(try UserText("\n```csv\na,b\n```\n".utf8).string == "\n      \na,b\n   \n")
    for text in ["```csv\na,b\n", "```", "``````", "a\n```\nb\n```\n"] {
      #expect(try UserText(text.utf8).string == text)
    }
  }

  @Test("Input that is not text in a known encoding is rejected, and the error names its line")
  func foreign() {
    #expect(
      fault([0x61, 0x0A, 0x62, 0xE4, 0x0A])
        == "line 2: found bytes that are not UTF-8, as of Windows-1252 or another code page, expected UTF-8: save the "
        + "file in that encoding")
    for broken: [UInt8] in [[0x1F, 0x8B, 8, 0], [0xFF, 0xFE, 0x61], [0xFF, 0xFE, 0x0A, 0, 0, 0xD8, 0x61, 0]] {
      #expect(fault(broken)?.hasSuffix("expected UTF-8: save the file in that encoding") == true)
    }
  }
}
