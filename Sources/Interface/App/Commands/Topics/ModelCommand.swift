import Engine
import Figures
import Lessons
import Panels

/// Says how the model differs from the real system, what it's based on, and where its code is.
/// `CommandTopic.views` lists it.
struct ModelCommand: SimpleCommand {
  static let name = "model"
  static let bindings = [
    RunBinding(ViewTabs.modelKey, "see what the model leaves out", ModelCommand()).refused { refusal(in: $0) }
  ]
  var traits: CommandTraits { [.onlyLooks, .worksWhileComparing] }

  /// What a model lacks is often the very weakness that a question or a goal is about.
  static func refusal(in play: PlayScreen) -> Refusal? {
    if play.course.glossary.isWithheld { return .explained("A test has no notes on the model.") }
    guard let lesson = play.lesson, !lesson.isFinished, play.abilities.takesLesson,
      lesson.isQuestionOpen || lesson.goal != nil && lesson.taskState == .open
    else { return nil }
    return .explained("What the model leaves out could give away the answer, so finish this page first.")
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if let refusal = Self.refusal(in: play) { return .refused(refusal, command: Self.name) }
    let model = play.world.schema.description
    let offset = play.world.setup.maxClockOffset
    let clocks = offset > .zero ? " Clocks start up to \(abbreviated(offset)) off." : ""
    let sections = [
      ("What this model leaves out", "\(model.omissions.capitalizedFirst).\(clocks)"),
      ("What it's based on", model.sources.map { "- \($0)" }.joined(separator: "\n")),
      ("Where to read its code", model.algorithmFile.map { "Sources/Models/\($0)" } ?? ""),
    ]
    let notices = sections.filter { !$1.isEmpty }.map { Notice($0, at: .zero, text: $1, isUrgent: false) }
    return .present(NoticeDialog(notices, showsTimes: false))
  }
}
