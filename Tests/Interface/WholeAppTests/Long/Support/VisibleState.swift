import Engine
import Figures
import TUI

@testable import App
@testable import Panels
@testable import Stage

/// Which parts of a system's state a screen shows, in whatever wording and wherever they are.
struct VisibleState {
  /// One of the diagram's captions.
  private struct Statement {
    let wordings: [String]
    let isMessage: Bool
  }

  /// A piece of text on the stage. A message with a value can't stand in for the node that has it.
  private struct Label: Hashable {
    let text: String
    let isMessage: Bool
  }

  /// What a bigger window says instead, in a caption that isn't one of the statements.
  private static let paraphrases = ["idle": "client idle", "job done": "the job is finished"]

  /// The panels, nodes and headlines.
  private var parts: Set<String> = []
  private var statements: [Statement] = []
  private var labels: [Label] = []

  init(of play: PlayScreen) {
    let (screen, map) = play.renderWithStageMap()
    for panel in [.diagram] + play.context.lessonPanels where play.layout[panel] != nil {
      parts.insert("the \(panel.rawValue) panel")
    }
    guard let map, let diagram = play.world.declaredDiagram(picture: play.context.picture) else { return }
    for node in map.places.keys { parts.insert("the node \(play.roster.name(node))") }
    let text = screen.rows.joined().lowercased()
    for headline in diagram.headlines where text.contains(headline.label.lowercased()) {
      parts.insert("the headline \(headline.label)")
    }
    statements = Self.statements(in: diagram.figures, at: "")
    let messages = Set(statements.filter(\.isMessage).flatMap(\.wordings))
    labels = map.texts.map { placed in
      let text = Self.words(in: placed.text)
      return Label(text: text, isMessage: placed.owner == nil && messages.contains(text))
    }
    .filter { !$0.text.isEmpty }
    // Large digits are made of blocks, so their value isn't among the texts.
    for headline in diagram.headlines {
      let isInRow = text.contains("\(headline.valueText) \(headline.label)".lowercased())
      guard !isInRow, map.texts.contains(where: { $0.text == headline.label.capitalizedFirst }) else {
        continue
      }
      labels.append(Label(text: Self.words(in: headline.valueText), isMessage: false))
    }
  }

  /// Returns what this screen shows and another one doesn't, or shows on fewer nodes.
  func missing(from other: VisibleState) -> [String] {
    let lost = labels.uniqued().filter { label in
      let meanings = statements.filter { statement in
        statement.isMessage == label.isMessage
          && statement.wordings.contains { label.text == $0 || label.text.hasSuffix(": \($0)") }
      }
      // The copies of a message can share an arrow.
      let copies = label.isMessage ? 1 : labels.count { $0 == label }
      let wordings = meanings.flatMap(\.wordings).uniqued()
      let shown = other.labels.indices.count { index in
        (label.isMessage || !other.labels[index].isMessage) && wordings.contains { other.says($0, at: index) }
      }
      return shown < min(copies, meanings.count)
    }
    return parts.subtracting(other.parts).sorted() + lost.map { "the label \"\($0.text)\"" }
  }

  /// Returns whether a label has a wording, which may be wrapped, named, or followed by a note.
  private func says(_ wording: String, at index: Int) -> Bool {
    let text = labels[index].text
    if text == Self.paraphrases[wording] || log(titledAt: index).hasPrefix("\(wording) ") { return true }
    if wording.hasPrefix(text) {
      return labels[index...].prefix(6).map(\.text).joined(separator: " ").hasPrefix(wording)
    }
    return text.hasPrefix("\(wording) ") || text.hasPrefix("\(wording):") || text.contains(": \(wording)")
  }

  /// Returns a column titled "a-d log" as one line: "a-d: ana=20 ana=90 ", and whatever follows.
  /// It's empty for any other label.
  private func log(titledAt index: Int) -> String {
    let title = labels[index].text.split(separator: " ")
    guard title.count > 1, title[1] == "log" else { return "" }
    return "\(title[0]): " + labels[(index + 1)...].prefix(6).map { "\($0.text) " }.joined()
  }

  private static func words(in text: String) -> String {
    text.split { "◄(), ".contains($0) }.joined(separator: " ")
  }

  /// Finds every caption that isn't just background. Reflection keeps a new figure from being overlooked.
  private static func statements(in value: Any, at path: String) -> [Statement] {
    // Only a node's view draws its own ruler, and a table's title isn't state.
    if path == ".ownRulers" || path == ".tables.title" { return [] }
    if let caption = value as? Caption {
      let wordings = caption.wordings.map(words).filter { !$0.isEmpty }
      return caption.state == .muted
        ? [] : [Statement(wordings: wordings, isMessage: path.contains(".messages"))]
    }
    return Mirror(reflecting: value).children.flatMap { child in
      statements(in: child.value, at: path + (child.label.map { ".\($0)" } ?? ""))
    }
  }
}
