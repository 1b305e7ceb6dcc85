import Platform
import App
import Console
import Views

/// Runs a lesson or a review in plain mode, line by line on standard input and output.
struct Conversation {
  private var lesson: any PlainDialogue
  /// Whether the input comes from a terminal, which echoes each line for us.
  private let isTyped = FileDescriptor.standardInput.isTerminal
  /// Why we fell back to plain mode, if that's worth telling the user.
  private let reason: String?

  init(_ app: App, reason: String? = nil) {
    lesson = PlainLesson(app, width: Self.width)
    self.reason = reason
  }

  init(reviewOf app: App) {
    lesson = PlainReview(app, width: Self.width)
    reason = nil
  }

  /// Responds to input until the learner quits, the input ends, or a signal arrives. Progress is saved in
  /// all three cases.
  ///
  /// - Throws: An exit code if something couldn't be saved.
  func run() throws {
    var dialogue = self.lesson
    let stopSignal = StopSignal()
    var input = InputLines()
    tell(dialogue.start(notice: reason.map { "(No screen: \($0).)" }))
    var isAtPrompt = true
    while !dialogue.isOver, stopSignal.received == nil {
      say("\n> ", ending: "")
      guard let line = input.next() else { break }
      if !isTyped { say(dialogue.echo(line)) }
      tell(dialogue.respond(to: line))
      isAtPrompt = !dialogue.isOver
    }
    // Discard any unread pasted text, or the shell would run it.
    if isTyped { FileDescriptor.standardInput.discardPendingInput() }
    if isAtPrompt { say() }
    let saveProblem = dialogue.close()
    tell(dialogue.farewell)
    let saveError = saveProblem.map { ExitStatus.cannotOpen.error($0) }
    // At a terminal, Ctrl-C is a normal way to quit, as it is in full-screen mode.
    if let signal = stopSignal.received, !(isTyped && signal == .interrupt) { stopSignal.passOn() }
    if let saveError { throw saveError }
  }

  private func tell(_ lines: [String]) {
    if !lines.isEmpty { say(printable(lines.joined(separator: "\n"))) }
  }

  /// The terminal's width, capped at a comfortable line length.
  private static var width: Int {
    min(PlainText.comfortableWidth, FileDescriptor.standardOutput.terminalWidth ?? .max)
  }
}
