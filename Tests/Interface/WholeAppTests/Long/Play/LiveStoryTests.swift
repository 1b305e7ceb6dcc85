import Engine
import Lessons
import Sessions
import Stories
import Systems
import TUI
import TestSupport
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The story in free play: its last lines, its tab, the pause at a breach, and the explanation.
@Suite struct LiveStoryTests {
  private static let healTime = Instant.zero + .seconds(3)

  /// Returns a run that's about to lose a write, or that has lost it if `isOver`.
  private func splitBrain(isOver: Bool = false, _ size: Size = Size(80, 24)) throws -> PlayScreen {
    let steps = ViewExamples.lostWriteSteps
    return try ViewExamples.Recipe(steps: isOver ? steps : steps.dropLast()).play(size)
  }

  private func press(_ keys: String, _ play: inout PlayScreen) {
    for key in Key.list(keys) { _ = play.update(key) }
  }

  private func run(_ lines: [String], _ play: inout PlayScreen) {
    for line in lines { _ = play.run(line: line) }
  }

  /// Plays until the run pauses, or for two simulated seconds.
  private func watch(_ play: inout PlayScreen) {
    run(["speed 1", "play"], &play)
    for _ in 0..<8 where play.isAnimating { play.tick(.milliseconds(250)) }
  }

  private func finishWork(_ play: inout PlayScreen) {
    while play.hasPendingWork { play.doPendingWork() }
  }

  private func breach(in play: PlayScreen) throws -> StoryEntry {
    try #require(play.controller.storyTracker?.story.firstBreaches.first?.first)
  }

  @Test(arguments: [(["crash n1"], false), (["crash n1", "crash n2", "crash n3"], true)])
  func `a cost is amber only while it grows`(_ faults: [String], isAmber: Bool) throws {
    var play = try PlayScreen.free("raft")
    run(["seek 50ms", "fire n1 election", "seek 500ms"] + faults + ["seek 1200ms"], &play)
    finishWork(&play)
    let screen = play.renderScreen()
    let row = try #require(screen.rows.firstIndex { $0.contains("had no working leader") })
    #expect((screen[Point(12, row)].style == Theme().style(Stage.Role.waiting)) == isAmber)
  }

  @Test func `the story and the picture count the same failures during playback`() throws {
    var play = try PlayScreen.free("shop", Size(120, 36))
    run(["seek 100ms", "crash lb1", "seek 2600ms"], &play)
    finishWork(&play)
    run(["speed 1", "play"], &play)
    var totals: Set<Substring> = []
    for _ in 0..<10 {
      play.tick(.milliseconds(30))
      let counts = play.renderScreen().rows.joined().matches(of: /(\d+) requests failed/).map(\.1)
      #expect(counts.count == 2 && counts.first == counts.last, "\(counts)")
      totals.formUnion(counts)
    }
    #expect(totals.count > 3)
  }

  /// Returns how often the screen shows a sentence, however it's wrapped.
  private func count(of text: String, in play: PlayScreen) -> Int {
    let letters = play.renderScreen().rows.joined().filter(\.isLetter)
    return letters.ranges(of: text.filter(\.isLetter)).count
  }

  // MARK: The last lines

  @Test(arguments: [Size(80, 24), Size(120, 35), Size(200, 60)])
  func `the picture holds still, and the newest line is whole under a status that relies on it`(_ size: Size)
    throws
  {
    var play = try splitBrain(isOver: true, size)
    let newest = try #require(play.controller.visibleRun.storyLines?.newest)
    play.status = ""
    #expect(play.layout[.diagram] == (try PlayScreen.free("heartbeat-failover", size)).layout[.diagram])
    for length in [1, 20, 40, 60] {
      var line = StatusLine(text: StatusText(String(repeating: "word ", count: length)))
      if size.height == 24 { line.textBesideStory = line.text }
      play.show(.status(line))
      #expect(count(of: newest.text, in: play) == 1, play.report("with a status of \(length) words"))
    }
  }

  @Test(arguments: ["kafka", "raft", "heartbeat-failover"])
  func `how things stand is told in whole sentences`(_ system: String) throws {
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: system), seed: 1)
    run(["pause", "seek 300ms", "crash n1", "crash n2"], &play)
    var costCount = 0
    for _ in 0..<6 {
      run(["seek +250ms"], &play)
      finishWork(&play)
      let impact = play.context.episodes.last?.impact
      for status in ["", "A status takes one of the story's rows."] {
        play.status = status
        let rows = play.renderScreen().cropped(to: try #require(play.layout[.latestLines])).rows
        let text = rows.joined().split(separator: " ").joined(separator: " ")
        #expect(!text.contains("…") && (text.isEmpty || text.hasSuffix(".")), play.report(status))
        let costs = (impact?.harms ?? []) + (impact?.briefHarms ?? [])
        if costs.contains(where: text.hasPrefix) { costCount += 1 }
      }
    }
    #expect(costCount > 0)
  }

  // MARK: Pausing

  @Test(arguments: [Size(80, 24), Size(70, 20)])
  func `playback stops at a breach, says so once, and never stops there again`(_ size: Size) throws {
    var play = try splitBrain(size)
    watch(&play)
    let breach = try breach(in: play)
    #expect(!play.isAnimating && play.session.now == breach.time && play.session.isAtLatest)
    #expect(count(of: breach.text, in: play) == 1, play.report("at the breach"))
    #expect(play.renderScreen().buttons.contains { $0.key == Key(LatestLines.whyKey) })
    watch(&play)
    #expect(play.isAnimating)
    run(["pause", "seek 3s"], &play)
    watch(&play)
    #expect(play.isAnimating && play.session.now > breach.time)
  }

  @Test func `a step or a move that breaks a guarantee says so`() throws {
    var play = try splitBrain()
    for _ in 0..<100 where !play.visibleStatusLine.isPause { press(".", &play) }
    #expect(play.session.now == (try breach(in: play)).time)

    play = try PlayScreen.free("heartbeat-failover")
    run(["set persist off", "seek 1s", "op west write cart book", "seek 2s", "crash n1", "crash n2"], &play)
    run(["play", "crash n3"], &play)
    let text = try breach(in: play).text
    #expect(!play.isAnimating && play.status.contains(text))
  }

  @Test func `a node's view neither stops nor explains`() throws {
    var play = try splitBrain()
    run(["node-view n2"], &play)
    watch(&play)
    #expect(play.isAnimating)
    press("W", &play)
    #expect(play.storyController.state.explanation == nil && play.workspace.focus == .story)
    #expect(count(of: "was saved", in: play) == 0)
  }

  @Test func `a history is checked in the background, and a result for another run is dropped`() throws {
    var play = try PlayScreen.free("replicated-register")
    run(["set write_back off", "seek 1s", "op west write seat free", "seek 2s", "cut n1>n3"], &play)
    run(
      ["cut n1>n2 kind store", "seek 3s", "op west write seat taken", "seek 5s", "op west read seat"], &play)
    run(["seek 7s", "op east read seat", "seek 8s"], &play)
    var undone = play
    finishWork(&play)
    let text = try breach(in: play).text
    #expect(play.visibleStatusLine.isPause && play.status.contains(text))

    undone.doPendingWork()
    press("z", &undone)
    finishWork(&undone)
    run(["seek 9s"], &undone)
    #expect(undone.controller.storyTracker?.story.problems.filter(\.isBreach) == [])
    #expect(!undone.hasPendingWork, "no operation has finished since the last check")
  }

  // MARK: The tab

  @Test func `a jump keeps the whole story and the way back`() throws {
    var play = try splitBrain(isOver: true)
    let (end, lost) = (play.session.now, try breach(in: play))
    press("tab home down", &play)
    let cursor = try #require(play.workspace.storyCursor)
    press("enter", &play)
    #expect(play.session.now == cursor.time && play.layout[.diagram] != nil)
    #expect(count(of: lost.text, in: play) == 0)
    press("tab", &play)
    #expect(play.workspace.storyCursor == cursor && count(of: lost.text, in: play) == 1)
    press("end enter", &play)
    #expect(play.session.now == end && play.storyController.state.bookmark == nil)
  }

  @Test func `a search selects a line, a click jumps to one, and the events are one key deeper`() throws {
    var play = try splitBrain(isOver: true, Size(120, 35))
    press("tab", &play)
    run(["find HEALED"], &play)
    #expect(play.workspace.storyCursor?.time == Self.healTime)
    let row = try #require(play.renderScreen().rows.firstIndex { $0.contains("cut off n1 and west") })
    play.click(Point(20, row))
    #expect(play.session.now == .zero + .seconds(1))
    #expect(!play.layout.tabs.panels.contains(.events))
    press("tab A", &play)
    #expect(play.layout.tabs.current == .events && play.layout[.events] != nil)
  }

  @Test func `a lost write has a marker`() throws {
    var play = try splitBrain(isOver: true)
    let time = try breach(in: play).time
    let markers = TimelinePanel().pane(in: play.context, Theme()).markers
    #expect(markers.filter { $0.kind == .violation }.map(\.time) == [time])
    press("[", &play)
    #expect(play.session.now == time)
    press("[ ]", &play)
    #expect(play.session.now == time)
  }

  // MARK: The explanation

  @Test func `an explanation fits in 80x24, survives a jump, and replays with the fix`() throws {
    var play = try splitBrain(isOver: true)
    press("W", &play)
    #expect(play.isExplaining && play.storyController.state.explanation?.steps.isEmpty == false)
    finishWork(&play)
    let explanation = try #require(play.storyController.state.explanation?.breach)
    let needless = try #require(explanation.verdicts.last?.moves.first)
    for text in [explanation.problem.worst.text] + explanation.advice {
      #expect(count(of: text, in: play) == 1, play.report("in the summary: \(text)"))
    }
    press("enter", &play)
    for text in [explanation.problem.worst.text, needless.text] + explanation.advice {
      #expect(count(of: text, in: play) == 1, play.report(text))
    }
    press("down enter tab", &play)
    #expect(play.isExplaining && play.session.now == explanation.steps.first?.time)
    press("R enter", &play)
    watch(&play)
    run(["seek end"], &play)
    let runs = try #require(play.controller.mode.comparison?.runs)
    #expect(!runs.left.world.lostWrites.isEmpty && runs.right.world.lostWrites.isEmpty)
    press("esc", &play)
    #expect(play.isExplaining)
    play.course.lessonTitle = { $0 }
    #expect(
      play.update(.character("O")) == [
        .openLesson(try #require(play.storyController.state.explanation?.lesson), step: nil)
      ])
  }

  @Test func `the key for the clocks shows them from an explanation too, and Tab goes back`() throws {
    var play = try splitBrain(isOver: true)
    press("W L", &play)
    #expect(play.clockRow != nil && !play.isExplaining)
    press("tab", &play)
    #expect(play.isExplaining)
  }

  @Test func `an explanation refuses the moves that it hides, and closes to the view that it covered`() throws
  {
    var play = try splitBrain(isOver: true)
    let moves = play.session.movesSoFar
    for (opening, closing) in [("", "q"), ("tab", "esc"), ("tab", "q")] {
      press(opening, &play)
      let stage = play.workspace.stage
      press("W c f r w h j k", &play)
      #expect(play.isExplaining && play.dialog == nil && play.session.movesSoFar == moves)
      press(closing, &play)
      #expect(!play.isExplaining && play.workspace.stage == stage)
    }
  }

  @Test func `an explanation is dropped when the run changes`() throws {
    var play = try splitBrain(isOver: true)
    press("W", &play)
    try #require(play.storyController.state.explanation != nil)
    press("z", &play)
    #expect(play.storyController.state.explanation == nil && !play.storyController.isWorking)
  }

  // MARK: Episodes

  /// Returns a run in which the cluster lost its majority for two seconds, and has just got it back.
  private func outage(_ size: Size = Size(80, 24)) throws -> PlayScreen {
    var play = try PlayScreen.free("raft", size)
    run(
      ["seek 1s", "crash n1", "crash n2", "crash n3", "seek 3s", "restart n1", "restart n2", "seek 4s"], &play
    )
    play.status = ""
    return play
  }

  private func freshEpisodes(in play: PlayScreen) throws -> [Story.Episode] {
    Array(EpisodeList(try #require(play.controller.storyTracker), in: play.world))
  }

  @Test func `an explanation still says how things stand once its reruns are done`() throws {
    var play = try PlayScreen.free("token-ring", Size(120, 35))
    run(["seek 1s", "crash n1", "seek 6s"], &play)
    press("W", &play)
    finishWork(&play)
    let ending = try #require(play.controller.visibleRun.storyEnding.first)
    #expect(play.isExplaining && count(of: "Now " + ending, in: play) == 1, play.report(ending))
  }

  @Test func `an outage's cost is under the picture and in the tab, but not in a node's view`() throws {
    var play = try outage(Size(120, 35))
    let harm = try #require(try freshEpisodes(in: play).last?.impact.harms.first)
    #expect(count(of: harm, in: play) == 1, play.report(harm))
    #expect(play.renderScreen().buttons.contains { $0.key == Key(LatestLines.whyKey) })
    press("tab home", &play)
    #expect(count(of: harm, in: play) == 1, play.report(harm))
    for line in ["node-view n1", "why", "view cluster"] {
      run([line], &play)
      #expect(play.context.episodes.isEmpty && count(of: harm, in: play) == 0, play.report(line))
    }
  }

  @Test func `a status of two lines never pushes out the button that asks why`() throws {
    var play = try splitBrain(isOver: true)
    for length in [0, 1, 20] {
      play.status = String(repeating: "word ", count: length)
      let buttons = play.renderScreen().buttons
      #expect(buttons.contains { $0.key == Key(LatestLines.whyKey) }, play.report("\(length) words"))
    }
  }

  @Test func `a key or a search unfolds the details`() throws {
    var play = try outage(Size(80, 24))
    press("tab", &play)
    let folded = StoryListing(play.context, showsDetails: false)
    let detail = try #require(play.context.run.storyLines?.last { folded.hides($0.entry) })
    let screen = play.renderScreen().rows
    press("F", &play)
    #expect(play.renderScreen().rows != screen)
    press("F", &play)
    #expect(play.renderScreen().rows == screen)
    play.search = PanelSearch(text: detail.text)
    play.send(.find(isNewSearch: true), to: .story)
    #expect(count(of: detail.text, in: play) > 0, play.report(detail.text))
    press("F", &play)
    #expect(play.workspace.storyCursor.map(folded.hides) != true)
  }

  @Test func `the episodes follow the playhead, and the selected one is explained`() throws {
    var play = try PlayScreen.free("heartbeat-failover")
    let moves = [1, 13, 25].flatMap { ["seek \($0)s", "freeze n3 for 1ms"] }
    for line in moves + ["seek 26s", "seek 14s", "crash n1", "seek 15s", "undo"] {
      run([line], &play)
      #expect(play.context.episodes == (try freshEpisodes(in: play)), "after \(line)")
    }
    for (keys, seconds) in [("W", 13), ("esc tab home W", 1)] {
      press(keys, &play)
      let start = play.storyController.state.explanation?.episode.span.lowerBound
      #expect(start == .zero + .seconds(seconds), play.report(keys))
    }
  }

  @Test(.long)
  func `an outage shows its impact at once, and then what-ifs that can be watched`() throws {
    var play = try outage()
    let harm = try #require(try freshEpisodes(in: play).last?.impact.harms.first)
    press("W", &play)
    #expect(play.isExplaining && count(of: harm, in: play) == 1, play.report(harm))
    finishWork(&play)
    let rows = try #require(play.storyController.state.explanation?.whatIfs?.rows)
    try #require(rows.count > 1)
    for size in [Size(80, 24), Size(120, 35), Size(200, 60)] {
      play.size = size
      for text in [harm] + rows.map({ String($0.title.prefix(16)) }) {
        #expect(count(of: text, in: play) > 0, play.report(text))
      }
    }
    run(["why replay \(rows.count - 1)"], &play)
    let runs = try #require(play.controller.mode.comparison?.runs)
    #expect(runs.right.run.commands == rows.last?.run.commands && runs.now >= .zero + .seconds(1))
    #expect(try runs.now <= #require(runs.firstDifference).instant)
    let reused = play.controller.mode.comparison
    let impacts = [reused, RunComparison(runs, reusing: nil, progress: nil)].map { comparison in
      var comparison = comparison
      _ = comparison?.seek(to: runs.end)
      return comparison?.impacts.sentences
    }
    #expect(impacts[0]?.isEmpty == false && impacts[0] == impacts[1])
  }

  @Test func `a setting that has had no effect is no divergence`() throws {
    var play = try PlayScreen.free("raft")
    run(["seek 500001us", "set restriction off", "seek 700ms"], &play)
    let changed = play.session.run
    try #require(changed.commands.count == 1)
    var original = Run(name: "original", scenario: changed.scenario)
    original.extend(to: changed.end)
    #expect(Sessions.Comparison(original, changed).firstDifference == nil)
  }

  // MARK: Lessons and drills

  @Test func `a lesson tells the story only on request, and never names a safeguard`() throws {
    var play = PlayScreen(try .sample(.failover), step: "break")
    #expect(play.controller.storyTracker == nil && !play.layout.tabs.panels.contains(.story))
    press("W", &play)
    #expect(play.layout[.story] != nil && play.storyController.state.explanation == nil)
    run(["previous"], &play)
    #expect(play.controller.storyTracker == nil && play.layout[.story] == nil)
  }

  @Test func `a lesson can hide the story up to a puzzle, but not after it`() throws {
    let lesson = try Lesson.parse(
      SampleLesson.failover.text().replacing("```do\n", with: "```do\nstory: hidden\n"))
    for (step, isHidden) in [("hook", true), ("break", true), ("check", false)] {
      var play = PlayScreen(lesson, step: step)
      run(["why"], &play)
      #expect((StoryAccess(play).refusal != nil) == isHidden, "\(step)")
      #expect(!isHidden || play.controller.storyTracker == nil, "\(step)")
    }
  }

  @Test func `there's no story during a prediction or in a drill`() throws {
    var drill = try splitBrain(isOver: true)
    drill.isPartOfDrill = true
    let prediction = try PlayScreen.reaching("predict", of: .sample(.failover), where: \.isQuestionOpen)
    for var play in [drill, prediction] {
      run(["view story", "why", "focus story"], &play)
      #expect(
        play.controller.storyTracker == nil && play.layout[.story] == nil && play.layout[.latestLines] == nil)
    }
  }
}
