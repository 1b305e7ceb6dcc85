import Engine
import Lessons
import Panels
import Stage
import TUI

/// Shows a passage in its recap or its manual, over whatever the learner was doing.
struct PassageReader: Dialog {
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

  var style: DialogStyle { .page }

  func footer(in context: some DialogContext) -> [KeyHint] {
    var keys: [KeyHint] = [("up down", "scroll"), ("q", "back")]
    if tryOut != nil { keys.insert(("enter", "try it in the lesson"), at: 1) }
    return keys
  }

  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    if [.escape, .backspace, .character("q")].contains(key) { return [.close] }
    if key == .enter, let tryOut { return [.close, .request(tryOut)] }
    card.resize(to: context.size, theme: Theme())
    let hints: [KeyHint] = footer(in: context)
    advice = card.scroll(with: key, offering: hints)
    return []
  }

  func draw(on canvas: inout Canvas, in area: Rect, _ context: some DialogContext, theme: Theme) {
    var pane = CardPane(card.card, offset: card.offset, status: StatusText(advice ?? ""), theme: theme)
    pane.label = label
    pane.draw(on: &canvas, in: Rect(canvas.size))
  }
}

/// Goes to a passage that the palette has found.
struct OpenPassageCommand: UserCommand {
  let passage: Passage

  func run(in play: inout PlayScreen) -> CommandOutcome? { .request(.openPassage(passage)) }
}
