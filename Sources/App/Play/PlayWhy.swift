import Engine
import Lessons
import Sessions
import Views
import Wording

/// The state of a chain of "why?" questions.
struct Inquiry: Sendable {
  /// The cause in the last answer, which Enter jumps to.
  var origin: Explanation.Origin?
  /// The trace index that Enter last jumped to, which the next question is about.
  var event: Int?
}

extension Play {
  /// Explains the last cause, the focused panel's cursor, or the selection, whichever there is first.
  mutating func askWhy() {
    isPlaying = false
    if let index = inquiry.event {
      apply(.explain(Explainer(context).explain(world.traceEvent(index))))
    } else if send(.why, to: workspace.focus) == nil {
      apply(.explain(Explainer(context).explainSelection()))
    }
  }

  /// Ends the inquiry, unless the action is Enter or another "why?".
  mutating func forgetWhy(for action: Action?) {
    switch action {
    case .why, .confirm, .panelKey(_, .enter): break
    default: inquiry = Inquiry()
    }
  }

  /// Jumps to the cause in the last answer. Returns false if there is none.
  mutating func goToWhy() -> Bool {
    guard let origin = inquiry.origin else { return false }
    inquiry.origin = nil
    jump(to: origin)
    guard case .event(let index) = origin, index < world.traceCount else {
      say(playhead.lastEvent, hint: StatusHint.goesBack)
      return true
    }
    inquiry.event = index
    let line = world.traceLine(index)
    say("\(clock(context.localTime(line.time))) s, \(line.sentence)", hint: StatusHint.asksOn)
    return true
  }

  mutating func jump(to origin: Explanation.Origin) {
    isPlaying = false
    switch origin {
    case .event(let index): session.seek(toRecord: index)
    case .instant(let instant): session.seek(to: instant)
    }
    refreshPanels()
  }

  /// Explains one part of a goal, counting from 1, or lists all of them.
  mutating func askWhy(goal id: String, part: Int?) {
    isPlaying = false
    guard let lesson else {
      status = "Only lessons have goals. Use why on its own to explain the selection."
      return
    }
    guard let parts = lesson.changes(ofGoal: id, in: session) else {
      let known = lesson.goalIDs
      let near = didYouMean(id, among: known)
      let list = known.isEmpty ? "This lesson has none" : "Goals: \(known.joined(separator: ", "))"
      status = "No goal \(quotedForMessage(id))\(near.isEmpty ? "." : near) \(list)."
      return
    }
    if let part = part ?? (parts.count == 1 ? 1 : nil) {
      guard parts.indices.contains(part - 1) else {
        status = "The goal \(id) has \(parts.count) parts."
        return
      }
      return apply(.explain(GoalExplainer(context).explain(parts[part - 1])))
    }
    let rows = parts.enumerated().map { index, part in
      Choice.Row(
        title: "\(part.holds ? "■" : "□") \(part.label)", detail: GoalExplainer(context).summary(of: part),
        line: "why \(id) \(index + 1)")
    }
    let latest = parts.indices.max { a, b in
      (parts[a].last?.record ?? -1, parts[a].last?.instant ?? .zero)
        < (parts[b].last?.record ?? -1, parts[b].last?.instant ?? .zero)
    }
    let count = parts.count { $0.holds }
    overlay = .choice(
      Choice(
        title: "why \(id): \(count) of \(parts.count) hold now", rows: rows, selected: latest ?? 0,
        hint: "Press Enter to jump to the event that made this part true or false."))
    status = "Press Enter to jump to the event that last changed it."
  }

  /// Closes the list of a goal's parts and returns it as text, for plain mode.
  mutating func takeGoalReasons() -> [String] {
    guard case .choice(let choice) = overlay, choice.rows.first?.line.hasPrefix("why ") == true else {
      return []
    }
    overlay = nil
    status = ""
    return ["\(choice.title):"]
      + choice.rows.map { row in
        let mark = row.title.prefix(1)
        let label = row.title.dropFirst(2)
        return "- \(mark == "■" ? "holds" : "does not hold"): \(label); \(row.detail) (\(row.line))"
      }
  }
}
