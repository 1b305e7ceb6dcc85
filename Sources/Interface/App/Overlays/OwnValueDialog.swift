import Engine
import Lessons
import Panels
import Stage
import TUI

/// Asks for a value to write, in place of those that a request's menu suggests.
/// ```
/// ╭─ west: write cart … ─────────╮
/// │ teapot                       │
/// ╰──────────────────────────────╯
/// ```
struct OwnValueDialog: Sendable {
  /// A request with a gap for its value.
  struct Form: Sendable {
    let sender: NodeID
    let words: [Word]
    let valueIndex: Int

    /// Returns nil unless this is free play, and the move is one of a preset's that takes any value.
    init?(like move: Move, in play: PlayScreen) {
      guard play.isFreePlay, play.hasScreen, case .call(let sender, let words) = move.command,
        let index = play.world.playground.requests.first(where: { $0.key == move.key })?.ownValueIndex,
        words.indices.contains(index)
      else { return nil }
      self.sender = sender
      self.words = words
      valueIndex = index
    }
  }

  static let footer: [KeyHint] = [("enter", "send"), ("esc", "back")]
  private static let instruction: String = "Type a value."

  var field: TextField = TextField()
  private let form: Form
  private let title: String

  /// The menu that it was opened from, which comes back if it's canceled.
  private let menu: MoveMenu

  /// Why the last key did nothing, if it didn't.
  private var advice: String = instruction

  init(_ form: Form, from menu: MoveMenu) {
    self.form = form
    self.menu = menu
    var words = form.words.map(\.text)
    words[form.valueIndex] = "…"
    title = "\(menu.title): \(words.joined(separator: " "))"
  }

  mutating func handle(_ key: Key, in play: PlayScreen) -> [OverlayIntent] {
    if key == .escape { return [.show(.present(.moveMenu(menu)))] }
    if key == .enter { return send(in: play) }
    let before = field
    field.handle(key)
    advice = field == before ? KeyAdvice.text(for: key, offering: Self.footer) : ""
    return []
  }

  private mutating func send(in play: PlayScreen) -> [OverlayIntent] {
    let value = field.text.split(separator: " ").joined(separator: " ")
    guard !value.isEmpty else {
      advice = "Type a value first."
      return []
    }
    var words = form.words
    words[form.valueIndex] = Word(
      value, quoted: !value.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) })
    do {
      // Reading it back holds it to the same rules as a typed command, so that a recording can store it.
      let command = try play.commandText.parse(
        play.commandText.print(Command.call(form.sender, words).quotedForTyping))
      return [.close, .run(SubmitCommand(command, startsClock: true))]
    } catch {
      advice = error.message.capitalizedFirst
      return []
    }
  }

  /// Draws the field over the action bar, at the bottom of `area`.
  func draw(on canvas: inout Canvas, in area: Rect, theme: Theme) {
    let (_, rect) = area.split(bottom: 4)
    canvas.fill(rect)
    canvas.removeButtons(in: rect)
    let inside = Frame(kind: .rounded, style: theme.style(.focusedFrame))
      .draw(on: &canvas, in: rect, glyphs: theme.glyphs).inset(left: 1, right: 1)
    guard inside.height == 2, inside.width > 1 else { return }
    canvas.write([Span(" \(title) ", theme.style(.accent))], at: Point(inside.x, rect.y), width: inside.width)
    // A long value scrolls, to keep the cursor in view.
    var before = field.text.prefix(field.cursor)
    while String(before).columns >= inside.width { before = before.dropFirst() }
    let after = field.text.dropFirst(field.cursor)
    let spans = [
      Span(String(before)), Span(String(after.first ?? " "), Style(attributes: .reverse)),
      Span(String(after.dropFirst())),
    ]
    canvas.write(spans, at: inside.origin, width: inside.width)
    canvas.cursor = Point(inside.x + String(before).columns, inside.y)
    canvas.write([Span(advice, theme.style(.muted))], at: Point(inside.x, inside.y + 1), width: inside.width)
    theme.applyASCIIFallback(&canvas, in: rect)
  }
}
