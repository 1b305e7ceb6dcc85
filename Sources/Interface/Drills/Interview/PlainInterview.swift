import App
import Documents
import Engine
import Interviews
import Lessons

/// An interview as a dialogue, one line at a time.
struct PlainInterview {
  enum Intent {
    case move(Interview.Move)
    case say([ProseLine])
    case undo
    case open(InterviewMoves.Action)
  }

  let interview: Interview

  private var notes: InterviewNotes { InterviewNotes(interview: interview) }
  private var isDesigning: Bool { interview.stage == .design || interview.stage == .test }

  func interpret(_ line: String, keymap: Keymap<InterviewMoves.Action>) -> Intent {
    let words = line.split(whereSeparator: \.isWhitespace).map(String.init)
    let command = words.joined(separator: " ")
    switch command {
    case "": return .say([prompt])
    case "help", "?":
      let rest = "`notes` reviews what you know, `look` repeats this stage, and `moves` lists these:"
      return .say(InterviewNotes.rules.map(\.line) + [prompt, .text(rest)] + keymap.lines)
    case "look": return .say(stage(withNotebook: false))
    case "notes": return .say(notes.notebook.map(\.line))
    case "design" where ![.requirements, .estimate].contains(interview.stage):
      return .say(notes.whiteboard.map(\.line))
    case "choices" where isDesigning: return .say(choices)
    case "try" where keymap.listed.contains { $0.command == command }: return .open(.tryOut)
    case _ where words[0] == "watch":
      guard interview.report != nil else { return .say([.text("There's no test to watch yet."), prompt]) }
      let numbers = 1...max(1, interview.timedFailures.count)
      guard let number = words.count == 1 ? 1 : Int(words[1]), numbers.contains(number) else {
        return .say([.text("Type `watch`, with the number of a failure in the report if there is one.")])
      }
      return .open(.watch(number - 1))
    case "undo": return .undo
    case "skip": return .move(interview.openEstimate == nil ? .next : .estimate(nil))
    default: break
    }
    let number = Int(words.count == 2 && words[0] == "ask" ? words[1] : command).map { max(0, $0) }
    if interview.stage == .requirements, let number {
      let questions = interview.brief.questions
      return .move(.ask(questions.indices.contains(number - 1) ? questions[number - 1].id : ""))
    }
    if interview.stage == .followUps, let number { return .move(.answer(number - 1)) }
    if let move = Interview.Move(line: command) { return .move(move) }
    guard let estimate = interview.openEstimate else {
      return .say([.text("I didn't understand \(quotedForMessage(command))."), prompt])
    }
    let guess = estimate.guess(from: String(command.trimmingPrefix("estimate ")))
    return guess.map { .move(.estimate($0)) } ?? .say([.text(estimate.advice)])
  }

  /// Describes the current stage.
  func stage(withNotebook: Bool) -> [ProseLine] {
    var content = withNotebook && interview.stage == .estimate ? notes.notebook : []
    if interview.stage == .requirements { content = notes.answers }
    content += notes.conversation
    if interview.stage == .design { content += notes.whiteboard }
    if interview.stage == .verdict { content += notes.modelDesigns }
    return content.map(\.line) + [prompt]
  }

  /// Says what came of a move that was just made.
  func response(to move: Interview.Move) -> [ProseLine] {
    switch move {
    case .ask: return (notes.exchanges.last ?? []).map(\.line) + (interview.hasQuestionsLeft ? [] : [prompt])
    case .estimate: return ((notes.workings.last ?? []) + notes.estimatePrompt).map(\.line) + [prompt]
    case .set(let id, let option):
      let blueprint = interview.blueprint
      let cost = "\(dollarText(blueprint.totalCost)) of \(dollarText(blueprint.round.budget))"
      return [.text("`\(id)` is now \(option), and the design costs \(cost).")]
        + blueprint.warnings.map { .text($0) }
        + blueprint.demands.filter { $0.load > 1 }.map { .item("Overloaded: \($0.name), \($0.text)") }
    case .answer: return (notes.reasons.last ?? []).map(\.line) + stage(withNotebook: false)
    case .test, .revise, .next: return stage(withNotebook: false)
    }
  }

  private var choices: [ProseLine] {
    interview.round.choices.map { choice in
      let price = choice.price.isEmpty ? "" : " Price: \(choice.price)."
      return .item(
        "`\(choice.id)` is \(interview.design[choice]), and can be \(alternatives(choice.options)). "
          + choice.meaning + price)
    }
  }

  /// What the candidate can type now.
  private var prompt: ProseLine {
    switch interview.stage {
    case .requirements where interview.hasQuestionsLeft:
      .text("Type a question's number, or `next` to move on. Whatever you don't ask about still applies.")
    case .estimate where interview.openEstimate != nil:
      .text("Type a number, such as 1.2M or 15k * 100, or `skip`.")
    case .followUps where interview.openFollowUp != nil:
      .text("Type an answer's number, or `next` to skip the rest.")
    case .test where interview.hasPassedRound:
      .text("Type `next` to continue, `watch` the test, `try` the design out, or `set` something.")
    case .design, .test:
      .text(
        "`choices` lists what you can change, as in `set shards 2`. `design` describes the result, `test` "
          + "tests it, `try` runs it for you to break, and `next` moves on for good."
          + (interview.timedFailures.isEmpty ? "" : " `watch 1` goes to the moment of the first failure."))
    case .verdict: .text("The interview is over. Type `export` to save a report, or `quit` to leave.")
    default: .text("Type `next` to continue.")
    }
  }
}
