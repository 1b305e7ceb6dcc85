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

  /// The same for captions, including those that a roomier layout has wrapped or added to.
  private var looseCounts: [String: Int] = [:]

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
    let captions = Dictionary(grouping: Self.captions(in: diagram.figures, at: ""), by: \.caption.text)
    let allLabels = map.texts.map { Self.words(in: $0.text) }
    let arrowLabels = zip(map.texts, allLabels).filter { $0.0.owner == nil }.map(\.1)
    for (text, copies) in captions {
      // The copies of a message can share an arrow.
      let isMessage = copies[0].path.contains(".messages")
      let labels = isMessage ? arrowLabels : allLabels
      let wordings = copies.flatMap(\.caption.wordings).uniqued().map(Self.words).filter { !$0.isEmpty }
      let name = "\(copies[0].path) \"\(text)\""
      let count = labels.count { label in wordings.contains { label == $0 || label.hasSuffix(": \($0)") } }
      counts[name] = min(count, isMessage ? 1 : copies.count)
      looseCounts[name] = labels.indices.count { index in
        wordings.contains { Self.says($0, labels[index...]) }
      }
    }
  }

  /// Returns whether the first label has a wording, which may be wrapped, named, or followed by a note. A
  /// mention in the middle doesn't count, so a message with a value can't stand in for the node that has it.
  private static func says(_ wording: String, _ labels: ArraySlice<String>) -> Bool {
    guard let label = labels.first, !label.isEmpty else { return false }
    if wording.hasPrefix(label) { return labels.prefix(6).joined(separator: " ").hasPrefix(wording) }
    return label.hasPrefix("\(wording) ") || label.contains(": \(wording)")
  }

  /// Returns what this screen shows and another one doesn't.
  func missing(from other: VisibleState) -> [String] {
    counts.filter { $0.value > other.looseCounts[$0.key] ?? other.counts[$0.key] ?? 0 }.keys.sorted()
  }

  private static func words(in text: String) -> String {
    text.split { "◄ ".contains($0) }.joined(separator: " ")
  }

  /// Finds every caption that isn't just background. Reflection keeps a new figure from being overlooked.
  private static func captions(in value: Any, at path: String) -> [(caption: Caption, path: String)] {
    if let caption = value as? Caption { return caption.state == .muted ? [] : [(caption, path)] }
    // Only a node's view draws its own ruler.
    return Mirror(reflecting: value).children.filter { $0.label != "ownRulers" }.flatMap { child in
      captions(in: child.value, at: path + (child.label.map { ".\($0)" } ?? ""))
    }
  }
}
