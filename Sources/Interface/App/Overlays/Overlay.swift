import Engine
import Panels
import Stage
import TUI

/// Something that takes over the keyboard until it's closed.
///
/// An overlay can read the run, but mutates only itself. It requests any other change by returning
/// `OverlayIntent` values.
indirect enum Overlay: Sendable {
  case prompt(Prompt)
  case note(NoteEditor)
  case picker(Picker)
  case notices(NoticeDialog)
  case openingCard(OpeningCard)
  case hunt(HuntDialog)
  case sweep(SweepDialog)
  case moveMenu(MoveMenu)
  case ownValue(OwnValueDialog)
  case partitionEditor(PartitionEditor)
  /// A long task, with the wall-clock time spent on it so far.
  case task(any LongTask, elapsed: Duration = .zero)

  /// Whether the overlay is drawn on top of the panels. The others use the action bar.
  var isDialog: Bool { if case .moveMenu = self { false } else { partitionEditor == nil } }

  var prompt: Prompt? { if case .prompt(let prompt) = self { prompt } else { nil } }

  /// What has been typed, or nil if the overlay takes no text.
  var typedText: String? {
    switch self {
    case .ownValue(let dialog): dialog.field.text
    case .sweep(let dialog): dialog.typedText
    case .note(let editor): editor.field.text
    default: prompt?.text
    }
  }

  var noteEditor: NoteEditor? { if case .note(let editor) = self { editor } else { nil } }

  var partitionEditor: PartitionEditor? {
    get { if case .partitionEditor(let editor) = self { editor } else { nil } }
    set { if let newValue { self = .partitionEditor(newValue) } }
  }

  /// The text that replaces the status line, if any.
  var statusText: StatusText? {
    switch self {
    case .picker(let picker): picker.statusText
    case .notices, .openingCard, .hunt, .sweep, .ownValue, .task: ""
    case .prompt, .note, .moveMenu, .partitionEditor: nil
    }
  }

  func footer(in play: PlayScreen) -> [KeyHint] {
    switch self {
    case .prompt(let prompt): prompt.footer
    case .note: NoteEditor.footer
    case .picker: Picker.footer
    case .notices: NoticeDialog.footer
    case .openingCard(let card): card.footer(in: play)
    case .hunt(let dialog): play.huntSearch.map(dialog.footer) ?? []
    case .sweep(let dialog): play.sweepSearch.map(dialog.footer) ?? []
    case .moveMenu(let menu): menu.footer(in: play)
    case .ownValue: OwnValueDialog.footer
    case .partitionEditor: PartitionEditor.footer
    case .task: [("esc", "stop")]
    }
  }

  mutating func handle(_ key: Key, in play: PlayScreen) -> [OverlayIntent] {
    switch self {
    case .prompt(var prompt):
      defer { self = .prompt(prompt) }
      return prompt.handle(key, in: play)
    case .note(var editor):
      defer { self = .note(editor) }
      return editor.handle(key)
    case .ownValue(var dialog) where key != .f(1):
      defer { self = .ownValue(dialog) }
      return dialog.handle(key, in: play)
    case _ where key.opensPalette && !play.hasLongTask && (!play.isEditingText || key == .f(1)):
      var underneath = play
      underneath.closeOverlay()
      var prompt = Prompt(openedBy: key, in: underneath)
      prompt.covered = self
      self = .prompt(prompt)
      return []
    case .ownValue: return []
    case .picker(var picker):
      defer { self = .picker(picker) }
      return picker.handle(key)
    case .notices(var dialog):
      defer { self = .notices(dialog) }
      return dialog.handle(key, in: Rect(Size(play.size.width, play.layout.barsBottom ?? 0)))
    case .openingCard(var card):
      defer { self = .openingCard(card) }
      return card.handle(key, in: play)
    case .hunt(var dialog):
      defer { self = .hunt(dialog) }
      return play.huntSearch.map { dialog.handle(key, for: $0, on: play.size) } ?? [.close]
    case .sweep(var dialog):
      defer { self = .sweep(dialog) }
      return play.sweepSearch.map { dialog.handle(key, for: $0, on: play.size) } ?? [.close]
    case .moveMenu(var menu):
      defer { self = .moveMenu(menu) }
      return menu.handle(key, in: play)
    case .partitionEditor(var editor):
      defer { self = .partitionEditor(editor) }
      return editor.handle(key, in: play)
    case .task(let task, _):
      guard key == .escape || key == .character("q") else { return [] }
      return [.close, .show(task.outcomeIfStopped(in: play))]
    }
  }

  mutating func handle(_ mouse: Mouse, in play: PlayScreen) -> [OverlayIntent] {
    switch (mouse.action, self) {
    case (_, .prompt), (.press, .sweep): return handle(.mouse(mouse), in: play)
    case (.wheelUp, .picker), (.wheelUp, .notices), (.wheelUp, .openingCard), (.wheelUp, .hunt),
      (.wheelUp, .sweep):
      return handle(.up, in: play)
    case (.wheelDown, .picker), (.wheelDown, .notices), (.wheelDown, .openingCard), (.wheelDown, .hunt),
      (.wheelDown, .sweep):
      return handle(.down, in: play)
    case (.press, .picker(let picker)):
      guard let index = picker.pane(theme: Theme()).row(at: mouse.point, in: Rect(play.size)) else {
        return []
      }
      return picker.chooseRow(at: index)
    default: return []
    }
  }

  /// Draws a dialog over the panels.
  ///
  /// - Parameter statusBottom: The first row below the status line.
  func draw(on canvas: inout Canvas, above statusBottom: Int, in play: PlayScreen, theme: Theme) {
    let screen = Rect(canvas.size)
    let aboveTimeline = Rect(x: 0, y: 0, width: screen.width, height: statusBottom)
    let timeline = Rect(x: 0, y: statusBottom, width: screen.width, height: screen.height - 1 - statusBottom)
    func dimBackground() {
      for area in [aboveTimeline.split(bottom: 1).0, timeline] { canvas.dim(in: area, theme.palette.dimmed) }
    }
    switch self {
    case .prompt(let prompt):
      prompt.palette.draw(on: &canvas, in: Prompt.area(in: canvas.size), theme: theme)
    case .note(let editor): editor.draw(on: &canvas, in: screen.inset(bottom: 1), theme: theme)
    case .picker(let picker):
      dimBackground()
      picker.pane(theme: theme).draw(on: &canvas, in: screen)
    case .notices(let dialog):
      dimBackground()
      dialog.pane(theme: theme).draw(on: &canvas, in: aboveTimeline)
    case .openingCard(let card):
      card.draw(on: &canvas, in: play.workspace.layout(for: canvas.size, in: play.context), theme: theme)
    case .hunt(let dialog):
      if let search = play.huntSearch { dialog.draw(search, on: &canvas, theme: theme) }
    case .sweep(let dialog):
      if let search = play.sweepSearch { dialog.draw(search, status: play.status, on: &canvas, theme: theme) }
    case .task(let task, let elapsed):
      let progress = task.progress(in: play)
      ProgressNotice(
        progress.title, fraction: progress.fraction, details: progress.details(after: elapsed), theme: theme
      )
      .draw(on: &canvas, in: screen)
    case .ownValue(let dialog): dialog.draw(on: &canvas, in: Prompt.area(in: canvas.size), theme: theme)
    case .moveMenu, .partitionEditor: break
    }
  }
}

/// A change that an overlay asks its owner to make.
enum OverlayIntent {
  case close
  case show(CommandOutcome?)
  case run(any UserCommand)
  /// Does what one of the screen's keys does.
  case press(KeyBinding<Void>)
  case addToHistory(String)
  case discardPastedLines
}
