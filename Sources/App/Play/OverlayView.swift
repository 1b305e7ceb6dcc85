import Views
import Engine
import Sessions
import TUI

extension Play {
  /// Draws what lies over the run.
  func draw(
    _ overlay: Overlay, on canvas: inout Canvas, in screen: Rect, status: Rect, theme: Theme
  ) {
    // The footer says the keys of what lies over the run; all else stands back.
    let above = Rect(x: screen.x, y: screen.y, width: screen.width, height: status.maxY)
    if case .prompt = overlay {} else { canvas.dim(in: above.split(bottom: 1).0, theme.palette.behind) }
    switch overlay {
    case .prompt(let prompt):
      // The prompt takes the place of the status line; its list grows upwards.
      let pane = pane(of: prompt, theme)
      let height = min(pane.height(width: screen.width), status.maxY)
      let rect = Rect(x: 0, y: status.maxY - height, width: screen.width, height: height)
      pane.draw(on: &canvas, in: rect)
    case .choice(let choice):
      choicePane(choice, theme).draw(on: &canvas, in: screen)
    case .work(let work):
      let (title, share, detail) = work.account(of: session)
      LongTaskPane(title, share: share, detail: detail, theme: theme).draw(on: &canvas, in: screen)
    case .help(let help):
      HelpPane(
        paneRows(of: help), filter: help.filter, selected: help.selected, page: help.page, theme: theme
      ).draw(on: &canvas, in: above)
    }
  }

  /// What the status line says: while something lies over the run, what that is about.
  var shownStatus: StatusLine {
    switch overlay {
    case .choice(let choice):
      StatusLine(text: choice.selectedRow?.about?.capitalisedFirst ?? choice.hint)
    case .help, .work: StatusLine(text: "")
    case .prompt, nil:
      // Beside a run to watch, the lesson says already why it has paused.
      !workspace.isZoomed && lesson?.stage == .open && lesson?.runEnd != nil
        && lesson?.pause(in: session) == status
        ? StatusLine(text: "Paused. Press Space to continue.") : statusLine
    }
  }

  func choicePane(_ choice: Choice, _ theme: Theme) -> ChoicePane {
    let rows = choice.rows.map { ChoicePane.Row($0.title, $0.detail) }
    return ChoicePane(choice.title, rows, selected: choice.selected, theme: theme)
  }

  private func pane(of prompt: Prompt, _ theme: Theme) -> PromptPane {
    let all = isFoggy(prompt) ? [] : prompt.completions(in: self)
    let completions = all.prefix(6).map { name in
      PromptPane.Completion(name, prompt.text.contains(" ") ? "" : Self.meaning(of: name))
    }
    let problem = prompt.problem.map { PromptPane.Problem(at: $0.column - 1, $0.message) }
    var pane = PromptPane(
      prompt.text, cursor: prompt.cursor, completions: Array(completions), problem: problem, theme: theme)
    if prompt.pasted == prompt.text { (pane.completions, pane.keys) = pastedRows }
    if pane.completions.isEmpty, let dial = dial(in: prompt) {
      pane.completions = [PromptPane.Completion(dial.range, dial.sentence)]
      pane.keys = ["Type a value", "Esc closes"]
    }
    return pane
  }

  /// The parameter whose value is being typed.
  private func dial(in prompt: Prompt) -> ParameterSchema? {
    dials.first { prompt.text.hasPrefix("set \($0.name) ") }
  }

  /// What a command does, by the row of the table that gives it.
  private static func meaning(of name: String) -> String {
    let row = CommandTable.rows.first { $0.command.split(separator: " ").first.map(String.init) == name }
    return row.map { "\($0.title): \($0.command)" } ?? ""
  }
}
