import Engine
import Figures
import Incidents
import Panels
import Stage
import TUI

/// Lays out and draws a postmortem. A large screen keeps the diagram and the chart beside the pages of text,
/// and a small one puts each on a page.
struct PostmortemScreen {
  enum Page: String, CaseIterable, Sendable {
    case score = "Score"
    case diagnosis = "Diagnosis"
    case cause = "Cause"
    case actions = "Actions"
    case responses = "Responses"
    case story = "Story"
    case prevention = "Prevention"
  }

  private let debrief: Debrief
  private let findings: Findings
  private let theme: Theme
  private let bounds: Rect

  init(_ debrief: Debrief, size: Size, theme: Theme) {
    self.debrief = debrief
    self.theme = theme
    findings = debrief.findings
    bounds = Rect(size)
  }

  // MARK: Layout

  private var isLarge: Bool { bounds.width >= 116 && bounds.height >= 32 }
  private var pages: [Page] {
    let incident = debrief.shift.incident
    return Page.allCases.filter { page in
      switch page {
      case .score, .responses: true
      case .diagnosis, .cause, .actions: !isLarge
      case .story: incident.story != nil || !incident.lessons.isEmpty
      case .prevention: !incident.followUps.isEmpty
      }
    }
  }
  private var page: Page { pages.contains(debrief.page) ? debrief.page : .score }

  /// Returns the page that a key or a click switches to, if any.
  func page(after key: Key) -> Page? {
    tabBar.index(after: key, in: tabRow).map { pages[$0] }
  }

  private var tabBar: TabBar {
    TabBar(pages.map(\.rawValue), selectedIndex: pages.firstIndex(of: page) ?? 0, theme: theme)
  }

  private var tabRow: Rect { tabbed.inset(left: isLarge ? 2 : 1).split(top: 1).0 }
  private var body: Rect { bounds.inset(top: 1, bottom: 3) }
  /// The area of the tabs and their page.
  private var tabbed: Rect { isLarge ? body.split(right: min(60, max(45, bounds.width * 3 / 10))).1 : body }

  /// The page's picture, which is empty if it has none, and its text.
  private var pageAreas: (picture: Rect, text: Rect) {
    let area = tabbed.inset(top: isLarge ? 2 : 1, left: isLarge ? 2 : 1, right: 1)
    switch page {
    case .score where !isLarge: return area.split(top: area.height / 2)
    case .prevention where !isLarge: return area.split(top: area.height * 2 / 5)
    case .cause:
      return area.split(bottom: min(rows([findings.cause], width: area.width).rows.count, area.height / 2))
    default: return area.split(top: isLarge ? 0 : 1)
    }
  }

  var text: ScrollingText {
    let sections =
      switch page {
      case .score:
        [findings.score] + (isLarge ? [findings.actions, findings.handoff, findings.diagnosis] : [])
      case .diagnosis: [findings.diagnosis]
      case .cause: [findings.cause]
      case .actions: [findings.actions, findings.handoff]
      case .responses: [findings.best, findings.tempting]
      case .story: [findings.story, debrief.review]
      case .prevention: [findings.followUps, findings.followUpResult]
      }
    let area = pageAreas.text
    return ScrollingText(rows(sections, width: area.width), in: area, offset: debrief.scroll)
  }

  private func rows(_ sections: [Findings.Section], width: Int) -> TextRows {
    var text = TextRows(width: width, theme: theme)
    for section in sections where !section.notes.isEmpty {
      text.addBlankRow()
      if section.title != findings.cause.title {
        text.add(section.title, style: theme.style(section.role).adding(.bold))
      }
      for (index, note) in section.notes.enumerated() {
        let style = theme.style(note.role)
        let mark = note.mark.map { [Span($0 + " ", theme.style(note.markRole).adding(.bold))] } ?? []
        if page == .story, index > 0, note.mark == nil { text.addBlankRow() }
        if note.isRow {
          text.addRow([Span(note.text, style)])
        } else {
          text.add(note.text, prefix: mark, style: style, key: note.key)
        }
      }
    }
    return text
  }

  // MARK: Drawing

  func draw(on canvas: inout Canvas, status: StatusText) {
    drawTitle(on: &canvas)
    let picture = pageAreas.picture
    let chart = SignalChart(
      shift: debrief.shift, postmortem: debrief.postmortem, playhead: debrief.playhead,
      runs: page == .prevention ? findings.preventionRuns : Findings.runs, theme: theme)
    if isLarge {
      canvas.fill(tabbed.split(left: 1).0, with: Cell("│", theme.style(Role.faint)))
      let left = body.inset(left: 1, right: tabbed.width + 1)
      let (upper, lower) = left.split(bottom: max(10, left.height * 3 / 10))
      let chain = rows([findings.cause], width: left.width)
      let (stage, steps) = upper.split(bottom: chain.rows.count + 1)
      drawDiagram(on: &canvas, in: stage)
      chain.draw(on: &canvas, in: steps)
      chart.draw(on: &canvas, in: lower)
    } else if page == .cause {
      drawDiagram(on: &canvas, in: picture)
    } else if page == .score || page == .prevention {
      chart.draw(on: &canvas, in: picture)
    }
    tabBar.draw(on: &canvas, in: tabRow)
    let text = text
    text.draw(on: &canvas)
    let work = debrief.postmortem.isComplete ? "" : "Replaying the incident with other responses…"
    canvas.drawStatus(status, or: StatusText(work), below: body, text: text, theme: theme)
  }

  private func drawTitle(on canvas: inout Canvas) {
    let second = debrief.playhead.second
    let state = debrief.playhead.isPlaying ? "► " : "▌▌ "
    let relation = second < 0 ? "before" : "after"
    let clock = state + (second == 0 ? "at the page" : "\(abs(second)) s \(relation) the page")
    let title = Span("   " + debrief.shift.incident.title, theme.style(Role.muted))
    canvas.drawTitle(
      [Span("Postmortem", Style(attributes: .bold)), title], right: [Span(clock)],
      in: bounds.inset(left: 1, right: 1))
  }

  /// Draws the true state at the playhead, with the numbers of the causal chain on its services.
  private func drawDiagram(on canvas: inout Canvas, in rect: Rect) {
    guard rect.width >= 20, rect.height >= 3 else { return }
    let world = debrief.playhead.replay.shift.world
    let chain = debrief.shift.incident.chain
    func numbered(_ name: String) -> String {
      let steps = chain.indices.filter { chain[$0].service == name }.map { "\($0 + 1)" }
      return steps.isEmpty ? name : "\(name) [\(steps.joined(separator: ","))]"
    }
    var diagram = world.diagram()
    // The chart says how the service is doing, and the diagram needs the room.
    if rect.height < 24 { diagram.headlines = [] }
    var scene = Scene(world)
    // The numbers go in the names, since a narrow diagram drops everything else.
    scene.roster.nodes = scene.roster.nodes.map(numbered)
    // The playhead moves a second at a time, so single messages would only flicker.
    scene.inFlightMessages = []
    StagePane(diagram, scene: scene, theme: theme).draw(on: &canvas, in: rect)
  }
}
