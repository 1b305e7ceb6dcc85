import Engine
import Lessons
import Panels
import Stage
import TUI

/// Shows a passage in its recap or its manual, over whatever the learner was doing.
struct PassageReader {
  private var card: OpenCard
  private let label: String
  /// What Enter does, if the passage's lesson can be opened from here.
  private let tryOut: Request?
  private var advice: String?

  init(_ passage: Passage, in list: PassageList, opensLesson: Bool, on size: Size, theme: Theme) {
    let (text, line) = list.card(around: passage)
    label = passage.kind
    tryOut = opensLesson ? passage.lesson.map { .jump(lesson: $0, step: "1") } : nil
    card = OpenCard(text, of: passage.title)
    card.resize(to: size, theme: theme)
    card.scroll(toLine: line, on: size, theme: theme)
  }

  private var footer: [KeyHint] {
    var keys: [KeyHint] = [("up down", "scroll"), ("q", "back")]
    if tryOut != nil { keys.insert(("enter", "try it in the lesson"), at: 1) }
    return keys
  }

  /// Handles a key. Returns what to do after closing, or nil if the reader stays open.
  mutating func handle(_ key: Key, on size: Size) -> [Request]? {
    if [.escape, .backspace, .character("q")].contains(key) { return [] }
    if key == .enter, let tryOut { return [tryOut] }
    if key.isMouseRelease { return nil }
    card.resize(to: size, theme: Theme())
    let hints = footer
    advice = card.scroll(with: key, offering: hints)
    return nil
  }

  func draw(on canvas: inout Canvas, theme: Theme) {
    let screen = Rect(canvas.size)
    var pane = CardPane(card.card, offset: card.offset, status: StatusText(advice ?? ""), theme: theme)
    pane.label = label
    canvas.removeButtons(in: screen)
    pane.draw(on: &canvas, in: screen)
    FooterBar(items: footer, theme: theme).draw(on: &canvas, in: screen.split(bottom: 1).1)
  }
}

/// Goes to a passage that the palette has found.
struct OpenPassageCommand: UserCommand {
  let passage: Passage

  func run(in play: inout PlayScreen) -> CommandOutcome? { .request(.openPassage(passage)) }
}
