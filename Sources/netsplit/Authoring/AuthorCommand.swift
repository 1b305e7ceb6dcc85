import Engine
import App
import ArgumentParser
import Console
import Documents
import Lessons
import Sessions
import TUI

/// `netsplit author`, which previews a document and reloads it whenever its file changes.
struct AuthorCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "author", abstract: "Preview a lesson or another document as you write it.",
    discussion:
      "Shows it as a learner sees it, with a lesson's conditions alongside, and reloads it whenever you "
      + "save. Errors appear with their location while the last good version stays on screen. Your "
      + "progress isn't affected. To start a lesson, run `netsplit new lesson ID`.")

  @Argument(help: "A lesson, challenge, incident, alert or brief (ID.KIND.md).", completion: .lessonFile)
  var file: String
  @Option(
    name: .customLong("print"),
    help: ArgumentHelp(
      "Print a lesson's screens instead, and what's missing from them. Repeat it for more sizes.",
      valueName: "80x24"))
  var printedSizes: [String] = []
  @OptionGroup var screen: ScreenOptions

  func run() throws {
    let draft = try Draft(
      at: file, among: [file], library: LessonLibrary(in: .current(folder: screen.lessons)))
    guard printedSizes.isEmpty else { return try printScreens(of: draft) }
    try screen.run { app in
      switch draft {
      case .lesson, .incidents, .brief: try app.preview(file)
      case .lab:
        throw ExitStatus.usage.error(
          "a lab runs in the shell; to read it as a learner would, run: netsplit lab \(shellQuoted(file))")
      case .scenario:
        throw ExitStatus.usage.error("to try a scenario, open it: netsplit play \(shellQuoted(file))")
      case .test:
        throw ExitStatus.usage.error("to try a test, take it: netsplit review --track NAME --lessons FOLDER")
      }
    }
  }

  private func printScreens(of draft: Draft) throws {
    guard case .lesson(let lesson) = draft else {
      throw ExitStatus.usage.error("--print takes a lesson or a challenge")
    }
    guard lesson.design == nil else {
      throw ExitStatus.usage.error("a design challenge has only one screen; leave out --print to see it")
    }
    let sizes = try printedSizes.map { text in
      guard let size = PageProof.sizes.first(where: { $0.text == text }) else {
        let choices = alternatives(PageProof.sizes.map(\.text))
        throw ExitStatus.usage.error("--print \(quotedForMessage(text)): expected \(choices)")
      }
      return size
    }
    let proof = PageProof(lesson)
    for row in sizes.flatMap(proof.screens) { printLine(row) }
    for finding in proof.findings() where !finding.holds {
      printError(locatedMessage(file, Diagnostic(line: finding.line, column: 1, finding.text)))
    }
  }
}
