import App
import Engine
import Interviews
import Lessons
import Stage
import TUI

/// The moves that the candidate can make now, and their keys.
struct InterviewMoves {
  enum Action {
    case move(Interview.Move)
    case closeReasons, undo, clearFocus
    /// Opens the design as a run with no failures but the candidate's own.
    case tryOut
    /// Opens the last test at the failure with this index, or else at its start.
    case watch(Int)
  }

  typealias Offer = KeyBinding<Action>

  let interview: Interview
  let focus: InterviewScreen.Focus

  /// The selected part of the design, or nil in any other stage.
  var choice: DesignChoice? {
    interview.stage == .design ? interview.round.choices[ifPresent: focus.selection] : nil
  }

  var all: [Offer] {
    let proceed = offer("enter", "continue", .next)
    let tryOut = Offer("t", "Try it out", .tryOut, command: "try")
    let revise = offer("r", "Revise", .revise)
    switch interview.stage {
    case .requirements where interview.hasQuestionsLeft:
      let warning = "You can't come back to ask more questions."
      return [offer("n", "Start estimating", .next, warning: warning)]
    case .estimate where interview.openEstimate != nil:
      let skip = offer("s", "Skip this estimate", .estimate(nil), warning: "You can't come back to it.")
      return focus.typed.isEmpty ? [skip] : []
    case .design: return changes + [tryOut, moveOn, offer("enter", "test", .test)]
    case .test where interview.hasPassedRound:
      return [watch, tryOut, revise, offer("enter", "move on", .next, warning: moveOn.warning)]
    case .test: return [watch, tryOut, revise, moveOn, offer("enter", "revise", .revise)]
    case .followUps where interview.openFollowUp != nil && focus.showsReasons:
      return [Offer("enter", "continue", .closeReasons)]
    case .followUps where interview.openFollowUp != nil:
      return [offer("n", "Skip the rest", .next, warning: "You can't come back to them.")]
    case .requirements, .estimate, .curveball, .followUps: return [proceed]
    case .verdict: return [tryOut]
    }
  }

  /// Returns the move to the selected part's next or previous option, if it has one.
  func step(by distance: Int) -> Interview.Move? {
    guard let choice else { return nil }
    var design = interview.design
    design.step(choice, by: distance)
    return design == interview.design ? nil : .set(choice: choice.id, option: design[choice])
  }

  private func offer(_ key: String, _ label: String, _ move: Interview.Move, warning: String? = nil) -> Offer
  {
    Offer(key, label, .move(move), command: move.line, warning: warning)
  }

  /// The keys that pick a question to ask, or an answer to a follow-up.
  var answers: [Offer] {
    if interview.stage == .followUps, !focus.showsReasons, let followUp = interview.openFollowUp {
      return Offer.answers(count: followUp.options.count, selected: focus.answer) { .move(.answer($0)) }
    }
    guard interview.stage == .requirements, interview.hasQuestionsLeft else { return [] }
    let questions = interview.brief.questions
    return Offer.answers(count: questions.count, selected: focus.selection, verb: "ask") {
      .move(.ask(questions[$0].id))
    }
  }

  private var watch: Offer {
    let index = focus.answer ?? 0
    return interview.timedFailures.isEmpty
      ? Offer("w", "Watch the test", .watch(0), command: "watch")
      : Offer("w", "Watch failure \(index + 1)", .watch(index), command: "watch \(index + 1)")
  }

  private var moveOn: Offer {
    let state = interview.hasPassedRound ? "You've passed this round" : "You haven't passed this round"
    return offer("n", "Move on", .next, warning: "\(state), and you can't come back to it.")
  }

  /// An amount goes up or down a step, and anything else goes straight to another option.
  private var changes: [Offer] {
    guard let choice else { return [] }
    guard choice.options.contains(where: { $0.first?.isNumber == true }) else {
      var letters = Mnemonics(excluding: "nt")
      return choice.options.compactMap { option in
        let key = letters.take(for: option)
        guard option != interview.design[choice] else { return nil }
        let label = ["on", "off"].contains(option) ? "Turn \(option)" : option.capitalizedFirst
        return offer(key, label, .set(choice: choice.id, option: option))
      }
    }
    return [("i", "Increase", 1), ("d", "Decrease", -1)].compactMap { key, verb, distance in
      guard let move = step(by: distance), case .set(_, let option) = move else { return nil }
      let isSwitch = [option, interview.design[choice]].contains { $0.first?.isNumber == false }
      return offer(key, "\(isSwitch ? "Set" : verb) to \(option)", move)
    }
  }
}
