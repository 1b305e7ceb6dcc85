import Engine
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Invariants of the cluster's panes across many sizes, themes and systems.
@Suite(.long)
struct PaneSweepTests {
  /// Returns each pane in several states, for each hand-built screen.
  private static func panes(_ theme: Theme) -> [any Pane] {
    let screens = [ScreenFixture.all["election"], ScreenFixture.all["failover"], ScreenFixture.all["lane"]]
      .compactMap { $0 }
    return screens.flatMap { screen -> [any Pane] in
      [
        StagePane(screen.scene, theme: theme, selection: screen.selection),
        StagePane(screen.scene, theme: theme, partitionSides: [NodeID(0): 0, NodeID(1): 1]),
        StagePane(screen.scene, theme: theme, audience: .node(NodeID(1))),
        StagePane(screen.scene, theme: theme, selection: .link(Direction(NodeID(1), NodeID(0)))),
        EventsPane(screen.trace, count: 61, roster: screen.scene.roster, theme: theme, selected: 60),
        TimelinePane(
          markers: screen.markers, now: screen.scene.now, latest: Scenes.at(screen.end),
          theme: theme),
        InspectorPane(screen.scene, selection: screen.selection, theme: theme),
        InspectorPane(screen.scene, selection: .link(Direction(NodeID(0), NodeID(1))), theme: theme),
        HistoryPane(screen.scene.history, roster: screen.scene.roster, now: screen.scene.now, theme: theme),
      ]
    }
  }

  @Test func `no pane crashes or draws out of bounds at any size`() {
    for pane in Self.panes(Theme()) {
      for width in [0, 1, 2, 3, 5, 8, 13, 20, 31, 45, 60, 78] {
        for height in [0, 1, 2, 3, 4, 5, 7, 9, 13, 22] {
          var canvas = Canvas(Size(82, 26))
          let rect = Rect(x: 2, y: 2, width: width, height: height)
          pane.draw(on: &canvas, in: rect)
          #expect(canvas.isUntouched(outside: rect), "\(type(of: pane)) at \(width)x\(height)")
          if let cursor = canvas.cursor { #expect(Rect(canvas.size).contains(cursor)) }
        }
      }
    }
  }

  @Test func `the ASCII monochrome theme uses only ASCII and no colors`() {
    for pane in Self.panes(Theme(.mono, glyphs: .ascii)) {
      for size in [Size(30, 8), Size(63, 19), Size(120, 40)] {
        var canvas = Canvas(size)
        pane.draw(on: &canvas, in: Rect(size))
        let isPlainASCII = canvas.cells.allSatisfy {
          $0.scalar.isASCII && $0.style.foreground == -1 && $0.style.background == -1
        }
        #expect(isPlainASCII, "\(type(of: pane)) at \(size)")
      }
    }
  }

  @Test func `every system in the catalog can be drawn while it runs`() {
    for entry in Catalog.netsplit.all {
      let description = entry.schema.description
      var world = entry.makeWorld(
        Setup(seed: 7, roster: Roster(nodes: description.nodes, clients: description.clients)))
      for milliseconds in stride(from: Int64(0), through: 2000, by: Sample.depth(1000, full: 250)) {
        world.run(until: Scenes.at(milliseconds))
        for size in ScreenTests.sizes {
          var canvas = Canvas(size)
          StagePane(NodeDiagram(world).diagram, scene: Scene(world), theme: Theme()).draw(
            on: &canvas, in: Rect(size))
          let picture = canvas.rows.joined(separator: "\n")
          let missingNodes = world.nodes.filter {
            $0.inspection?.isSpare == false && !picture.contains($0.name)
          }
          #expect(missingNodes.map(\.name) == [], "\(description.name) at \(milliseconds) ms:\n\(picture)")
          EventsPane(world, theme: Theme()).draw(on: &canvas, in: Rect(size))
        }
      }
    }
  }
}
