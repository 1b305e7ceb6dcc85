import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// What a replay is of.
package struct ReplayHeading: Sendable {
  let title: String
  /// Such as `Replay 2 of 3`.
  var place = "Replay"
  var attemptTitle = ""
  /// Where and why the recording stops making sense, if it does.
  var damage: String?
}

/// One frame of a replay: the title, the goal, the picture, what has happened so far, and the timeline.
struct ReplayView: Pane {
  let heading: ReplayHeading
  /// Nil while the attempt is loading, or if it can't be shown.
  let autoplay: Autoplay?
  let theme: Theme
  var isPlaying = true
  /// False in an export, which can't know whether its viewer has paused it.
  var showsPlayState = true
  var speed = Speed.realTime
  var status = ""
  /// Remembers what can be clicked. It's nil in an export, which has no tabs or selection either.
  var cache: DiagramCache?

  private var replayed: (any ReplayedAttempt)? { autoplay?.rewinding ?? autoplay?.replayed }
  private var isComparing: Bool { replayed is ReplayedComparison }
  /// The Story tab and an explanation both tell the story themselves, and need the room.
  private var showsStory: Bool {
    guard let play = (replayed as? ReplayedRun)?.play else { return !isComparing }
    return play.workspace.stage != .story && !play.isExplaining
  }

  /// The status or, if there's none, what the viewer should know about the recording.
  private var statusText: String {
    // The Story tab doesn't have the verdict.
    let verdict = !showsStory && replayed?.isAtEnd == true ? replayed?.verdict?.text : nil
    let run = replayed as? ReplayedRun
    let remark =
      replayed?.rerunNotice ?? joinedNotices(run?.isInNodeView == true ? nil : verdict, run?.remark)
    return status.isEmpty ? joinedNotices(heading.damage, remark) ?? "" : status
  }

  private var statusBar: StatusBar { StatusBar(text: statusText, theme: theme) }

  private func goalRows(in rect: Rect) -> TextRows {
    var rows = TextRows(width: rect.width - 2, theme: theme)
    let isShown = (replayed as? ReplayedDrill)?.showsGoal == true
    guard let goal = replayed?.goal, !isShown, rect.height >= 16 else { return rows }
    rows.add(goal, prefix: [Span("Goal  ", theme.style(.accent).adding(.bold))])
    return rows
  }

  private var narration: NarrationPane? {
    replayed.map { NarrationPane(lines: $0.narrationSoFar, end: $0.end, theme: theme) }
  }

  private var card: ReferenceCard? { isComparing ? nil : autoplay?.card }
  private var tabRows: Int { cache != nil && replayed != nil && !isComparing ? 1 : 0 }

  /// Where each part of the frame goes.
  struct Layout {
    var title, goal, stage, story, status, timeline: Rect
    /// Whether the stage starts with a row of tabs.
    var hasTabs: Bool
  }

  /// The story gets only the rows that leave the picture the size at which it was played.
  func layout(in rect: Rect) -> Layout {
    let (title, belowTitle) = rect.split(top: 1)
    let (goal, body) = belowTitle.split(top: min(3, goalRows(in: rect).rows.count))
    // A comparison has timelines of its own.
    let (upper, timeline) = body.split(bottom: isComparing ? 0 : 1)
    let statusRows = statusText.isEmpty ? 0 : statusBar.preferredRows(width: rect.width)
    let spareRows = upper.height - tabRows - ScreenLayout.fullDiagram.height - 1
    // A long sentence takes three rows.
    let storyRows = max(3, min(spareRows, rect.height >= 45 ? 12 : rect.height >= 30 ? 8 : 5))
    let neededRows = statusRows == 0 ? 0 : statusRows + min(3, narration?.minRows(width: rect.width - 2) ?? 0)
    let (stage, lower) = upper.split(bottom: showsStory ? max(storyRows, neededRows) : statusRows)
    let (story, status) = lower.split(bottom: statusRows)
    var layout = Layout(
      title: title, goal: goal, stage: stage, story: story, status: status, timeline: timeline,
      hasTabs: tabRows > 0)
    if let card { makeRoom(for: card, in: &layout, within: belowTitle) }
    return layout
  }

  /// A card takes the place of the story and the status. A long one also takes the rows of the goal, the tabs
  /// and the timeline. If that still leaves too few for the picture, only its headlines stay.
  private func makeRoom(for card: ReferenceCard, in layout: inout Layout, within rect: Rect) {
    let minPictureRows = 10
    let rows = max(text(of: card, width: rect.width).rows.count + 2, layout.timeline.y - layout.story.y)
    let none = Rect(Size(0, 0))
    layout.status = none
    var area = rect.inset(top: layout.goal.height, bottom: 1)
    var stageRows = max(0, area.height - rows)
    if stageRows - tabRows < ScreenLayout.fullDiagram.height {
      layout.goal = none
      layout.timeline = none
      layout.hasTabs = false
      area = rect
      stageRows = max(0, area.height - rows)
      if stageRows < minPictureRows { stageRows = min(1, stageRows) }
    }
    let (stage, story) = area.split(top: stageRows)
    layout.stage = stage
    layout.story = story
  }

  func draw(on canvas: inout Canvas, in rect: Rect) {
    let layout = layout(in: rect)
    let (stage, story) = (layout.stage, layout.story)
    goalRows(in: rect).draw(on: &canvas, in: layout.goal.inset(left: 1, right: 1))
    titleBar(width: rect.width).draw(on: &canvas, in: layout.title)
    statusBar.draw(on: &canvas, in: layout.status)
    if let card { draw(card, on: &canvas, in: story) }
    guard let replayed, !stage.isEmpty else { return }
    canvas.withClip(to: stage) { canvas in
      if layout.hasTabs, let cache, let run = replayed as? ReplayedRun {
        run.drawForLooking(on: &canvas, in: stage, theme: theme, isPlaying: isPlaying, cache: cache)
      } else {
        cache?.startFrame()
        let drill = layout.hasTabs ? (replayed as? ReplayedDrill)?.withTabs : nil
        (drill ?? replayed).draw(on: &canvas, in: stage, theme: theme, isPlaying: isPlaying)
      }
    }
    guard !isComparing else { return }
    if card == nil {
      canvas.withClip(to: story) { drawNarration(of: replayed, on: &$0, in: story.inset(left: 1, right: 1)) }
    }
    if !layout.timeline.isEmpty { replayed.timeline(theme: theme).draw(on: &canvas, in: layout.timeline) }
    theme.applyASCIIFallback(&canvas, in: rect)
  }

  private func text(of card: ReferenceCard, width: Int) -> TextRows {
    var text = TextRows(width: min(100, width - 4), theme: theme)
    text.add(card.lines, theme: theme)
    return text
  }

  private func draw(_ card: ReferenceCard, on canvas: inout Canvas, in box: Rect) {
    canvas.withClip(to: box) { canvas in
      let inside = theme.dialogFrame(card.title).draw(on: &canvas, in: box, glyphs: theme.glyphs)
      text(of: card, width: box.width).draw(on: &canvas, in: inside.inset(left: 1, right: 1))
      theme.applyASCIIFallback(&canvas, in: box)
    }
  }

  private func titleBar(width: Int) -> TitleBar {
    let speedText = speed == .realTime ? nil : "\(speed.text)×"
    let isRerun = replayed?.rerunNotice != nil
    let preview = (replayed as? ReplayedRun)?.preview
    let notice = isRerun ? "Rerun" : preview.map { preparationNotice(($0.ready - .zero) / ($0.end - .zero)) }
    // The clock and the gaps take the rest.
    let room = width - (speedText == nil ? 30 : 37) - (notice.map { $0.columns + 3 } ?? 0)
    let title = heading.title.truncated(to: max(10, room - 16))
    var bar = TitleBar(title: title, isPlaying: isPlaying, now: replayed?.now ?? .zero, theme: theme)
    let (place, name) = (heading.place, heading.attemptTitle)
    let hasName = ![heading.title, ""].contains(name) && room - title.columns - place.columns > 10
    bar.details = [hasName ? "\(place): \(name)".truncated(to: room - title.columns) : place]
    if autoplay?.rewinding != nil { bar.notices = ["◄◄ Rewinding"] }
    bar.showsPlayState = showsPlayState && replayed != nil && bar.notices.isEmpty
    if let notice { bar.notices.append(notice) }
    bar.speed = speedText
    return bar
  }

  private func drawNarration(of replayed: any ReplayedAttempt, on canvas: inout Canvas, in rect: Rect) {
    guard !rect.isEmpty, var pane = narration else { return }
    let (heading, list) = rect.split(top: pane.minRows(width: rect.width) < rect.height ? 1 : 0)
    if !heading.isEmpty {
      canvas.fill(heading, with: Cell("─", theme.style(.faint)))
      // The list of events has the usual heading already.
      let listsEvents = (replayed as? ReplayedRun)?.play.layout[.events] != nil
      let title = listsEvents ? "The story " : "What happened "
      canvas.write(title, at: heading.origin, style: Style(attributes: .bold))
    }
    let run = replayed as? ReplayedRun
    if replayed.isAtEnd, let run {
      pane.ending = run.ending
      pane.harms = run.harms
    }
    pane.draw(on: &canvas, in: list)
    guard pane.lines.isEmpty, pane.ending.isEmpty, pane.harms.isEmpty, !list.isEmpty else { return }
    let placeholder = run?.isInNodeView == true ? "Nothing that this node knows of." : "Nothing yet."
    canvas.write(placeholder, at: list.inset(left: 2).origin, style: theme.style(.muted))
  }
}
