import Platform
import App
import ArgumentParser
import Console

/// `netsplit review`, which asks the spaced-repetition questions that are due, or the final review.
struct ReviewCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "review", abstract: "Answer the review questions that are due.",
    discussion:
      "Questions you were sure of but got wrong come first. Each returns after 2, 6 and 15 lessons, or 1, 5 "
      + "and 21 days, with different names and shuffled options. Press a number and then Enter to answer; "
      + "the left and right arrows set an optional confidence. With --plain, or without a capable "
      + "terminal, questions are asked line by line.")

  @Flag(help: "Use plain text, line by line.") var plain = false
  @Flag(name: .customLong("final"), help: "Take the twelve-question final review.") var isFinal = false
  @OptionGroup var screen: ScreenOptions

  func validate() throws {
    if plain { try reject(["--theme": screen.theme != nil], with: "--plain") }
  }

  func run() throws {
    if plain {
      let environment = ProcessInfo.processInfo.environment
      try runInPlainMode(screen.makeApp(UserFiles(environment: environment), environment))
      return
    }
    try screen.run { app in
      guard let nothingDueMessage = app.openReview(isFinal: isFinal) else { return }
      printLine(nothingDueMessage)
      throw ExitCode.success
    } orElse: { app, _ in
      try runInPlainMode(app)
    }
  }

  private func runInPlainMode(_ app: App) throws {
    var app = app
    if isFinal { _ = app.openReview(isFinal: true) }
    try PlainModeLoop(reviewOf: app).run()
  }
}
