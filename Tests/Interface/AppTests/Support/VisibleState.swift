import Engine
import Figures
import TUI

@testable import App
@testable import Panels
@testable import Stage

/// Which parts of a system's state a screen shows, in whatever wording and wherever they are.
struct VisibleState {
  /// How many times each thing is shown, such as the same vote on two acceptors.
  private var counts: [String: Int] = [:]

  init(of play: PlayScreen) {
    let (screen, map) = play.renderWithStageMap()
    for panel in [.diagram] + play.context.lessonPanels where play.layout[panel] != nil {
      counts["the \(panel.rawValue) panel"] = 1
    }
    guard let map, let diagram = play.world.declaredDiagram(topics: play.context.topics) else { return }
    for node in map.places.keys { counts["the node \(play.roster.name(node))"] = 1 }
    let text = screen.rows.joined().lowercased()
    for headline in diagram.headlines where text.contains(headline.label.lowercased()) {
      counts["the headline \(headline.label)"] = 1
    }
    // Only a whole label counts, so a message that mentions a value can't stand in for its node.
    let labels = map.texts.map { Self.words(in: $0.text) }
    let captions = Dictionary(grouping: Self.captions(in: diagram.figures, at: ""), by: \.caption.text)
    for (text, copies) in captions {
      let wordings = copies.flatMap(\.caption.wordings).map(Self.words).filter { !$0.isEmpty }
      let count = labels.count { label in wordings.contains { label == $0 || label.contains(": \($0)") } }
      counts["\(copies[0].path) \"\(text)\""] = min(count, copies.count)
    }
  }

  /// Returns what this screen shows and another one doesn't.
  func missing(from other: VisibleState) -> [String] {
    counts.filter { $0.value > other.counts[$0.key, default: 0] }.keys.sorted()
  }

  private static func words(in text: String) -> String {
    text.split { "◄ ".contains($0) }.joined(separator: " ")
  }

  /// Finds every caption that isn't just background. Reflection keeps a new figure from being overlooked.
  private static func captions(in value: Any, at path: String) -> [(caption: Caption, path: String)] {
    if let caption = value as? Caption { return caption.state == .muted ? [] : [(caption, path)] }
    return Mirror(reflecting: value).children.flatMap { child in
      captions(in: child.value, at: path + (child.label.map { ".\($0)" } ?? ""))
    }
  }
}
