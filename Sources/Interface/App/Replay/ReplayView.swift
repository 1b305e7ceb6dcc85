import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// The text that identifies a replay on screen.
package struct ReplayHeading: Sendable {
  let title: String
  /// Such as `2 of 3`, or nil if there's only one attempt.
  var count: String?
  var attemptTitle = ""
  /// If the recording is damaged, says where and how.
  var damage: String?

  var place: String { count.map { "Replay \($0)" } ?? "Replay" }
}

/// One frame of a replay, in the player or in an export.
///
///     title     what's being replayed, and the clock
///     goal      what the learner was trying to do
///     stage     a row of tabs, then the picture and any panels beside it
///     premise   in the player, what the learner had read, if the story can spare the rows
///     clocks    every node's, if they're on
///     timeline
///     story     what has happened so far
///     status
///
/// At times a *card*, which is a box of text such as a question, replaces the story.
///
/// There are three layouts. Some cards are shown alone. Otherwise, if the window is the same size as the
/// learner's was, their arrangement of panels (the *recorded stage*) is kept, and the other parts fit around
/// it. Failing that, the stage is *fitted* into the rows that the other parts leave.
/// Layout starts with the timeline on the last row, and `raiseTimeline` then moves it up if it can.
///
/// What's replayed is an *attempt*: a run, a drill, or a comparison of two runs. `autoplay` decides which
/// attempt and card to show. A *rerun* plays the recorded moves on a model that has since changed. A *node's
/// view* shows only what that node knows.
struct ReplayView: Pane {
  private static let minStoryRows = 2
  /// Enough rows for one long sentence.
  private static let sentenceRows = 3
  /// A blank column on each side of the goal and the story.
  private static let textMargins = 2
  /// The bounds of a part that isn't shown.
  private static let nowhere = Rect(Size(0, 0))

  let heading: ReplayHeading
  /// Nil while the attempt is loading, or if it can't be shown.
  let autoplay: Autoplay?
  let theme: Theme
  var isPlaying = true
  /// False in an export, which can't know whether its viewer has paused it.
  var showsPlayState = true
  var speed = Speed.realTime
  var status: StatusText = ""
  /// The size of the whole window. If the learner's was the same, the stage is arranged as theirs was.
  var window: Size?
  /// Remembers what can be clicked. It's nil in an export, which has no tabs or selection either.
  var cache: DiagramCache?
  /// How many notes the whole recording has, for the player's title.
  var noteCount: Int = 0

  /// The attempt on screen. While the previous attempt is being rewound, it's that one, and a card can
  /// bring its own.
  private var replayed: (any ReplayedAttempt)? {
    autoplay?.rewinding ?? autoplay?.backdrop ?? autoplay?.replayed
  }
  private var replayedRun: ReplayedRun? { replayed as? ReplayedRun }
  private var isInNodeView: Bool { replayedRun?.isInNodeView ?? false }
  private var isComparing: Bool { replayed is ReplayedComparison }
  /// False for a comparison, and while the Story tab or an explanation is already telling the story.
  private var showsStory: Bool {
    guard let play = replayedRun?.play else { return !isComparing }
    return play.workspace.stage != .story && !play.isExplaining
  }

  /// The status or, if there's none, what the viewer should know about the recording.
  private var statusText: StatusText {
    guard status.isEmpty else { return status }
    let remark =
      replayed?.rerunNotice
      ?? joinedNotices(verdictForStatus, joinedNotices(replayedRun?.remark, replayedRun?.wordingNotice))
    // The dot keeps a verdict from reading as the end of the note.
    let parts = [noteForStatus?.text, joinedNotices(heading.damage, remark)].compactMap(\.self)
    return StatusText(parts.filter { !$0.isEmpty }.joined(separator: " · "))
  }

  /// The note that the player has stopped on. In the story, a verdict or a notice could crowd it out.
  private var noteForStatus: NarrationLine? {
    isInteractive && !isPlaying && status.isEmpty ? replayedRun?.currentNote : nil
  }

  /// The verdict normally ends the story, so it goes in the status only while the story is hidden.
  private var verdictForStatus: String? {
    guard let replayed, !showsStory, replayed.isAtEnd, !isInNodeView else { return nil }
    return replayed.verdict?.text
  }

  private func statusRows(width: Int) -> Int {
    statusText.isEmpty ? 0 : statusBar.preferredRows(width: width)
  }

  private var statusBar: StatusBar { StatusBar(text: statusText, theme: theme) }

  /// The text for the goal area: the goal, or else the question being tested, or else what's being watched.
  private var goalContent: (label: String, text: String)? {
    if let goal = replayed?.goal { return ("Goal", goal) }
    if let prediction = replayed?.predictions.first, card == nil {
      // An export has just shown the guess on a card.
      return ("Question", isInteractive ? "\(prediction.question) \(prediction.guess)" : prediction.question)
    }
    return replayedRun?.watched.map { ("Watching", $0.phrase.capitalizedFirst) }
  }

  private func goalRows(width: Int) -> TextRows {
    var rows = TextRows(width: width - Self.textMargins, theme: theme)
    if let drill = replayed as? ReplayedDrill, drill.showsGoal { return rows }
    guard let (label, text) = goalContent else { return rows }
    rows.add(text, prefix: [Span("\(label)  ", theme.style(.accent).adding(.bold))])
    return rows
  }

  /// The premise, apart from what the goal's rows already say.
  private func premisePane(in layout: Layout) -> PremisePane {
    let stated = layout.goal.isEmpty ? "" : goalContent?.text ?? ""
    var paragraphs = replayed?.introParagraphs.filter { !stated.contains($0) } ?? []
    if stated.isEmpty, !paragraphs.isEmpty, let goal = replayed?.goalParagraph { paragraphs.append(goal) }
    return PremisePane(paragraphs: paragraphs, theme: theme)
  }

  private var storyPane: NarrationPane? {
    guard let replayed else { return nil }
    let note = noteForStatus
    return NarrationPane(
      lines: replayed.narrationSoFar.filter { $0 != note }, end: replayed.end, now: replayed.now, theme: theme
    )
  }

  private var card: ReferenceCard? { isComparing ? nil : autoplay?.card }
  private var isInteractive: Bool { cache != nil }
  private var tabRows: Int { isInteractive && replayed != nil && !isComparing ? 1 : 0 }

  // MARK: Layout

  /// Where each part of the frame goes.
  struct Layout {
    var title, goal, stage, story, status, timeline: Rect
    /// Whether the stage starts with a row of tabs.
    var hasTabs: Bool
    /// Set if the stage is arranged as it was recorded. The story may then be inside it.
    var recorded: RecordedStage?
    var premise = ReplayView.nowhere
    var hasWholePremise = false
    var clocks: Rect?
    /// Whether there's room for the clocks, even if they're off.
    var hasClockRow = false

    /// Gives the clocks a row of the story or, if that's beside the picture, part of the timeline's.
    fileprivate mutating func placeClocks(leaving storyRows: Int) {
      if story.x > stage.x {
        clocks = timeline.split(left: story.x - stage.x).0
        timeline = timeline.inset(left: story.x - stage.x)
      } else if story.height > storyRows {
        clocks = Rect(x: story.x, y: min(story.y, timeline.y), width: story.width, height: 1)
        if timeline.y < story.y { timeline = timeline.lowered }
        story = story.inset(top: 1)
      }
    }

    /// Moves the timeline from the last row to just above the story, if the story's position allows it.
    fileprivate mutating func raiseTimeline() {
      let isBelowStage = story.y >= stage.maxY
      let isAlignedWithStage = story.width > 0 && story.x == stage.x
      let isCoveredByStatus = status.y < story.y
      // A story below the stage moves down a row. One inside the stage has to give up its first row.
      let canMakeRoom = isBelowStage || story.height > ReplayView.minStoryRows
      guard isAlignedWithStage, !isCoveredByStatus, canMakeRoom else { return }
      timeline = Rect(x: story.x, y: story.y, width: story.width, height: 1)
      story = isBelowStage ? story.lowered : story.inset(top: 1)
      status = status.lowered
    }
  }

  func layout(in rect: Rect) -> Layout {
    var layout = layoutWithTimelineLast(in: rect)
    // A card only puts the clocks off until it closes.
    layout.hasClockRow = card != nil
    guard card == nil, showsStory else { return layout }
    if isInteractive { placePremise(in: &layout) }
    layout.raiseTimeline()
    guard let play = replayedRun?.play else { return layout }
    // Clocks that nobody asked for stay out of exports, and leave the story its minimum.
    let isChosen = play.workspace.clocks.kind != nil
    layout.hasClockRow = layout.story.height > 1
    if isChosen || isInteractive, let kind = ClockAccess(play).shown, kind != .off {
      layout.placeClocks(leaving: isChosen ? 1 : Self.minStoryRows)
    }
    return layout
  }

  /// Gives the premise the top of the story's area, apart from the rows that the story needs.
  private func placePremise(in layout: inout Layout) {
    let room = layout.story.inset(left: 1, right: 1).inset(bottom: Self.minStoryRows)
    let (text, isWhole) = premisePane(in: layout).rows(in: room)
    layout.premise = room.split(top: text.rows.count).0
    layout.hasWholePremise = isWhole
    let hasGap = !text.rows.isEmpty && room.height - text.rows.count > Self.sentenceRows
    layout.story = layout.story.inset(top: text.rows.count + (hasGap ? 1 : 0))
  }

  private func layoutWithTimelineLast(in rect: Rect) -> Layout {
    // A card is shown alone if the picture could contradict it.
    if let card, let autoplay, autoplay.isCardAlone { return layout(forLoneCard: card, in: rect) }
    if let window, let stage = replayedRun?.recordedStage(on: window), minRows(for: stage) <= rect.height {
      return layout(around: stage, in: rect)
    }
    return fittedLayout(in: rect)
  }

  private func layout(forLoneCard card: ReferenceCard, in rect: Rect) -> Layout {
    let (title, body) = rect.split(top: 1)
    let maxWidth = 80
    let width = min(maxWidth, rect.width)
    let box = body.centered(Size(width, height(of: card, width: width)))
    return Layout(
      title: title, goal: Self.nowhere, stage: Self.nowhere, story: box, status: Self.nowhere,
      timeline: Self.nowhere, hasTabs: false)
  }

  // MARK: Layout around a recorded stage

  /// Returns the height of the smallest frame that can show a recorded stage.
  func minRows(for stage: RecordedStage) -> Int {
    let titleAndTimelineRows = 2
    return stage.height + textRows(below: stage) + titleAndTimelineRows
  }

  /// Returns the rows that the card or the story needs below the stage, or 0 if it fits inside the stage.
  private func textRows(below stage: RecordedStage) -> Int {
    let width = window?.width ?? 0
    // Where the learner's screen had the lesson's text or the story among its panels, if anywhere.
    let textArea = stage.text(in: Rect(Size(width, stage.height)))
    guard let card else { return textArea == nil && showsStory ? Self.minStoryRows : 0 }
    if let textArea, height(of: card, width: textArea.width) <= textArea.height { return 0 }
    return height(of: card, width: width)
  }

  /// Gives any spare rows to the optional parts, in order of importance: the status, the goal and the tabs.
  private func layout(around stage: RecordedStage, in rect: Rect) -> Layout {
    var spareRows = rect.height - minRows(for: stage)
    func reserveIfAvailable(_ rows: Int) -> Int {
      guard rows <= spareRows else { return 0 }
      spareRows -= rows
      return rows
    }
    let isTextBelow = textRows(below: stage) > 0
    // The status borrows rows from the text below the stage. If there's no text there, reserve a row even
    // while the status is empty, so that the stage doesn't move when a message appears.
    if !isTextBelow { _ = reserveIfAvailable(1) }
    let goalHeight = reserveIfAvailable(goalRows(width: rect.width).rows.count)
    let tabHeight = reserveIfAvailable(tabRows)
    let statusHeight = card == nil ? statusRows(width: rect.width) : 0

    let (title, belowTitle) = rect.split(top: 1)
    let (goal, belowGoal) = belowTitle.split(top: goalHeight)
    let (body, timeline) = belowGoal.split(bottom: 1)
    let (stageArea, belowStage) = body.split(top: tabHeight + stage.height)
    // As in a live run, a long status covers the bottom of the picture.
    let (_, status) = body.split(bottom: statusHeight)
    let story: Rect? = isTextBelow ? belowStage.inset(bottom: statusHeight) : stage.text(in: stageArea)
    var layout = Layout(
      title: title, goal: goal, stage: stageArea, story: story ?? Self.nowhere, status: status,
      timeline: timeline, hasTabs: tabHeight > 0, recorded: stage)

    let textLeft = stage.text(in: rect)?.x ?? 0
    let isStoryInSideColumn = !isTextBelow && card == nil && textLeft > 0
    let isGoalLeftOut = goal.isEmpty && goalContent != nil
    if isGoalLeftOut, isStoryInSideColumn { moveGoalAboveStory(in: &layout) }
    return layout
  }

  /// Gives the top of the story's area to the goal and a blank row.
  private func moveGoalAboveStory(in layout: inout Layout) {
    let (goal, story) = layout.story.split(top: goalRows(width: layout.story.width).rows.count + 1)
    layout.goal = goal
    layout.story = story
  }

  // MARK: Fitted layout

  private func fittedLayout(in rect: Rect) -> Layout {
    let minHeightForGoal = 16
    let goalHeight =
      rect.height < minHeightForGoal ? 0 : min(Self.sentenceRows, goalRows(width: rect.width).rows.count)
    let statusHeight = statusRows(width: rect.width)
    let (title, belowTitle) = rect.split(top: 1)
    let (goal, belowGoal) = belowTitle.split(top: goalHeight)
    // A comparison has timelines of its own.
    let (body, timeline) = belowGoal.split(bottom: isComparing ? 0 : 1)
    let textHeight = storyAndStatusRows(in: rect, bodyHeight: body.height, statusHeight: statusHeight)
    let (stage, belowStage) = body.split(bottom: textHeight)
    let (story, status) = belowStage.split(bottom: statusHeight)
    var layout = Layout(
      title: title, goal: goal, stage: stage, story: story, status: status, timeline: timeline,
      hasTabs: tabRows > 0)
    if let card { makeRoom(for: card, in: &layout, within: belowTitle) }
    return layout
  }

  /// Returns the height of the story and the status together. Beyond their minimum, they get only rows that a
  /// full-size picture doesn't need.
  ///
  /// - Parameter bodyHeight: The rows that they share with the stage.
  private func storyAndStatusRows(in rect: Rect, bodyHeight: Int, statusHeight: Int) -> Int {
    guard showsStory else { return statusHeight }
    // A taller window allows a longer story.
    let maxRows: Int =
      switch rect.height {
      case ..<30: 5
      case ..<45: 8
      default: 12
      }
    let spareRows = bodyHeight - tabRows - ScreenLayout.fullDiagram.height - 1
    let usualRows = max(Self.sentenceRows, min(spareRows, maxRows))
    guard statusHeight > 0 else { return usualRows }
    // Grow if the status would otherwise crowd out the story.
    let storyRows = min(Self.sentenceRows, storyPane?.minRows(width: rect.width - Self.textMargins) ?? 0)
    return max(usualRows, statusHeight + storyRows)
  }

  /// Replaces the story and the status with a card. If that would squeeze the picture, the goal, the tabs and
  /// the timeline are hidden too. If the picture still doesn't fit, only its row of headlines is shown.
  private func makeRoom(for card: ReferenceCard, in layout: inout Layout, within rect: Rect) {
    let minPictureRows = 10
    let headlineRows = 1
    let replacedRows = layout.timeline.y - layout.story.y
    let cardRows = max(height(of: card, width: rect.width), replacedRows)
    layout.status = Self.nowhere
    let timelineRows = 1
    var area = rect.inset(top: layout.goal.height, bottom: timelineRows)
    var stageRows = max(0, area.height - cardRows)
    if stageRows - tabRows < ScreenLayout.fullDiagram.height {
      layout.goal = Self.nowhere
      layout.timeline = Self.nowhere
      layout.hasTabs = false
      area = rect
      stageRows = max(0, area.height - cardRows)
      if stageRows < minPictureRows { stageRows = min(headlineRows, stageRows) }
    }
    let (stage, story) = area.split(top: stageRows)
    layout.stage = stage
    layout.story = story
  }

  // MARK: Drawing

  func draw(on canvas: inout Canvas, in rect: Rect) {
    let layout = layout(in: rect)
    let (stage, story) = (layout.stage, layout.story)
    // The page states its own goal, but the rows stay reserved so that the picture holds still.
    if autoplay?.cardKind != .premise {
      goalRows(width: max(Self.textMargins + 1, layout.goal.width)).draw(
        on: &canvas, in: layout.goal.inset(left: 1, right: 1))
    }
    titleBar(width: rect.width).draw(on: &canvas, in: layout.title)
    // The status is drawn last, because it can overlap the stage.
    defer {
      canvas.fill(layout.status)
      statusBar.draw(on: &canvas, in: layout.status)
    }
    if let card { draw(card, on: &canvas, in: story) }
    guard let replayed, !stage.isEmpty else { return }
    canvas.withClip(to: stage) { drawStage(of: replayed, on: &$0, layout: layout) }
    guard !isComparing else { return }
    if card == nil {
      premisePane(in: layout).draw(on: &canvas, in: layout.premise)
      canvas.withClip(to: story) { drawStory(of: replayed, on: &$0, in: story.inset(left: 1, right: 1)) }
    }
    if let row = layout.clocks, let play = replayedRun?.play {
      var strip = ClockStrip(
        ClockAccess(play).shown ?? .off, of: play.selectableNodes, in: play.context, theme: theme)
      if !isInteractive { strip.showsKey = false }
      strip.draw(on: &canvas, in: row)
    }
    if !layout.timeline.isEmpty { replayed.timeline(theme: theme).draw(on: &canvas, in: layout.timeline) }
    theme.applyASCIIFallback(&canvas, in: rect)
  }

  /// In the player, draws a run with its tabs and focus, so that the viewer can look around. An export, a
  /// drill, a comparison or a fitted stage without tabs is drawn the plain way.
  private func drawStage(of replayed: any ReplayedAttempt, on canvas: inout Canvas, layout: Layout) {
    let run = (replayed as? ReplayedRun)?.arranged(as: layout.recorded)
    let canBeInteractive = (layout.hasTabs || layout.recorded != nil) && autoplay?.backdrop == nil
    if canBeInteractive, let cache, let run {
      run.drawForLooking(on: &canvas, in: layout.stage, theme: theme, isPlaying: isPlaying, cache: cache)
    } else {
      cache?.startFrame()
      let drill = layout.hasTabs ? (replayed as? ReplayedDrill)?.withTabs : nil
      let shown: any ReplayedAttempt = run ?? drill ?? replayed
      shown.draw(on: &canvas, in: layout.stage, theme: theme, isPlaying: isPlaying)
    }
  }

  private func text(of card: ReferenceCard, width: Int) -> TextRows {
    let maxTextWidth = 100
    let borderAndPaddingWidth = 4
    var text = TextRows(width: min(maxTextWidth, width - borderAndPaddingWidth), theme: theme)
    text.add(card.lines, theme: theme)
    return text
  }

  /// Returns the rows for a card's text and its top and bottom borders.
  private func height(of card: ReferenceCard, width: Int) -> Int {
    text(of: card, width: width).rows.count + 2
  }

  /// A card takes the status line's rows, so its border has to answer keys too.
  private var cardNote: String {
    guard status.isEmpty, isInteractive else { return status.onScreen }
    if autoplay?.hasMoreOfPage == true { return "Esc reads on" }
    return isPlaying ? "Esc continues" : ""
  }

  private func draw(_ card: ReferenceCard, on canvas: inout Canvas, in rect: Rect) {
    let (box, _) = rect.split(top: height(of: card, width: rect.width))
    canvas.withClip(to: box) { canvas in
      let frame = theme.dialogFrame(card.title, note: cardNote)
      let inside = frame.draw(on: &canvas, in: box, glyphs: theme.glyphs)
      if status.isEmpty { canvas.addButtons(forNote: frame.note, in: box) }
      text(of: card, width: box.width).draw(on: &canvas, in: inside.inset(left: 1, right: 1))
      theme.applyASCIIFallback(&canvas, in: box)
    }
  }

  private func titleBar(width: Int) -> TitleBar {
    let speedText = speed == .realTime ? nil : "\(speed.text)×"
    let notice = titleNotice
    // These widths include the gaps between the bar's parts.
    let clockWidth = 30
    let speedWidth = speedText == nil ? 0 : 7
    let noticeWidth: Int = notice.map { $0.columns + 3 } ?? 0
    let minTitleWidth = 10
    let minDetailWidth = 16
    let room: Int = width - clockWidth - speedWidth - noticeWidth

    let title = heading.title.truncated(to: max(minTitleWidth, room - minDetailWidth))
    var bar = TitleBar(title: title, isPlaying: isPlaying, now: replayed?.now ?? .zero, theme: theme)
    bar.details = [titleDetail(width: room - title.columns)]
    if autoplay?.rewinding != nil { bar.notices = ["◄◄ Rewinding"] }
    bar.showsPlayState = showsPlayState && replayed != nil && bar.notices.isEmpty
    if let notice { bar.notices.append(notice) }
    if autoplay?.isHolding == true { bar.holdLabel = card == nil ? "Holding" : "Reading" }
    bar.speed = speedText
    return bar
  }

  /// Says that this is a rerun, or how much of it has been prepared, or else that there are notes to read.
  private var titleNotice: String? {
    if replayed?.rerunNotice != nil { return "Rerun" }
    guard let preview = replayedRun?.preview else {
      guard noteCount > 0 else { return nil }
      let ownCount: Int = replayedRun?.cues.count(where: \.isNote) ?? 0
      return counted(noteCount, "note") + (ownCount < noteCount ? ", \(ownCount) here" : "")
    }
    let fractionReady = (preview.ready - .zero) / (preview.end - .zero)
    return preparationNotice(fractionReady)
  }

  /// Returns the text after the title, such as `Replay 2 of 3`, with the attempt's name if there's room.
  private func titleDetail(width: Int) -> String {
    if autoplay?.cardKind == .unrelated || autoplay?.rewinding != nil { return "Replay" }
    // The attempt's name could reveal a move that the node knows nothing about.
    if isInNodeView { return heading.place }
    let name = heading.attemptTitle
    let minNameWidth = 11
    let hasRoomForName = width - heading.place.columns >= minNameWidth
    guard hasRoomForName, !name.isEmpty, name != heading.title else { return heading.place }
    let detail = "\(heading.place): \(name)"
    guard detail.columns > width else { return detail }
    return (heading.count.map { "\($0): \(name)" } ?? detail).truncated(to: width)
  }

  private func drawStory(of replayed: any ReplayedAttempt, on canvas: inout Canvas, in rect: Rect) {
    guard !rect.isEmpty, var pane = storyPane else { return }
    if replayed.isAtEnd, let run = replayedRun {
      pane.ending = run.ending
      pane.harms = run.harms
    }
    pane.draw(on: &canvas, in: rect)
    guard pane.lines.isEmpty, pane.ending.isEmpty, pane.harms.isEmpty else { return }
    if let preview = replayedRun?.preview, preview.ready < replayed.now { return }
    let placeholder = isInNodeView ? "Nothing that this node knows of." : "Nothing yet."
    canvas.write(placeholder, at: rect.inset(left: 2).origin, style: theme.style(.muted))
  }
}
