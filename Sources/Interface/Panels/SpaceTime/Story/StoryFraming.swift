import Engine
import Stories

/// The part of a story that a diagram shows.
struct StoryFraming: Equatable, Sendable {
  /// From the widest view to the closest.
  enum Zoom: Int, Sendable {
    /// Every line, and no messages.
    case story
    /// A move and the lines up to the next one, with the messages behind them.
    case move
    /// One line and the messages behind it, between its neighbors.
    case line
    /// The same, with every other message that its nodes exchanged in the meantime.
    case detail
  }

  /// The most lines to show on each side of the focus.
  private static let reach = 30
  /// The most lines to find messages for, besides the move.
  private static let maxExplained = 8
  /// The most repeats to find messages for, when their line is shown by itself.
  private static let maxRepeats = 3

  let zoom: Zoom
  let lines: [Story.Line]

  /// The selected line or else the latest, as an index into `lines`. It's nil if there are none.
  let focus: Int?
  let isSelected: Bool

  /// The indices of the lines whose messages are shown.
  let explained: [Int]

  /// The record of the last move at or before the focus.
  let moveRecord: Int?

  /// Says what's framed, such as `since the last move`.
  let title: String

  /// If set, the messages shown are the last ones before this record, instead of those behind the lines.
  private(set) var liveEnd: Int?

  /// If set, its messages are shown instead of those behind the lines.
  private(set) var evidence: TestEvidence?

  /// Whether it's about a request, as opposed to a part of the story that a request may illustrate.
  private(set) var isOneRequest = false

  /// - Parameters:
  ///   - selected: An index into `story`.
  ///   - zoom: The learner's choice, or nil for the one that suits the selection.
  init(_ story: [Story.Line], selected: Int?, zoom: Zoom?) {
    let zoom = zoom ?? (selected == nil ? .move : .line)
    self.zoom = zoom
    isSelected = selected != nil
    guard let focus = selected ?? story.indices.last else {
      lines = []
      self.focus = nil
      explained = []
      moveRecord = nil
      title = "the latest messages"
      return
    }
    let nearby = (focus - Self.reach..<focus + Self.reach + 1).clamped(to: story.indices)
    let move = (nearby.lowerBound...focus).last { story[$0].entry.command != nil }
    let range =
      switch zoom {
      case .story: nearby
      case .move: Self.chapter(of: story, startedBy: move, around: focus, within: nearby)
      case .line, .detail: (focus - 1..<focus + 2).clamped(to: story.indices)
      }
    let candidates: [Int] =
      switch zoom {
      case .story: []
      case .move: Array(range)
      case .line, .detail: [focus]
      }
    let nearest = candidates.sorted { abs($0 - focus) < abs($1 - focus) }.prefix(Self.maxExplained)
    lines = Array(story[range])
    self.focus = focus - range.lowerBound
    explained = candidates.filter { nearest.contains($0) || $0 == move }.map { $0 - range.lowerBound }
    moveRecord = move.map { story[$0].entry.record }
    let isLatest = range.upperBound == story.count
    title =
      switch zoom {
      case .line, .detail: "line \(focus + 1) of \(story.count) in the story"
      case .move where isLatest && move != nil: "since the last move"
      case _ where range == story.indices: "the story so far"
      default: "lines \(range.lowerBound + 1) to \(range.upperBound) of \(story.count)"
      }
  }

  /// Frames all of some lines, with the messages behind the ones at these indices.
  init(_ lines: [Story.Line], explaining explained: [Int]) {
    zoom = .move
    self.lines = lines
    self.explained = explained
    focus = lines.indices.last
    isSelected = true
    moveRecord = lines.first { $0.entry.command != nil }?.entry.record
    title = "the story"
  }

  /// Frames the moves among a story's last lines, with whatever was sent shortly before a record. The other
  /// lines are already under the picture.
  init(latestOf story: [Story.Line], upTo record: Int) {
    zoom = .move
    lines = story.suffix(Self.maxExplained).filter { $0.entry.command != nil }
    explained = []
    focus = nil
    isSelected = false
    moveRecord = lines.last { $0.entry.command != nil }?.entry.record
    title = "live"
    liveEnd = record
  }

  /// Frames a failed test's evidence, with the story from the last move before it.
  init(_ evidence: TestEvidence, in story: [Story.Line]) {
    let move = story.lastIndex { $0.entry.command != nil && $0.time < evidence.start }
    zoom = .move
    lines = Array(story.dropFirst(move ?? 0).prefix(Self.reach))
    explained = []
    focus = nil
    isSelected = false
    moveRecord = nil
    title = evidence.title
    self.evidence = evidence
  }

  /// Frames one request, with only the lines that belong with it.
  init(following request: RequestPath, in story: [Story.Line], _ world: any World) {
    zoom = .line
    lines = request.lines(among: story, in: world)
    explained = []
    focus = nil
    isSelected = false
    moveRecord = nil
    title = PathWording(request, in: world).subject
    isOneRequest = true
  }

  /// Returns whether it shows the present moment of a run whose nodes are programs.
  func followsProgram(in world: any World) -> Bool { world.hasPrograms && zoom == .move && !isSelected }

  /// Returns the supporting records of one of the `lines` whose messages are worth drawing.
  func records(behind index: Int) -> [Int] {
    let line = lines[index]
    if line.count == 1 { return line.records }
    return Array(line.records.prefix(zoom == .move ? 1 : Self.maxRepeats))
  }

  /// Returns the lines from a move up to the next one. Moves that were made together count as one.
  private static func chapter(
    of story: [Story.Line], startedBy move: Int?, around focus: Int, within limits: Range<Int>
  ) -> Range<Int> {
    func isMadeTogether(_ index: Int) -> Bool {
      story[index].entry.command != nil && story[index].time == move.map { story[$0].time }
    }
    let start = move == nil ? nil : limits.first(where: isMadeTogether)
    let end = limits.first { $0 > focus && story[$0].entry.command != nil && !isMadeTogether($0) }
    return (start ?? limits.lowerBound)..<(end ?? limits.upperBound)
  }
}

extension Story.Line {
  /// The record after which the line is true. Repeats are drawn where they began.
  var record: Int { count > 1 ? entry.record : last.record }
}

extension [Story.Line] {
  /// Returns the line that starts with an entry, whose words may have changed since as others joined it.
  func index(startingWith entry: StoryEntry) -> Int? {
    lastIndex { $0.entry.isSame(as: entry) }
  }
}
