import Testing

@testable import RaftBase

struct UserTableTests {
  private enum Column: String, TableColumn {
    case place
    case seconds = "at_s"
    case time = "timestamp"
    case price = "usd_per_hour"

    var synonyms: [String] { self == .place ? ["zone"] : [] }
    var content: TableContent {
      switch self {
      case .place: .text
      case .seconds, .price: .number
      case .time: .time
      }
    }
  }

  /// The rows of a table as one text, or its error.
  private func read(_ text: String, mayLackHeader: Bool = false, isUTC: Bool = false) -> String {
    do throws(UserFileError) {
      var table = try UserTable(
        UserText(text.utf8), needs: [[Column.seconds, .time], [.price]], mayLackHeader: mayLackHeader, isUTC: isUTC)
      var rows: [String] = []
      while try table.next() {
        let time =
          table.has(.time) ? "\(try table.time(.time).nanoseconds / 1_000_000_000)" : "\(try table.number(.seconds))"
        rows.append("\(table.line) \(table.text(.place)) \(time) \(try table.number(.price))")
      }
      return rows.joined(separator: "; ")
    } catch { return error.description }
  }

  @Test(
    "Forms of one table",
    arguments: [
      "zone,at_s,usd_per_hour\n\"a \"\"b\"\"\",1.5,1234.5\n",
      "ZONE;At (s);USD/hour;;\n\"a \"\"b\"\"\";1,5;1.234,5;;\n;;;;\n",
      "Usd Per Hour\tZone\tat s\n1,234.5\t\"a \"\"b\"\"\"\t1.5\n",
      "place|zone|usd_per_hour|at_s\n\"a \"\"b\"\"\"|x|1'234.5|+1.50",
      "zone,at_s,usd_per_hour\n \"a \"\"b\"\"\" , 1.5e0 ,\"1,234.5\"\n\"# a comment, in quotes\",,\n",
    ])
  func forms(text: String) { #expect(read(text) == "2 a \"b\" 1.5 1234.5") }

  @Test("An unnamed first column holds row numbers, and any other unnamed column must be empty")
  func namelessColumns() {
    #expect(read(",at_s,usd_per_hour\n0,0,1\n1,60,2\n") == "2  0 1; 3  60 2")
    #expect(read("at_s,,usd_per_hour\n0,5,1\n").contains("found 3 fields"))
    #expect(read("at_s,usd_per_hour\n1e-9223372036854775808,1\n").contains("1e-9223372036854775808"))
  }

  @Test("Titles, comments and blank lines above the header count as lines")
  func titles() {
    #expect(read("sep=;\nPrices of May;\n;;\n# measured\n\nat_s;usd_per_hour\n0;1\n") == "7  0 1")
    #expect(read("\"a title\nof two lines\",\nat_s,usd_per_hour\n0,1\n") == "4  0 1")
  }

  @Test("A header may be a comment, where there is no other")
  func commentedHeader() {
    #expect(read("# by numpy\n## at_s usd\n# at_s,usd_per_hour\n0,1\n") == "4  0 1")
    #expect(read("# at_s,usd_per_hour\nusd_per_hour,at_s\n0,1\n") == "3  1 0")
  }

  @Test("A table without a header is read by the order of its columns")
  func plain() {
    #expect(read("a;1,5;2025-01-01;0,5", mayLackHeader: true).hasPrefix("line 1, column timestamp: found '2025-01-01'"))
    #expect(read("a,1,0,5", mayLackHeader: true).hasPrefix("line 1, column timestamp: found '0'"))
  }

  @Test("Decimal and thousands separators are inferred from all numbers")
  func marks() {
    func prices(_ numbers: [String]) -> String {
      read("at_s;usd_per_hour\n" + numbers.map { "0;\($0)" }.joined(separator: "\n"))
    }
    #expect(prices(["1.234", "1.234.567"]) == "2  0 1234; 3  0 1234567")
    #expect(prices(["1.234", "1.234,5"]) == "2  0 1234; 3  0 1234.5")
    #expect(prices(["1.234", "0.5"]) == "2  0 1.234; 3  0 0.5")
    #expect(
      prices(["1,234"])
        == "line 2, column usd_per_hour: found '1,234', expected 1234 or 1,2340, whichever is meant, since no number "
        + "shows the decimal mark")
    #expect(prices(["1,2340", "2,345"]) == "2  0 1.234; 3  0 2.345")
    #expect(prices(["1 234,5", "1\u{A0}234", "1’234"]) == "2  0 1234.5; 3  0 1234; 4  0 1234")
    #expect(
      prices(["1,5", "1.234"])
        == "line 3, column usd_per_hour: found '1.234', expected 1234 or 1.234, whichever is meant, without a mark "
        + "between thousands")
    #expect(
      prices(["1,5", "2.5"])
        == "line 3, column usd_per_hour: found '2.5', expected the decimal mark of '1,5' on line 2")
    for wrong in ["1,23,4", "12.34.56", "1..5", "1e", "--1", "1-", "", "1 5", "1e999", "½", "."] {
      #expect(prices(["1,5", wrong]).hasSuffix("found '\(wrong)', expected a decimal number"), "\(wrong)")
    }
  }

  @Test("The order of day and month is inferred from all dates of a column")
  func dates() {
    func times(_ dates: [String], isUTC: Bool = false, name: String = "timestamp") -> String {
      read("\(name),usd_per_hour\n" + dates.map { "\($0),1" }.joined(separator: "\n"), isUTC: isUTC)
    }
    #expect(times(["01/02/2024 00:00Z", "13/02/2024 00:00Z"]) == "2  1706745600 1; 3  1707782400 1")
    #expect(times(["01/02/2024 00:00Z", "01/13/2024 00:00Z"]) == "2  1704153600 1; 3  1705104000 1")
    #expect(
      times(["01/02/2024 00:00Z"])
        == "line 2, column timestamp: found '01/02/2024 00:00Z', expected 2024-02-01 or 2024-01-02, whichever is meant")
    #expect(
      times(["2024-02-01 00:00"])
        == "line 2, column timestamp: found '2024-02-01 00:00', expected a time zone after the time, such as "
        + "2025-01-31T18:00:00Z, or a column named timestamp_utc")
    #expect(times(["2024-02-01 00:00"], isUTC: true) == "2  1706745600 1")
    #expect(times(["2024-02-01 00:00"], name: "Timestamp (UTC)") == "2  1706745600 1")
  }

  @Test(
    "An error in a table names its location",
    arguments: [
      ("", "the file: found nothing, expected a header line with the columns at_s or timestamp, usd_per_hour"),
      ("a,b\n", "line 1: found 'a,b', expected a header line with the columns at_s or timestamp, usd_per_hour"),
      ("at_s,usd\n", "line 1: found the columns at_s, usd, expected at_s or timestamp, usd_per_hour"),
      ("at_s,at s,usd_per_hour\n", "line 1, column at_s: found the column twice, as number 1 and 2, expected one"),
      ("at_s,timestamp,usd_per_hour\n", "line 1: found at_s and timestamp, expected one of them"),
      ("at_s,usd_per_hour\n1\n", "line 2: found 1 fields, expected 2"),
      (
        "at_s,usd_per_hour,\n1,0,5\n", "line 2: found 3 fields, expected 2; a number with a decimal comma needs quotes"
      ),
      ("at_s;usd_per_hour\n1;0;5\n", "line 2: found 3 fields, expected 2"),
      ("at_s,usd_per_hour\n0,1\n\"1,2\n", "line 3: found an unterminated quote, expected a closing quote"),
      ("at_s,usd_per_hour\n\"1\"2,2\n", "line 2: found '2' after a closing quote, expected a separator"),
    ])
  func faults(text: String, message: String) { #expect(read(text) == message) }

  @Test("Ten digits are a date and hour if valid as one, else Unix time, and never a mix of both")
  func compactTimes() {
    func times(_ dates: String..., isUTC: Bool = true) -> String {
      read("timestamp,usd_per_hour\n" + dates.map { "\($0),1" }.joined(separator: "\n"), isUTC: isUTC)
    }
    #expect(times("2024020100", "2024020101") == "2  1706745600 1; 3  1706749200 1")
    #expect(times("202402010001", "20240201000102") == "2  1706745660 1; 3  1706745662 1")
    #expect(times("1706745600", "1706745601") == "2  1706745600 1; 3  1706745601 1")
    #expect(times("2024020100", isUTC: false).contains("expected a time zone after the time"))
    #expect(times("2024020123", "2024020124").contains("expected either YYYYMMDDHH or seconds since 1970"))
  }

  @Test("Spaces separate columns, and R's row numbers are skipped")
  func spaces() {
    #expect(read("  at_s   usd_per_hour\n  0      1.5 \n") == "2  0 1.5")
    #expect(read("\"at_s\" \"usd_per_hour\"\n\"1\" 0 1.5\n") == "2  0 1.5")
    #expect(read("\"at_s\"\t\"usd_per_hour\"\n\"1\"\t0\t1.5\n") == "2  0 1.5")
    // An empty field would shift the others.
    #expect(read("at_s usd_per_hour note\n0   7\n") == "line 2: found 2 fields, expected 3")
  }

  @Test("Places become site names")
  func siteNames() {
    let names = ["us-east-1.a", "US East (N. Virginia)", "São Paulo", "東京", "()"].map(SiteName.normalized)
    #expect(names == ["us-east-1.a", "US-East-N-Virginia", "Sao-Paulo", nil, nil])
  }

  @Test("Lines are bounded, also within quotes")
  func lengths() {
    let long = String(repeating: "x", count: TableRecords.longest + 1)
    #expect(
      read("at_s,usd_per_hour,note\n0,1,\(long)")
        == "line 2: found a line of more than 65536 bytes, expected at most 65536")
    #expect(read("at_s,usd_per_hour,note\n0,1,\"\(long)").hasPrefix("line 2: found an unterminated quote"))
  }

  @Test("Unused columns are reported")
  func ignored() throws {
    let table = try UserTable(UserText("note,at_s,,usd_per_hour,Remarks\n".utf8), needs: [[Column.seconds], [.price]])
    #expect(table.ignored == ["note", "Remarks"])
  }
}
