import ArgumentParser

/// How the analysis draws a command's figures.
struct FigureOptions: ParsableArguments {
  enum Style: String, CaseIterable, ExpressibleByArgument { case acm, ieee, slides }

  @Option(help: "Draw the figures with the fonts and the full width of a paper, also as PDF, or of a slide.")
  var style: Style?

  /// The same options for the analysis.
  var arguments: [String] { style.map { ["--style=\($0.rawValue)"] } ?? [] }
}
