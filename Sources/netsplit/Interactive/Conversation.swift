import Platform
import App
import Console
import Views

/// Runs a lesson or a review on standard input and output, line by line.
struct Conversation {
  private var lesson: any PlainDialogue
  /// Whether a user types the lines. The terminal then shows them already.
  private let isTyped = FileDescriptor.standardInput.isTerminal
  /// Why there is no screen, if the user should be told.
  private let reason: String?

  init(_ app: App, reason: String? = nil) {
    lesson = PlainLesson(app, width: Self.width)
    self.reason = reason
  }
  init(reviewOf app: App) {
    lesson = PlainReview(app, width: Self.width)
    reason = nil
  }

  /// Reads and answers lines until the learner leaves, the input ends, or a signal arrives. The progress is
  /// kept in all three cases.
  ///
  /// - Throws: An exit code if something can't be written.
  func run() throws {
    var lesson = self.lesson
    let stop = StopSignal()
    var input = InputLines()
    tell(lesson.begin(reason.map { "(No screen: \($0).)" }))
    var ending = "\n"
    while !lesson.isOver, stop.received == nil {
      say("\n> ", ending: "")
      guard let line = input.next() else { break }
      if !isTyped { say(lesson.echo(line)) }
      tell(lesson.take(line))
      if lesson.isOver { ending = "" }
    }
    // The rest of a pasted text must not become a command of the shell.
    if isTyped { FileDescriptor.standardInput.discardPendingInput() }
    say(ending, ending: "")
    let loss = lesson.close()
    tell(lesson.farewell)
    let failure = loss.map { ExitStatus.cannotOpen.error($0) }
    // Ctrl-C at the keyboard only leaves the lesson, as it does on the screen.
    if let signal = stop.received, !(isTyped && signal == .interrupt) { stop.passOn() }
    if let failure { throw failure }
  }

  private func tell(_ lines: [String]) {
    if !lines.isEmpty { say(printable(lines.joined(separator: "\n"))) }
  }

  /// The width of the terminal, but never more than is comfortable to read.
  private static var width: Int {
    min(PlainText.comfortableWidth, FileDescriptor.standardOutput.terminalWidth ?? .max)
  }
}
