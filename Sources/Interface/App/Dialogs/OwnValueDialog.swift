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
struct OwnValueDialog: Dialog {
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

  private static let instruction: String = "Type a value."

  private var field: TextField = TextField()
  private let form: Form
  private let title: String

  /// Why the last key did nothing, if it didn't.
  private var advice: String = instruction

  init(_ form: Form, under menuTitle: String) {
    self.form = form
    var words = form.words.map(\.text)
    words[form.valueIndex] = "…"
    title = "\(menuTitle): \(words.joined(separator: " "))"
  }

  var style: DialogStyle { .floating }
  var typedText: String? { field.text }

  func footer(in context: some DialogContext) -> [KeyHint] { [("enter", "send"), ("esc", "back")] }

  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    if key == .escape { return [.close] }
    if key == .enter, let play = context.shownRun { return send(in: play) }
    let before = field
    field.handle(key)
    advice = field == before ? KeyAdvice.text(for: key, offering: footer(in: context)) : ""
    return []
  }

  private mutating func send(in play: PlayScreen) -> [DialogIntent] {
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
      return [.closeAll, .run(SubmitCommand(command, startsClock: true))]
    } catch {
      advice = error.message.capitalizedFirst
      return []
    }
  }

  /// Draws the field over the action bar.
  func draw(on canvas: inout Canvas, in area: Rect, _ context: some DialogContext, theme: Theme) {
    let (_, rect) = Prompt.area(in: canvas.size).split(bottom: 4)
    canvas.fill(rect)
    canvas.removeButtons(in: rect)
    let inside = Frame(kind: .rounded, style: theme.style(.focusedFrame))
      .draw(on: &canvas, in: rect, glyphs: theme.glyphs).inset(left: 1, right: 1)
    guard inside.height == 2, inside.width > 1 else { return }
    canvas.write([Span(" \(title) ", theme.style(.accent))], at: Point(inside.x, rect.y), width: inside.width)
    let cursor: Point = field.draw(on: &canvas, in: inside)
    canvas.dim(in: Rect(cell: cursor), Style(attributes: .reverse))
    canvas.write([Span(advice, theme.style(.muted))], at: Point(inside.x, inside.y + 1), width: inside.width)
    theme.applyASCIIFallback(&canvas, in: rect)
  }
}
