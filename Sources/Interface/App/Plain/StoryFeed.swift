import Engine
import Figures
import Panels
import Sessions
import Stories

/// Reads out a run's story in plain mode, a little at a time. It remembers what it has already said.
struct StoryFeed: Sendable {
  /// How much of a run to spell out, besides its story.
  enum Detail {
    case story
    /// Every event, unless there are too many to listen to.
    case messages
    case everyEvent
  }

  /// The most events to spell out for `messages`, and the most lines of the story to tell at once.
  private static let maxSentences = 40

  /// The story as it stood at the last call.
  private var toldLines: [Story.Line] = []
  private var audience = Audience.everyone
  private var time = Instant.zero
  private var traceCount = 0
  /// The last event that the audience knew of, which shows whether the run has been rewound or replaced.
  private var lastEvent: TraceEntry?
  /// How many responses had been checked for linearizability.
  private var checkedCount = 0

  /// Whether the last news ended by spelling out the run's latest event.
  private(set) var endedWithLatestEvent = false

  /// Passes over everything that has happened so far.
  mutating func skip(in play: inout PlayScreen) {
    bringUpToDate(&play)
    let run = play.controller.visibleRun
    toldLines = run.storyLines ?? []
    audience = run.world.audience
    time = run.world.now
    traceCount = run.world.traceCount
    lastEvent = traceCount > 0 ? run.world.traceView(traceCount - 1) : nil
    endedWithLatestEvent = false
  }

  /// Returns sentences for what has happened since the last call, or none if the run was rewound or replaced.
  ///
  /// - Parameter omitsMove: Whether to leave out the learner's latest move, because it has been echoed.
  mutating func news(in play: inout PlayScreen, detail: Detail, omitsMove: Bool = false) -> [String] {
    let earlier = self
    skip(in: &play)
    let run = play.controller.visibleRun
    guard earlier.isContinued(in: run.world), !play.context.isPredictionOpen else { return [] }
    let sharedCount = zip(earlier.toldLines, toldLines).prefix { $0 == $1 }.count
    let oldLines = earlier.toldLines[sharedCount...]
    let lines = toldLines[sharedCount...].filter { !oldLines.contains($0) }
    func isEchoed(_ record: Int) -> Bool {
      omitsMove && play.world.origin(ofRecord: record) == .learner
    }
    let unheard = lines.filter { $0.entry.command == nil || !isEchoed($0.entry.record) }
    var sentences = Self.sentences(for: unheard, replacing: oldLines, after: earlier.time, in: play)
    var footnotes: [String] = []
    let events = earlier.traceCount..<traceCount
    if detail == .everyEvent || detail == .messages && events.count <= Self.maxSentences {
      // The story has better words for a move or a response.
      let covered = Set(lines.filter(\.isAboutItsRecord).flatMap { [$0.entry.record, $0.last.record] })
      let spelledOut = events.map { (run.indexInWholeTrace($0), $0) }.filter { record, index in
        // A request that starts at its own node is served at once, which only says the same again.
        let isRestatement = covered.contains(record - 1) && run.world.traceKind(index) == .serve
        return !covered.contains(record) && !isEchoed(record) && !isRestatement
      }
      sentences = spelledOut.map { ($0, run.world.traceView($1).timedSentence) } + sentences
      sentences.sort { $0.record < $1.record }
      endedWithLatestEvent = !events.isEmpty && !sentences.isEmpty
    } else {
      if detail == .messages {
        footnotes.append("That was \(groupedText(events.count)) events. Type events to list the latest.")
      }
      let omitted = sentences.indices.dropFirst(Self.maxSentences / 4).dropLast(Self.maxSentences / 4)
      if sentences.count > Self.maxSentences {
        sentences.replaceSubrange(
          omitted, with: [(0, "(\(counted(omitted.count, "more line")). Type story details for them all.)")])
      }
    }
    let breaches = play.controller.storyTracker?.story.firstBreaches ?? []
    if play.isFreePlay, audience == .everyone,
      breaches.contains(where: { breach in lines.contains { $0.count == 1 && $0.entry == breach.first } })
    {
      footnotes.append("Type why to find out what broke the guarantee.")
    }
    return sentences.map(\.text) + footnotes
  }

  /// Words the lines that are new or have changed since a time, each with its place in the trace.
  private static func sentences(
    for lines: [Story.Line], replacing oldLines: ArraySlice<Story.Line>, after time: Instant,
    in play: PlayScreen
  ) -> [(record: Int, text: String)] {
    lines.map { line in
      let isRepeat = line.count > 1 && oldLines.contains { $0.entry.isSame(as: line.entry) }
      // A condition is only told once it has lasted, but it's dated by when it began.
      let isBackdated = line.time < min(time, line.entry.timeTold)
      // A tally can span several moves, and mustn't come before one whose failures it counts.
      let isTally = line.tally != nil && line.count > 1
      return (
        record: isTally ? line.last.record : line.entry.record,
        text: sentence(for: line, isOngoing: isRepeat || isBackdated, in: play)
      )
    }
    .sorted { $0.record < $1.record }
  }

  private func isContinued(in world: any WorldView) -> Bool {
    world.audience == audience && world.traceCount >= traceCount
      && lastEvent.map { world.traceView(traceCount - 1) == $0 } != false
  }

  /// Finishes the work that the screen would spread over several frames.
  private mutating func bringUpToDate(_ play: inout PlayScreen) {
    play.catchUpStory()
    guard play.isFreePlay, let tracker = play.controller.storyTracker, tracker.needsLinearizabilityCheck
    else {
      return
    }
    let responseCount = play.world.history.count { $0.returned != nil }
    defer { checkedCount = responseCount }
    // The report gives up on a hard history long before the story tracker would.
    guard responseCount != checkedCount,
      GuaranteeReport(play.world).violations.contains(where: {
        $0.guarantee == Violation.linearizabilityGuarantee
      }),
      let breach = tracker.linearizabilityBreach(in: play.world)
    else { return }
    play.catchUpStory(adding: breach)
  }

  /// Words a line for someone who can't see its color.
  ///
  /// - Parameter isOngoing: Whether it began before the last news.
  static func sentence(for line: Story.Line, isOngoing: Bool = false, in play: PlayScreen) -> String {
    let problem: Problem? = play.controller.storyTracker?.story.problem(on: line)
    let isBreach: Bool = problem?.isBreach == true && problem?.concern.isUnpromisedHarm == false
    let label = isBreach && play.controller.audience == .everyone ? ", a guarantee broke" : ""
    // A tally has its own times.
    if line.tally != nil, line.count > 1 { return line.text }
    return "\(isOngoing ? "Since" : "At") \(timestampText(line.time))s\(label): \(line.text)"
  }
}

extension Story.Line {
  /// Whether the line retells its trace record, as opposed to only happening at the same moment.
  fileprivate var isAboutItsRecord: Bool {
    switch kind {
    case .move, .response: true
    default: false
    }
  }
}

extension TraceEntry {
  /// The event as plain mode spells it out.
  var timedSentence: String {
    let time = "At \(timestampText(time))s"
    return switch command {
    case .fault, .call: "\(time) command: \(text)."
    case .set, nil: "\(time) \(sentence)"
    }
  }
}

extension StoryFeed.Detail {
  /// Returns how much plain mode says as time passes. It spells out the messages wherever the screen is about
  /// them, and when a lesson shows what one node knows.
  init(for play: PlayScreen) {
    if case .describeCurrentEvent = play.lastOutcome {
      self = .everyEvent
      return
    }
    let figures = play.world.declaredDiagram(picture: play.controller.picture)?.figures ?? []
    let showsMessages =
      play.lesson != nil && play.controller.audience != .everyone || play.world.isManualScheduling
      || play.workspace.stage == .spaceTime
      || play.lesson?.layout.panels.contains { PanelID(named: $0) == .spaceTime } == true
      || figures.contains { $0 is SequenceFigure }
    self = showsMessages ? .messages : .story
  }
}
