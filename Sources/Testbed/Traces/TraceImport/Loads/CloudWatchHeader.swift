import Raft
import RaftBase
import RaftWorkload

/// The rows above the values in a CSV file from the CloudWatch console:
///
/// ```
/// Id,m1
/// StatusCode,Complete
/// Messages,
/// Full label,us-east-1:AWS/Lambda FunctionName:api Invocations Sum 60
/// Label,Invocations
/// ```
struct CloudWatchHeader {
  /// The first field of the last header row, which heads the time column.
  static let timeColumn = "Label"

  /// By column.
  let fullLabels: [String]
  let statuses: [String]

  /// Nil for any other file.
  init?(_ text: UserText) {
    func row(_ name: String) -> [String]? {
      try? UserTable(text, needs: [[RateTrace.Column.time]], choice: ColumnChoice(time: name)).names
    }
    guard let labels = row("Full label"), let statuses = row("StatusCode") else { return nil }
    (fullLabels, self.statuses) = (labels, statuses)
  }

  /// An empty series with what the header says about a column. Expressions state neither a statistic nor a period.
  func series(at place: Int, noting: (TableNote) -> Void) -> LoadSeries? {
    guard place < min(fullLabels.count, statuses.count) else { return nil }
    if statuses[place].lowercased() != "complete" { noting(.incomplete(statuses[place])) }
    var series = LoadSeries(identity: .init(name: fullLabels[place]))
    let words = Array(fullLabels[place].lowercased().split(separator: " ").suffix(2))
    if words.count == 2, ["sum", "samplecount", "average", "minimum", "maximum"].contains(words[0]),
      let seconds = Int32(words[1]), seconds > 0
    {
      series.period = .seconds(Int64(seconds))
      if words[0] == "sum" { series.meaning = .count }
    }
    return series
  }
}
