import Engine
import Lessons

/// Lists a lesson's steps or, given a number, jumps to that one.
struct ContentsCommand: NamedCommand {
  static let name = "contents"
  static let key = "J"
  static let bindings = [
    RunBinding(key, "jump to any step of this lesson", ContentsCommand(number: nil)).refused(refusal)
  ]
  static let closedNotice: StatusText = "That step comes after a goal that this assignment requires."

  /// The step's number, counting from 1.
  let number: Int?
  var arguments: String { number.map { "\($0)" } ?? "" }

  static func offer(ofMissedStep index: Int) -> StatusText {
    "You jumped over step \(index + 1). \(press: .contents) to go back to it."
  }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    Self(number: reader.isAtEnd ? nil : try reader.integer("the number of a step", in: 1...999))
  }

  @Sendable static func refusal(in play: PlayScreen) -> Refusal? {
    guard let lesson = play.lesson else { return .needsLesson }
    if lesson.challenge != nil { return .explained("A challenge has no steps.") }
    return play.authoring == nil ? nil : .explained("A preview has no table of contents.")
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if let refusal = Self.refusal(in: play) { return .refused(refusal, command: Self.name) }
    guard let run = play.lesson else { return nil }
    guard let number else { return .present(Self.picker(for: run)) }
    guard let step = run.lesson.steps[ifPresent: number - 1] else {
      return .invalid("This lesson has \(counted(run.lesson.steps.count, "step")).")
    }
    guard number - 1 != run.stepIndex else { return .message("You're already at that step.") }
    guard number - 1 <= run.lastOpenStep else { return .invalid(Self.closedNotice) }
    return .request(.jump(lesson: run.lesson.header.id, step: step.id))
  }

  private static func picker(for run: LessonRun) -> Picker {
    let lastOpenStep = run.lastOpenStep
    let rows = run.lesson.steps.enumerated().map { index, step in
      var row = Picker.Row(title: step.title, detail: "", command: Self(number: index + 1))
      if index == run.stepIndex {
        row.detail = "you're here"
      } else if index > lastOpenStep {
        row.detail = "locked"
        row.summary = closedNotice.onScreen
      } else if Page.pages(of: step).contains(where: { $0.goal != nil }) {
        row.detail = "goal"
      }
      return row
    }
    return Picker(title: "Contents", rows: rows, selectedIndex: run.stepIndex)
  }
}
