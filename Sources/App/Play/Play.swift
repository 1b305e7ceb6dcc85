import Views
import Engine
import Lessons
import Sessions
import TUI
import Wording

/// Whether a run plays, and how fast.
struct PlaybackState: Sendable {
  var isPlaying = false
  var speed: Speed
  /// Real time that has passed since a frame, too short for a whole microsecond of simulated time.
  private var rest = Duration.zero

  init(speed: Speed) { self.speed = speed }

  /// How much simulated time is to pass; nil while that is too little to count.
  mutating func span(after elapsed: Duration) -> Duration? {
    rest += elapsed
    let span = speed.simulated(rest)
    guard span >= .microseconds(1) else { return nil }
    rest = .zero
    return span
  }
}

/// A partition that is being painted on the cluster.
package struct PartitionPainting: Sendable {
  /// The side of each endpoint: 0 or 1.
  var sides: [NodeID: Int]
  /// The panel that was on the stage before the cluster replaced it.
  var coveredStage: PanelID?
}

/// The lines of the prompt.
struct PromptLines: Sendable {
  /// Those that were run, oldest first.
  var entered: [String] = []
  /// The last of them that was an operation.
  var lastOperation: String?
  /// Those of a pasted text that are still to come.
  var pasted: [String] = []
}

/// A run on the screen: what is played, what is selected, its panels, and what lies over them.
package struct Play: Sendable {
  package internal(set) var session: Session
  package internal(set) var lesson: LessonRun?
  /// What comes after this lesson for the learner.
  var following: (request: Request, title: String)?
  /// The step of the lesson that was opened last.
  private var shownStep: Int?
  /// Set while the lesson's file is being written.
  var authoring: Authoring?

  private var playback: PlaybackState
  /// A recording that is only shown: nothing of it is written anywhere.
  package let isReplay: Bool
  /// How this replay differs from the run that was recorded. The title bar keeps showing it.
  var mismatch: ReplayMismatch?
  /// What had changed when this run was resumed; nil if nothing had.
  var resumeNotice: String?

  package internal(set) var selection: Selection? {
    didSet { if case .node(let id) = selection { chosenNode = id } }
  }
  /// The number of the node that was selected by its digits, until another key is pressed.
  var typedNumber: Int?
  /// The node that was selected last: what a message leaves behind that is gone.
  private var chosenNode: NodeID?
  package internal(set) var viewpoint: NodeID? {
    didSet { if viewpoint != oldValue { session.note(fog: viewpoint) } }
  }

  package internal(set) var workspace = Workspace()
  /// The partition that is being painted.
  package internal(set) var painting: PartitionPainting?
  /// The size of the screen, for what depends on how much is seen.
  package var size = Size(80, 24) { didSet { if size != oldValue { resize(from: oldValue) } } }

  /// What just happened, or why not.
  var statusLine = StatusLine(text: "")
  package internal(set) var status: String {
    get { statusLine.whole }
    set { statusLine = StatusLine(text: newValue) }
  }
  package internal(set) var overlay: Overlay?
  /// Two runs that are compared instead of one being played.
  var comparing: CompareState?
  /// What is searched for, in whatever panel has the keys.
  var searchText = ""
  /// What `y` was told last, until another key is pressed.
  var inquiry = Inquiry()
  var prompts = PromptLines()
  /// What a restart has put away, until something else is undone.
  var putAway: (session: Session, lesson: LessonRun?)?
  /// Who is told how far something long is.
  var progress = TaskProgress()
  /// Whether `reset all` was given once.
  var wasAskedToForget = false

  /// What lies over the run and takes the keys.
  package indirect enum Overlay: Sendable {
    case prompt(Prompt)
    case choice(Choice)
    case help(Help)
    case work(LongTask)
  }

  /// Free play of a scenario.
  package init(_ session: Session, isReplay: Bool = false) {
    self.session = session
    self.isReplay = isReplay
    playback = PlaybackState(speed: Self.comfortable(for: session.world, end: nil))
    selection = session.world.roster.ids.first.map(Selection.node)
    status =
      isReplay
      ? "This is a recording. Press Space to play, or < > , . to move through it."
      : "Press Space to play, c to crash a node, p to partition"
        + Self.asking(in: session.world) + "."
    refreshPanels()
  }

  /// What `i` does here, where it does anything.
  private static func asking(in world: any World) -> String {
    if world.schema.requests.isEmpty { return "" }
    return world.roster.clients.isEmpty ? ", i to query a node" : ", i to send a request"
  }

  /// A lesson, opened at a step.
  package init(_ lesson: LessonRun, _ session: Session, step: String?) {
    self.init(session)
    var run = lesson
    run.open(step: step, in: &self.session)
    begin(run)
  }

  /// A lesson that is resumed in the run that its session is in, or free play where there is none.
  package init(resuming recording: Recording, _ session: Session, _ lesson: LessonRun?) {
    self.init(session)
    if var run = lesson, let place = recording.lesson {
      run.resume(step: place.step, from: recording, in: &self.session)
      begin(run)
      speed = comfortableSpeed(until: run.runEnd ?? run.longestEnd)
      status = "Welcome back. Press Space to play, or Enter to continue."
    }
    guard let node = recording.fog.flatMap({ roster.id(named: $0) }) else { return }
    viewpoint = node
    selection = .node(node)
    refreshPanels()
  }
  private mutating func begin(_ run: LessonRun) {
    lesson = run
    workspace.focus = .lesson
    turnPage()
  }

  package internal(set) var isPlaying: Bool {
    get { playback.isPlaying }
    set { playback.isPlaying = newValue }
  }
  package internal(set) var speed: Speed {
    get { playback.speed }
    set { playback.speed = newValue }
  }
  @inline(__always) var world: any World { session.world }
  var roster: Roster { session.world.roster }
  var text: CommandText { session.text }
  /// The number of options in the page's question, or nil if it has none.
  var optionCount: Int? {
    if case .question(let question, _) = lesson?.page.task { question.options.count } else { nil }
  }

  /// Whether the page would offer a hint to somebody who does nothing for a while.
  package var waitsForIdle: Bool { overlay == nil && !isPlaying && lesson?.mayOfferHint == true }

  /// Nobody has pressed a key for so long.
  package mutating func note(idle: Duration) {
    lesson?.note(idle: idle)
    if lesson?.offersHint(in: session) == true { status = "Stuck? Press H for a hint. There's no penalty." }
  }

  // MARK: Time

  /// Whether frames follow by themselves.
  // Inlined, so that to ask copies no run: it is asked for in every frame.
  @inline(__always) package var isMoving: Bool {
    playback.isPlaying && overlay == nil && painting == nil
  }

  /// Lets real time pass while it plays.
  package mutating func tick(_ elapsed: Duration) {
    guard isMoving, var span = playback.span(after: elapsed) else { return }
    if comparing == nil, let next = quietUntil { span = min(span * Self.hurry, next - session.now) }
    pass(span, mostEvents: Self.atOnce)
  }

  /// Plays on for so much simulated time, or to where playing stops.
  mutating func pass(_ span: Duration, mostEvents: Int = .max) {
    if comparing != nil { return passCompared(span) }
    var span = span
    if let end = lesson?.playEnd { span = min(span, max(.zero, end - session.now)) }
    if isReplay { span = min(span, session.end - session.now) }
    // One that was passed over while seeking is old by now.
    _ = lesson?.takeAlert(in: &session)
    if let lesson, lesson.isTooLong(session) { return pause(lesson.tooLong) }
    // Where more happens than a frame has time for, time goes slower.
    if session.advance(to: session.now + span, mostEvents: mostEvents) == .paused {
      pause(lesson?.takeAlert(in: &session))
    }
    let wasOpen = lesson?.stage == .open
    refresh()
    if wasOpen, lesson?.stage == .done {
      pause(lesson?.runEnd == nil ? nil : "The run is over. Press Enter to continue, or < to rewind.")
      if lesson?.runEnd != nil { statusLine.repeatsPage = true }
    }
    pauseAtEnd()
    if !isPlaying { refreshPanels() }
  }

  /// Goes on to the next event or command, and says what it was.
  mutating func step() {
    isPlaying = false
    if isAtPlayEnd { return pause(endOfRun) }
    if let viewpoint { return step(toEventKnownTo: viewpoint) }
    let records = world.traceCount
    let waiting = world.nodes.map(\.waiting)
    if let end = lesson?.playEnd, session.nextTime.map({ $0 > end }) ?? true {
      session.seek(to: end)
      if session.now < end { session.advance(by: end - session.now) }
    } else if isReplay, session.now >= session.end || !session.step() {
      status = "End of the recording."
      return
    } else if !isReplay, !session.step() {
      status = playhead.stopReason ?? "Nothing else is scheduled."
      return
    }
    status = playhead.lastEvent
    // What is not handled yet leaves no record.
    if world.traceCount == records,
      let node = zip(world.nodes, waiting).first(where: { $0.waiting > $1 })?.0
    {
      status = "\(node.name) is still busy, so a message or timer is waiting in its queue."
    }
  }

  /// How many times faster a silence passes.
  private static let hurry = 6
  /// The end of a silence of more than a second on the screen, of more than five where somebody waits: then
  /// it is to be felt. Nothing is under way in it.
  var quietUntil: Instant? {
    guard let next = session.nextTime, next - session.now > speed.simulated(.seconds(1)), !world.hasFlights
    else { return nil }
    if next - session.now > speed.simulated(.seconds(5)) { return next }
    // Last, since it goes through all that was ever asked, and this is asked in every frame.
    return world.history.contains { $0.status == .pending } ? nil : next
  }

  private mutating func pauseAtEnd() {
    guard isPlaying else { return }
    if isAtPlayEnd {
      pause(endOfRun)
    } else if isReplay, session.now >= session.end {
      pause("End of the recording.")
    } else if !isReplay, session.isAtEdge, session.nextTime == nil,
      lesson?.runEnd == nil || lesson?.stage == .done
    {
      pause(
        playhead.stopReason
          ?? (world.flights.contains(where: \.isReady)
            ? "Messages are waiting. Press m to select one, then Enter to deliver it."
            : "Nothing else is scheduled. Make a move, or press > to skip ahead 1 s."))
    }
  }

  mutating func say(_ sentence: String, hint: String? = nil) {
    statusLine = StatusLine(text: sentence, hint: hint)
  }
  mutating func pause(_ sentence: String?) {
    isPlaying = false
    if let sentence { status = sentence }
  }

  /// Brings everything up to date after a change of the run: the lesson, the selection and all panels.
  /// - Parameter verb: the name of the command that changed it, where the lesson takes note of it.
  mutating func refresh(after verb: String? = nil) {
    let wasOpen = lesson?.stage == .open
    if let verb { lesson?.note(verb: verb, in: &session) } else { lesson?.refresh(&session) }
    forgetMissingNodes()
    // A message that has arrived cannot stay selected: the node is that was before it.
    if case .message(let name) = selection, !world.flights.contains(where: { $0.name == name }) {
      selection = (chosenNode ?? roster.ids.first).map(Selection.node)
    }
    refreshPanels()
    guard wasOpen, let lesson, lesson.stage == .done, lesson.goal != nil else { return }
    // Why it is right what the learner said stays to be read.
    let isSaid = verb.map(Claim.verbs.contains) ?? false
    status = (isSaid ? status + " " : "") + "Goal reached. Press Enter to continue."
    statusLine.repeatsPage = !isSaid
    // There Enter would pick an event or an operation, or deliver a message.
    if workspace.focus == .spaceTime || workspace.focus == .deliveries || isSaid { workspace.focus = .lesson }
  }

  /// Another run can have fewer nodes than the one in which a node was selected.
  private mutating func forgetMissingNodes() {
    let count = roster.count
    func isMissing(_ id: NodeID) -> Bool { id.index >= count }
    if chosenNode.map(isMissing) == true { chosenNode = nil }
    if viewpoint.map(isMissing) == true { viewpoint = nil }
    let isGone =
      switch selection {
      case .node(let id): isMissing(id)
      case .link(let link): isMissing(link.from) || isMissing(link.to)
      case .message, nil: false
      }
    if isGone { selection = roster.ids.first.map(Selection.node) }
  }

  /// The page has changed: its run may begin, its question takes the keys.
  mutating func turnPage() {
    workspace.turnPage(in: context)
    putAway = nil
    painting = nil
    // What was asked for on another page is seldom what this one is about.
    prompts.lastOperation = nil
    viewpoint = nil
    guard let lesson else { return }
    isPlaying = lesson.page.allowed?.startsPlaying == true && lesson.stage == .open && !lesson.isFinished
    workspace.isZoomed = lesson.step.isRecap && !lesson.isFinished
    openPicture(of: lesson)
    let isRun = lesson.runEnd != nil && lesson.stage == .open
    if isRun || session.now == .zero { speed = comfortableSpeed(until: lesson.runEnd ?? lesson.longestEnd) }
    // A cluster that is already running should look alive, even if single messages are hard to follow.
    if isPlaying { speed = Speed.usual.slower }
    switch lesson.page.task {
    case .goal where lesson.stage == .open || workspace.actionPanel(in: context) == .settings, .act:
      workspace.focus = workspace.actionPanel(in: context)
    case .run, .await:
      if workspace.actionPanel(in: context) == .deliveries {
        workspace.focus = workspace.actionPanel(in: context)
      }
    case .question, .contrast, .read, .goal: workspace.focus = .lesson
    }
    status = invitation(to: lesson) ?? status
    selectNode()
    refreshPanels()
  }
  /// Opens what the lesson names in the diagram's place where a step says so; what the learner chose stays
  /// until then.
  private mutating func openPicture(of lesson: LessonRun) {
    guard lesson.stepIndex != shownStep else { return }
    let isSaid = shownStep == nil || lesson.step.layout?.panels.isEmpty == false
    shownStep = lesson.stepIndex
    guard isSaid else { return }
    if let stamps = lesson.layout.stamps { send(.stampsChanged(stamps), to: .spaceTime) }
    restoreLessonStage()
  }
  /// On a new page the keys act on a node of the system again, not on what the page before was about.
  private mutating func selectNode() {
    if case .node(let id)? = selection, !roster.isClient(id) { return }
    let chosen = chosenNode.flatMap { roster.isClient($0) ? nil : $0 }
    selection = (chosen ?? roster.ids.first).map(Selection.node)
  }

  /// On a chart of work, the pieces of work are to be followed, and not the messages.
  func comfortableSpeed(until end: Instant?) -> Speed {
    let speed = Self.comfortable(for: world, end: end)
    return context.lessonPanels.contains(.gantt) && speed.simulated(.seconds(1)) < .seconds(1)
      ? .usual : speed
  }
  /// A speed at which a message can be followed, no faster than the clock, and at which a scripted run takes
  /// a minute at most.
  static func comfortable(for world: any World, end: Instant?) -> Speed {
    let nodes = world.roster.nodes.indices.map { NodeID($0) }
    // Of a single node all that there is to follow is the way of a call to it and back.
    let isAlone = nodes.count == 1
    let ends = isAlone ? Array(world.roster.ids) : nodes
    let delays = ends.flatMap { from in
      ends.filter { $0 != from }.map { world.link(from: from, to: $0).delay.typical }
    }
    let shortest = Duration.microseconds(max(1_000, delays.min() ?? 1_000))
    // Where all messages take less than 1 ms, nobody follows them: such a model is about hours or months.
    let isTooQuick = delays.max().map { $0 < 1_000 } ?? false
    var speed = isTooQuick ? .usual : Speed.showing(shortest, for: .milliseconds(isAlone ? 500 : 200))
    while speed.simulated(.seconds(1)) > .seconds(1) { speed = speed.slower }
    if let end {
      while speed.simulated(.seconds(60)) < end - .zero, speed != speed.faster { speed = speed.faster }
    }
    return speed
  }
}
