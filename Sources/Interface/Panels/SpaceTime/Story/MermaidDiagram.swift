import Engine
import Figures
import Stories
import TextLayout

/// A story and the messages behind it as a Mermaid sequence diagram, which GitHub renders in a code block.
///
/// It has the same rows as Space-time. Mermaid has no time axis, so each message appears where it ended, and
/// each line of the story is a note that starts with its time.
///
/// Source: https://mermaid.js.org/syntax/sequenceDiagram.html
package struct MermaidDiagram: Sendable {
  /// A taller diagram is hard to read. These also keep it under Mermaid's limit of 50,000 characters.
  private static let maxArrows = 80
  private static let maxLines = 50
  /// Mermaid doesn't wrap labels, so a single long one would push all of the lifelines apart.
  private static let labelWidth = 44
  private static let maxLabelWidth = 300

  /// Whether it shows any messages. Without them, it only repeats the story.
  package private(set) var hasArrows = false
  private let title: String
  /// Everyone who could take part, in the order of their identifiers.
  private var names: [String] = []
  private var participants: [String] = []
  private var rows: [String] = []

  package init(title: String) { self.title = title.truncated(to: Self.maxLabelWidth).escapedForMermaid }

  /// Creates a diagram of what someone did to a system, and what came of it.
  package init(title: String, actor: String, steps: [(time: Instant, text: String, isMove: Bool)]) {
    self.init(title: title)
    participants = ["actor p1 as \(actor.escapedForMermaid)", "participant p2 as System"]
    hasArrows = steps.contains(where: \.isMove)
    rows = steps.suffix(Self.maxArrows).map {
      "\($0.isMove ? "p1->>p2" : "Note over p1,p2"): " + Self.label("\(storyTimeText($0.time)): \($0.text)")
    }
    guard steps.count > rows.count else { return }
    rows.insert("Note over p1,p2: The story has \(counted(steps.count - rows.count, "earlier line")).", at: 0)
  }

  package var text: String {
    "sequenceDiagram\n" + (["title \(title)"] + participants.uniqued() + rows).map { "  \($0)\n" }.joined()
  }

  /// Adds a run's story below whatever is there. Nodes with the same name share a lifeline.
  ///
  /// - Parameters:
  ///   - world: A moment of the run that comes after all of the lines.
  ///   - notes: What people have written on the run, in order.
  package mutating func append(
    _ story: [Story.Line], heading: String?, in world: any World, picture: PictureChoice?,
    notes: [(time: Instant, text: String)] = []
  ) {
    let lines: [Story.Line] = Self.shortened(story)
    let (diagram, isComplete) = Self.diagram(of: lines, in: world, picture: picture)
    let roster = world.roster
    let ownNames = (0..<roster.count).map { roster.name(NodeID($0)) }
    names = (names + ownNames).uniqued()
    // A node's own name won't do, because it could be a keyword, such as `loop`, or contain an arrow's `-x`.
    let identifiers = ownNames.map { "p\((names.firstIndex(of: $0) ?? 0) + 1)" }
    // Mermaid attaches every note to a participant, so we need one even if nothing happened.
    let lanes = diagram.lanes.isEmpty ? [NodeID(0)] : diagram.lanes
    func note(_ text: String, over nodes: [NodeID] = []) -> String {
      let span = nodes.isEmpty ? lanes : lanes.filter(nodes.contains)
      let ends = [span[0], span[span.count - 1]].uniqued().map { identifiers[$0.index] }
      return "Note over \(ends.joined(separator: ",")): \(Self.label(text))"
    }
    participants += lanes.map {
      "\(roster.isClient($0) ? "actor" : "participant") \(identifiers[$0.index]) as "
        + roster.name($0).escapedForMermaid
    }
    let remarks = [
      heading,
      story.count > lines.count
        ? "The story has \(counted(story.count - lines.count, "earlier line"))." : nil,
      isComplete ? nil : "To keep this short, some lines are shown without their messages.",
      diagram.conclusion?.text,
      diagram.rows.isEmpty ? "Nothing happened in this part of the run." : nil,
    ]
    rows += remarks.compactMap(\.self).map { note($0) }
    var written = notes.map { ($0.time, note("\(storyTimeText($0.time)): Note: \($0.text)")) }[...]
    defer { rows += written.map(\.1) }
    for row in diagram.rows {
      while let (time, _) = written.first, time < row.time { rows.append(written.removeFirst().1) }
      switch row.content {
      case .line(let line):
        rows.append(note("\(storyTimeText(row.time)): \(line.text)", over: line.markedNodes))
      case .arrow(let arrow): rows += Self.rows(of: arrow, between: identifiers)
      case .timeout(let client): rows.append(note("\(storyTimeText(row.time)): gave up", over: [client]))
      }
    }
    hasArrows = hasArrows || diagram.rows.contains { $0.arrow != nil }
  }

  /// Returns the last lines of a story, along with the moves that led to them.
  private static func shortened(_ story: [Story.Line]) -> [Story.Line] {
    let moves: [Int] = story.indices.filter { story[$0].entry.command != nil }.suffix(maxLines / 2)
    let rest: [Int] = story.indices.filter { !moves.contains($0) }.suffix(maxLines - moves.count)
    return (moves + rest).sorted().map { story[$0] }
  }

  /// Explains as many lines as fit, starting with the problems and whatever came just before them.
  private static func diagram(of lines: [Story.Line], in world: any World, picture: PictureChoice?)
    -> (diagram: StoryDiagram, isComplete: Bool)
  {
    let captions = world.declaredDiagram(picture: picture)?.messages ?? MessageCaptions()
    let isUnderLoad = (world as? any MessageSource)?.isUnderLoad == true
    let climax = lines.firstIndex { if case .problem = $0.kind { true } else { false } } ?? lines.count - 1
    var explained =
      Array(lines.indices.filter { $0 <= climax }.reversed()) + lines.indices.filter { $0 > climax }
    while true {
      let framing = StoryFraming(lines, explaining: explained.sorted())
      let diagram = StoryDiagram(
        framing, request: isUnderLoad ? SampleAnchor(framing, in: world).path(in: world) : nil, in: world,
        captions: captions, stamps: nil)
      if diagram.rows.compactMap(\.arrow).flatMap(\.links).count <= maxArrows || explained.isEmpty
        || isUnderLoad
      {
        return (diagram, explained.count == lines.count)
      }
      explained.removeLast((explained.count + 3) / 4)
    }
  }

  private static func rows(of arrow: StoryDiagram.Arrow, between identifiers: [String]) -> [String] {
    let style =
      switch arrow.outcome {
      case .received: "->>"
      case .lost: "-x"
      case .inFlight: "--)"
      }
    let text = label(arrow.caption.text + (arrow.note.map { " (\($0.text))" } ?? ""))
    return arrow.links.map { "\(identifiers[$0.from.index])\(style)\(identifiers[$0.to.index]): \(text)" }
  }

  private static func label(_ text: String) -> String {
    wrapped(text.replacing("`", with: "").truncated(to: maxLabelWidth), width: labelWidth, splitsWords: true)
      .map(\.escapedForMermaid).joined(separator: "<br/>")
  }
}

extension String {
  /// The text with an entity code, such as `#59;`, for everything that Mermaid might interpret.
  ///
  /// That includes statement separators, comments, directives, HTML, math and the word `end`.
  fileprivate var escapedForMermaid: String {
    let scalars = Array(unicodeScalars)
    var result = ""
    for (index, scalar) in scalars.enumerated() {
      let isSafe =
        switch scalar {
        case "e", "E": !scalars.hasWordEnd(at: index)
        case "a"..."z", "A"..."Z", "0"..."9": true
        // Mermaid mistakes `style a:#59;` for CSS, and drops the semicolon.
        case ":": scalars.dropFirst(index + 1).first == " "
        default: " .,=()[]/|_+-?!'@\"".unicodeScalars.contains(scalar)
        }
      result += isSafe ? String(scalar) : "#\(scalar.value);"
    }
    return result
  }
}

extension [Unicode.Scalar] {
  /// Returns whether the word `end`, in any case, starts at `index`.
  fileprivate func hasWordEnd(at index: Int) -> Bool {
    if index > 0, self[index - 1].properties.isAlphabetic { return false }
    let word = self[index...].prefix(4).prefix { $0.properties.isAlphabetic }
    return String(String.UnicodeScalarView(word)).lowercased() == "end"
  }
}
