import TUI
import Sampling
import Testing

@testable import App
@testable import Views

/// How the screen is divided among panels.
@Suite struct LayoutTests {
  @Test(.long) func `panels are inside the screen and never overlap, at every size`() {
    let panelSets: [Set<PanelID>] = [
      [], [.lesson], [.spaceTime], [.spaceTime, .lesson, .history], [.history], [.lesson, .history, .chart],
    ]
    let cases = panelSets.map { ($0, PanelID.diagram) } + panelSets.map { ($0.union([.chart]), .chart) }
    for width in 0...250 {
      // Outside a sweep, each width gets every third height, and the neighboring widths cover the rest.
      for height in 0...80 where isSweep || (width + height) % 3 == 0 {
        for (openPanels, stage) in cases {
          let layout = ScreenLayout(Size(width, height), open: openPanels, stage: stage)
          let screen = Rect(layout.size)
          let rects = Array(layout.panels.values)
          var area = 0
          for (index, rect) in rects.enumerated() {
            guard rect.intersection(screen) == rect, !rect.isEmpty else {
              Issue.record("\(width)x\(height): \(rect) is empty or outside")
              return
            }
            area += rect.width * rect.height
            for other in rects[(index + 1)...] where !rect.intersection(other).isEmpty {
              Issue.record("\(width)x\(height): \(rect) and \(other) overlap")
              return
            }
          }
          // The panels must cover the whole screen.
          if layout.tooSmallMessage == nil {
            #expect(area == width * height, "\(width)x\(height) \(openPanels) \(stage)")
          }
        }
      }
    }
  }

  @Test func `a screen that's too small reports its size and the minimum`() {
    #expect(ScreenLayout(Size(39, 30)).tooSmallMessage == "39x30 is too small: at least 40x12")
    #expect(ScreenLayout(Size(200, 11)).panels.isEmpty)
    #expect(ScreenLayout(Size(40, 12)).tooSmallMessage == nil)
  }

  @Test func `80x24 fits the title, diagram, lesson, timeline, status line and footer`() {
    let layout = ScreenLayout(Size(80, 24), open: [.lesson])
    #expect(layout[.title] == Rect(x: 0, y: 0, width: 80, height: 1))
    #expect(layout[.diagram] == Rect(x: 0, y: 1, width: 80, height: 13))
    #expect(layout[.lesson] == Rect(x: 0, y: 14, width: 80, height: 5))
    #expect(layout[.timeline] == Rect(x: 0, y: 19, width: 80, height: 2))
    #expect(layout[.status] == Rect(x: 0, y: 21, width: 80, height: 1))
    #expect(layout[.footer] == Rect(x: 0, y: 22, width: 80, height: 2))
    #expect(ScreenLayout(Size(80, 24))[.diagram]?.height == 18)
  }

  @Test func `100x30 puts the lesson beside the diagram, with the events below`() {
    let layout = ScreenLayout(Size(100, 30), open: [.lesson])
    #expect(layout[.diagram] == Rect(x: 0, y: 1, width: 63, height: 19))
    #expect(layout[.lesson] == Rect(x: 63, y: 1, width: 37, height: 19))
    #expect(layout[.events] == Rect(x: 0, y: 20, width: 100, height: 4))
    #expect(layout[.timeline] == Rect(x: 0, y: 24, width: 100, height: 4))
  }

  @Test func `moving the charts to the stage swaps them with the cluster and moves nothing else`() {
    for size in [Size(140, 40), Size(200, 60), Size(300, 100)] {
      for openPanels: Set<PanelID> in [[.chart], [.chart, .history]] {
        let before = ScreenLayout(size, open: openPanels)
        let after = ScreenLayout(size, open: openPanels, focus: .chart, stage: .chart)
        #expect(after[.chart] == before[.diagram] && after[.diagram] == before[.chart])
        for panel in PanelID.allCases where panel != .chart && panel != .diagram {
          #expect(after[panel] == before[panel], "\(panel)")
        }
      }
    }
  }

  @Test func `a narrow screen and a zoomed screen each show a single panel`() {
    let narrow = ScreenLayout(Size(60, 20), open: [.lesson], focus: .lesson)
    #expect(narrow[.lesson] == Rect(x: 0, y: 1, width: 60, height: 15))
    #expect(narrow[.diagram] == nil)
    let zoomed = ScreenLayout(Size(140, 40), open: [.lesson], focus: .events, isZoomed: true)
    #expect(zoomed[.events]?.width == 140)
    #expect(zoomed[.diagram] == nil)
  }
}
