import Documents
import Engine
import Stage
import TUI

/// Something that fills the terminal: the menu, a run, a review, an incident or an interview.
///
/// A screen lists its keys, and gets the rest from the shell: the action bar, the footer, the palette,
/// and a question before anything irreversible. A click on any key that it draws arrives as that key.
package protocol Screen: StatusShowing, Sendable {
  /// What its keys can do.
  associatedtype Action: Sendable
  typealias Binding = KeyBinding<Action>
  /// What plain mode prints in response to a line, and what the app should then do.
  typealias Reply = (lines: [ProseLine], requests: [Request])

  /// What's open over it. The screen only stores them, and may present one.
  var dialogs: DialogStack { get set }
  /// What can be done now.
  var keymap: Keymap<Action> { get }
  /// The part of the keymap that the bars show, which can be quicker to work out.
  var shownKeys: Keymap<Void> { get }
  /// Whether the bars and the palette are part of the screen's own layout.
  var drawsOwnKeys: Bool { get }
  /// Identifies a page or a question that a doubled key press mustn't skip.
  var pageID: AnyHashable? { get }
  /// Whether time is running, so that the screen needs `tick`.
  var isAnimating: Bool { get }
  /// Whether time keeps running behind a dialog.
  var isLive: Bool { get }
  var hasPendingWork: Bool { get }
  /// Whether typed letters are entered as text instead of acting as shortcuts.
  var isEditingText: Bool { get }
  /// Whether the field that's being edited has text in it, and so keeps the keys that could have other uses.
  var hasTypedText: Bool { get }
  /// The row to select on returning to the menu.
  var menuItem: Menu.Item? { get }

  /// Handles a key, a paste or a mouse event, and returns whatever the screen can't do itself. The default
  /// looks it up in the keymap.
  mutating func update(_ key: Key, on size: Size) -> [Request]
  mutating func perform(_ action: Action, on size: Size) -> [Request]
  /// Handles typing, scrolling and the mouse. Returns nil if the input has no use here.
  mutating func handle(_ input: Key, on size: Size) -> [Request]?
  /// Notes what the last frame's picture has at a point, just before a mouse event there.
  mutating func locate(_ point: Point, in picture: DiagramCache)
  /// Notes that the next key comes too late to go with the last one.
  mutating func endKeySequence()
  /// Notes how long it's been since the last key.
  mutating func record(idleTime: Duration)
  /// Notes how much wall-clock time the last calls to `doPendingWork()` took.
  mutating func record(workTime: Duration)
  /// Notes how long it took to play and draw the last frame.
  mutating func record(_ timing: FrameTiming)
  /// Advances by some wall-clock time.
  mutating func tick(_ elapsed: Duration)
  /// Does one short slice of anything slow, such as a replay.
  mutating func doPendingWork()
  mutating func resize(to size: Size, theme: Theme)
  /// Fills the canvas, which can have any size, except for the rows that the keys take at the bottom.
  func draw(on canvas: inout Canvas, theme: Theme, cache: DiagramCache)
  /// Draws the screen and some keys, with only the characters that the theme allows.
  func draw(with keys: Keymap<Void>, on canvas: inout Canvas, theme: Theme, cache: DiagramCache)

  /// In plain mode, describes where the learner is and what they can type. It finishes any pending work.
  mutating func introduce() -> [ProseLine]
  /// In plain mode, handles a line of input. It finishes any pending work.
  mutating func respond(to line: String) -> Reply
}

extension Screen {
  package var shownKeys: Keymap<Void> { keys }
  package var drawsOwnKeys: Bool { false }
  package var pageID: AnyHashable? { nil }
  package var isAnimating: Bool { false }
  package var isLive: Bool { false }
  package var hasPendingWork: Bool { false }
  package var isEditingText: Bool { false }
  package var hasTypedText: Bool { isEditingText }
  package var menuItem: Menu.Item? { nil }

  /// The keymap without its actions, for code that works with any screen.
  package var keys: Keymap<Void> { keymap.map { _ in } }

  package mutating func update(_ key: Key, on size: Size) -> [Request] { lookUp(key, on: size) }

  /// Does what the keymap says for a key.
  mutating func lookUp(_ pressed: Key, on size: Size) -> [Request] {
    let keymap = keymap
    let key = isEditingText || keymap[pressed] != nil ? pressed : pressed.resolvingVimKeys
    let binding = keymap[key]
    if let refusal = binding?.refusal {
      statusText = refusal.message(for: key.description)
      return []
    }
    switch binding?.effect {
    case .action(let action): return perform(action, on: size)
    case .request(let request): return [request]
    case .input, nil:
      let requests = handle(binding?.key ?? key, on: size)
      if requests == nil, !key.isMouse {
        let isAtEdge = binding != nil && (key == .up || key == .down)
        statusText =
          isAtEdge ? StatusText(KeyAdvice.atEdge) : Refusal.message(forUnbound: pressed, in: keymap)
      }
      return requests ?? []
    }
  }

  /// Does what the palette's entry with this label does, if that's still on offer.
  mutating func choose(_ label: String, on size: Size) -> [Request] {
    keymap.keylessBindings.first { $0.label == label }?.action.map { perform($0, on: size) } ?? []
  }

  package mutating func handle(_ input: Key, on size: Size) -> [Request]? { nil }
  package mutating func locate(_ point: Point, in picture: DiagramCache) {}
  package mutating func endKeySequence() {}
  package mutating func record(idleTime: Duration) {}
  package mutating func record(workTime: Duration) {}
  package mutating func record(_ timing: FrameTiming) {}
  package mutating func tick(_ elapsed: Duration) {}
  package mutating func doPendingWork() {}
  package mutating func resize(to size: Size, theme: Theme) {}
  package mutating func introduce() -> [ProseLine] { [.text(status)] }
  package mutating func respond(to line: String) -> Reply { (introduce(), []) }

  package func draw(with keys: Keymap<Void>, on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    draw(on: &canvas, theme: theme, cache: cache)
    keys.draw(on: &canvas, theme: theme)
    theme.applyASCIIFallback(&canvas, in: Rect(canvas.size))
  }

  /// Draws the screen and its current keys.
  package func drawWithKeys(on canvas: inout Canvas, theme: Theme) {
    draw(with: shownKeys, on: &canvas, theme: theme, cache: DiagramCache())
  }
}

extension Key {
  package var isMouse: Bool { if case .mouse = self { true } else { false } }
}

/// Something that has a status line.
package protocol StatusShowing {
  var statusText: StatusText { get set }
}

extension StatusShowing {
  /// The status line as it's drawn. Setting this gives it a message that advises no keys.
  package var status: String {
    get { statusText.onScreen }
    set { statusText = StatusText(newValue) }
  }
}
