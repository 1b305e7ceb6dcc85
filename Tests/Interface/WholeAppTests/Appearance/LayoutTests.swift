import Engine
import Sampling
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// How the screen is divided among panels.
@Suite struct LayoutTests {
  private static var lesson: LessonSpace { .init() }

  @Test(.long)
  func `panels are inside the screen and never overlap, at every size`() {
    let inspector = Companion(id: .inspector, space: .column(rows: 16), priority: .required)
    let history = Companion(id: .history, space: .standard)
    let longPage = LessonSpace(fits: { _ in false })
    let watching = LessonSpace(isReading: false, noteRows: { min($0, 2) })
    for width in 0...250 {
      // Outside a full run, each width gets every third height, and the neighboring widths cover the rest.
      for height in 0...80 where (width + height).isMultiple(of: Sample.depth(3, full: 1)) {
        let size = Size(width, height)
        let lessons = ScreenLayout.fitsOnlyOnePanel(size) ? [nil] : [nil, Self.lesson, longPage, watching]
        for lesson in lessons {
          for companions in [[], [inspector], [history], [inspector, history]] {
            let statusRows = height % 5
            expectTiling(ScreenLayout(size, lesson: lesson, companions: companions, statusRows: statusRows))
          }
        }
      }
    }
  }

  private func expectTiling(_ layout: ScreenLayout) {
    let screen = Rect(layout.size)
    let rects = Array(layout.panels.values) + [layout.headlines].compactMap(\.self)
    for (index, rect) in rects.enumerated() {
      if rect.intersection(screen) != rect || rect.isEmpty {
        Issue.record("\(layout.size): \(rect) is empty or outside")
      }
      for other in rects[(index + 1)...] where !rect.intersection(other).isEmpty {
        Issue.record("\(layout.size): \(rect) and \(other) overlap")
      }
    }
    // Only the margins below the title bar and the lesson are unused, and those around a tall lesson.
    guard layout[.lesson] == nil || layout.size.height < 40 || layout[.lesson]?.x == 0 else { return }
    let unusedCells = screen.width * screen.height - rects.reduce(0) { $0 + $1.width * $1.height }
    if layout.tooSmallMessage == nil, unusedCells >= 2 * screen.width {
      Issue.record("\(layout.size): \(unusedCells) cells are unused")
    }
  }

  @Test func `a screen that's too small reports its size and the minimum`() {
    #expect(ScreenLayout(Size(39, 30)).tooSmallMessage == "39x30 is too small: at least 40x12")
    #expect(ScreenLayout(Size(200, 11)).panels.isEmpty)
    #expect(ScreenLayout(Size(40, 12)).tooSmallMessage == nil)
  }

  /// Returns the first row and the height of each panel at 80x24.
  private func rows(_ lesson: LessonSpace?, statusRows: Int = 0) -> [PanelID: [Int]] {
    let layout = ScreenLayout(Size(80, 24), lesson: lesson, statusRows: statusRows)
    return layout.panels.filter { $0.key != .title && $0.key != .footer }.mapValues { [$0.y, $0.height] }
  }

  @Test func `80x24 has one layout for reading and one for watching`() {
    #expect(rows(Self.lesson) == [.diagram: [1, 13], .lesson: [14, 9]])
    #expect(rows(.init(fits: { _ in false })) == [.lesson: [2, 21]])
    #expect(rows(.init(isReading: false)) == [.diagram: [1, 19], .lesson: [20, 2], .timeline: [22, 1]])
    #expect(rows(nil) == [.diagram: [1, 20], .status: [21, 1], .timeline: [22, 1]])
  }

  @Test func `a run that needs no more rows leaves the text, which outranks the timeline`() {
    var lesson = LessonSpace(isReading: false, needsTallStage: false, spacedRows: { 9 })
    #expect(rows(lesson) == rows(Self.lesson))
    lesson.spacedRows = { 8 }
    #expect(rows(lesson) == [.diagram: [1, 13], .lesson: [14, 8], .timeline: [22, 1]])
  }

  @Test func `a long status takes rows from the text or the timeline, and never from the diagram`() {
    #expect(rows(Self.lesson, statusRows: 2) == [.diagram: [1, 13], .lesson: [14, 7], .status: [21, 2]])
    let acting = LessonSpace(isReading: false, noteRows: { min($0, 1) })
    #expect(rows(acting, statusRows: 1)[.timeline] == [22, 1])
    #expect(rows(acting, statusRows: 2) == [.diagram: [1, 19], .lesson: [20, 1], .status: [21, 2]])
    let actions = ActionSpace(nil, roster: Roster(nodes: ["n1"], clients: [], groups: []))
    let puzzles = (0...4).map {
      ScreenLayout(Size(80, 24), lesson: .init(puzzleRows: { 7 }), statusRows: $0, actions: actions)[.diagram]
    }
    #expect(puzzles.allSatisfy { $0 != nil && $0 == puzzles[0] })
    for size in [Size(120, 35), Size(90, 40)] {
      let diagrams = (0...2).map { ScreenLayout(size, lesson: Self.lesson, statusRows: $0)[.diagram] }
      #expect(diagrams.allSatisfy { $0 != nil && $0 == diagrams[0] })
    }
  }

  @Test(arguments: [Size(80, 24), Size(120, 35)], 2...4)
  func `a status that has no rows to borrow leaves the picture as it was`(_ size: Size, _ rows: Int) throws {
    var play = try PlayScreen.free("raft", size)
    let before = play.renderScreen()
    play.status = String(repeating: "word ", count: (rows - 1) * size.width / 5 + 1)
    let picture = try #require(play.layout[.diagram])
    #expect(play.layout[.status]?.height == rows)
    #expect(play.renderScreen().cropped(to: picture).rows == before.cropped(to: picture).rows)
  }

  @Test(arguments: 0...2, 1...3)
  func `the status and the story share their rows, and leave the picture alone`(_ status: Int, _ line: Int) {
    var actions = ActionSpace(nil, roster: Roster(nodes: ["n1"], clients: [], groups: []))
    actions.isFreePlay = true
    let needs = FreePlayLayout.Needs(statusRows: { _, _ in status }, keptStoryRows: { _ in line })
    for (size, picture) in [(Size(80, 24), Size(80, 16)), (Size(200, 60), Size(120, 40))] {
      let layout = ScreenLayout(
        size, freePlay: needs, views: [], actions: actions,
        tabs: ViewTabs(panels: [.diagram, .story], current: .diagram))
      expectTiling(layout)
      let heights = layout.panels.mapValues(\.height)
      #expect(layout[.diagram].map { Size($0.width, $0.height + layout.coveredDiagramRows) } == picture)
      #expect(layout.coveredDiagramRows == (size.height == 24 ? max(0, status + line - 4) : 0))
      #expect(heights[.status, default: 0] == status)
      #expect(heights[.latestLines, default: 0] >= line)
    }
  }

  @Test func `a large window shows the latest messages, but only those that the viewer may know`() throws {
    var play = try PlayScreen.free("heartbeat-failover", Size(200, 60))
    let rect = try #require(play.layout[.liveSpaceTime])
    func text(after lines: String...) -> String {
      for line in lines { _ = play.run(line: line) }
      return play.renderScreen().cropped(to: rect).rows.joined()
    }
    #expect(text(after: "seek 1s").contains("heartbeat"))
    #expect(text(after: "crash n3", "seek 1500ms").contains("crashed"))
    #expect(!text(after: "node-view n2").contains("crashed"))
    _ = play.update(Mouse(.press, rect.middle), on: nil)
    #expect(play.layout[.spaceTime] != nil && play.layout[.liveSpaceTime] == nil)
  }

  @Test(arguments: [true, false])
  func `a bigger window never has a smaller diagram than 80x24`(_ isReading: Bool) throws {
    let lesson = LessonSpace(isReading: isReading)
    let history = Companion(id: .history, space: .standard, priority: .low)
    let small = try #require(ScreenLayout(Size(80, 24), lesson: lesson, companions: [history])[.diagram])
    for size in (80...200).flatMap({ width in (24...60).map { Size(width, $0) } }) {
      let diagram = try #require(ScreenLayout(size, lesson: lesson, companions: [history])[.diagram])
      try #require(diagram.width >= small.width && diagram.height >= small.height, "\(size)")
    }
  }

  @Test(arguments: [
    (Size(120, 35), Size(80, 30), 2), (Size(140, 40), Size(100, 35), 2), (Size(200, 60), Size(150, 40), 9),
  ])
  func `the diagram grows with the window, and the lesson stays beside it`(size: Size, diagram: Size, y: Int)
  {
    let layout = ScreenLayout(size, lesson: Self.lesson)
    #expect(layout[.diagram] == Rect(x: 0, y: y, width: diagram.width, height: diagram.height))
    #expect(layout[.lesson]?.x == diagram.width && layout[.lesson]?.maxX == size.width)
  }

  @Test(arguments: [Size(80, 24), Size(120, 35), Size(200, 60)])
  func `free play shows only the diagram until another panel is requested`(_ size: Size) throws {
    var play = try PlayScreen.free("heartbeat-failover", size)
    for line in ["op west write cart book", "seek 1s"] { _ = play.run(line: line) }
    #expect(Set(play.layout.panels.keys).subtracting(PanelID.bars + [.timeline]) == [.diagram])
    for panel in [PanelID.inspector, .events, .history] {
      _ = play.run(line: "focus \(panel.rawValue)")
      #expect(play.layout[panel] != nil)
      let hasRoomForBoth = play.layout[.diagram] != nil
      _ = play.update(.character("2"))
      #expect(play.layout[.diagram] != nil)
      #expect(play.layout[panel] != nil || !hasRoomForBoth, "selecting a node keeps \(panel)")
      _ = play.update(.escape)
      #expect(play.layout[panel] == nil)
    }
  }

  @Test(arguments: [Size(80, 24), Size(100, 24), Size(100, 30), Size(120, 35), Size(200, 60)])
  func `a narrow panel opens beside the diagram, with or without a lesson`(_ size: Size) throws {
    let settings = Companion(id: .settings, space: .column(rows: 12), priority: .required)
    for lesson in [nil, Self.lesson] {
      let layout = ScreenLayout(size, lesson: lesson, companions: [settings])
      let diagram = try #require(layout[.diagram])
      #expect(layout[.settings]?.x == diagram.maxX && diagram.width >= 40)
    }
  }

  @Test func `a panel shrinks or replaces the diagram only if its priority allows`() {
    func layout(minimumWidth: Int, _ priority: Companion.Priority) -> ScreenLayout {
      let space = PreferredSize(size: Size(60, 8), minimumWidth: minimumWidth)
      return ScreenLayout(
        Size(80, 24), lesson: Self.lesson,
        companions: [.init(id: .barChart, space: space, priority: priority)])
    }
    #expect(layout(minimumWidth: 30, .low)[.barChart] == nil)
    #expect(layout(minimumWidth: 30, .normal)[.diagram]?.width == 40)
    #expect(layout(minimumWidth: 50, .normal)[.barChart] == nil)
    #expect(layout(minimumWidth: 50, .required)[.barChart]?.width == 80)
  }

  @Test func `a narrow screen and a zoomed screen each show a single panel`() throws {
    var play = try PlayScreen.free("heartbeat-failover", Size(50, 20))
    _ = play.run(line: "focus inspector")
    #expect(play.layout[.inspector]?.width == 50 && play.layout[.diagram] == nil)
    let zoomed = ScreenLayout(Size(140, 40), lesson: Self.lesson, zoomed: .events)
    #expect(zoomed[.events]?.width == 140 && zoomed[.diagram] == nil && zoomed[.lesson] == nil)
  }
}
