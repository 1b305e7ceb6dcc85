import Engine
import Figures
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// Plays a recording's attempts, one after another.
package struct ReplayScreen: Screen {
  private typealias Loaded = Result<any ReplayedAttempt, ReplayError>

  private static let speeds = Speed.all.filter { (0.1...10).contains($0.rate) }
  /// How many presses of an arrow key cross the timeline.
  private static let scrubSteps = 20

  @Boxed package private(set) var recording: LoadedRecording
  package var status = ""
  private(set) var attemptIndex = 0
  private var autoplay: Autoplay?
  /// Simulates the attempt in the background, so that keys still work.
  private var job: Job<Loaded>?
  private(set) var failure: ReplayError?
  private var isPlaying: Bool
  private var speed = Speed.realTime
  private var isScrubbing = false
  /// Whether the viewer stepped forward to the playhead, and so has chosen which of its moves are made.
  private var hasStepped = false
  private var picker: SettingPicker?
  private var notices: NoticeDialog?

  init(_ recording: LoadedRecording, isPlaying: Bool = true) {
    self.isPlaying = isPlaying
    self.recording = recording
    open(attempt: 0)
  }

  var replayed: (any ReplayedAttempt)? { autoplay?.replayed }
  private var run: ReplayedRun? { replayed as? ReplayedRun }
  private var isComparing: Bool { replayed is ReplayedComparison }
  private var isAtEnd: Bool { replayed?.isAtEnd == true }
  private var hasNextAttempt: Bool { !isComparing && attemptIndex + 1 < recording.attempts.count }

  // MARK: Loading and time

  package var hasPendingWork: Bool { job != nil }
  package var isAnimating: Bool { isPlaying && autoplay != nil && picker == nil && notices == nil }

  private mutating func open(attempt index: Int) {
    attemptIndex = index
    load { [recording] progress in
      Result { () throws(ReplayError) in try recording.simulate(attempt: index, progress: progress) }
    }
  }

  private mutating func load(_ work: @escaping @Sendable (JobProgress) -> Loaded) {
    job = Job(work)
    hasStepped = false
    autoplay = nil
    failure = nil
    // Most attempts are ready at once, and a progress bar would only flicker.
    finishLoading(within: .milliseconds(100))
  }

  package mutating func doPendingWork() { finishLoading(within: .milliseconds(10)) }

  private mutating func finishLoading(within timeout: Duration) {
    guard let loaded = job?.takeOutput(within: timeout) else { return }
    job = nil
    switch loaded {
    case .success(let replayed): autoplay = Autoplay(replayed)
    case .failure(let error): failure = error
    }
    notices = run?.testFailure.map { NoticeDialog([$0]) }
  }

  package mutating func tick(_ elapsed: Duration) {
    guard isAnimating else { return }
    autoplay?.tick(speed.simulatedTime(in: elapsed))
    if !hasNextAttempt {
      isPlaying = !isAtEnd
    } else if autoplay?.isFinished == true {
      open(attempt: attemptIndex + 1)
    }
  }

  // MARK: Input

  package enum Action: Sendable {
    case togglePlaying, startOver, goToEnd
    case step(isForward: Bool)
    case scrub(isForward: Bool)
    case skip(by: Int)
    case changeSpeed(isFaster: Bool)
    case takeOver, pickSetting, showNotices, endComparison
  }

  package var keymap: Keymap<Action> {
    if picker != nil || notices != nil {
      return Keymap(footer: Binding.input(picker == nil ? NoticeDialog.footer : Picker.footer))
    }
    let leave = Binding("q esc", "back", request: .openMenu)
    let skips = [("[", -1), ("]", 1)].map {
      Binding($0, recording.attempts.count > 1 ? "attempt" : "jump", .skip(by: $1))
    }
    guard autoplay != nil else { return Keymap(barHeight: 1, footer: skips + [leave]) }
    var footer = [
      Binding("space", isPlaying ? "pause" : "play", .togglePlaying),
      Binding(",", "step", .step(isForward: false)), Binding(".", "step", .step(isForward: true)),
    ]
    footer += skips
    if let run, run.play.lesson == nil { footer += Binding.input([("tab", "view")]) }
    footer += [
      Binding("left", "scrub", .scrub(isForward: false)), Binding("right", "scrub", .scrub(isForward: true)),
      Binding("+ =", "faster", .changeSpeed(isFaster: true)),
      Binding("-", "slower", .changeSpeed(isFaster: false)),
      Binding("0 home", "start over", .startOver), leave,
    ]
    return Keymap(
      moves: moves.filter { $0.refusal == nil }, barHeight: 1, footer: footer,
      others: moves + [Binding("end", "go to the end", .goToEnd)])
  }

  private var moves: [Binding] {
    guard !isComparing else {
      return [Binding("esc", "Back to the recording", .endComparison)] + Binding.input([("tab", "Other run")])
    }
    var moves = [Binding("enter", "Take over from here", .takeOver)]
    if let run, run.play.world.hasPrograms {
      moves[0] = moves[0].disabled(
        "Opening a recording never starts a program. To go on, run: netsplit play RECORDING -- COMMAND")
      if !run.notices.isEmpty { moves.append(Binding("!", "What went wrong", .showNotices)) }
    } else if run?.play.world.schema.parameters.isEmpty == false {
      moves.append(Binding("R", "Replay with a setting changed", .pickSetting))
    }
    return moves + [Binding("X", "Export", request: .exportReplay)]
  }

  package mutating func perform(_ action: Action, on size: Size) -> [Request] {
    status = ""
    let (now, end) = (replayed?.now ?? .zero, replayed?.end ?? .zero)
    switch action {
    case .togglePlaying:
      if !isPlaying, isAtEnd, !hasNextAttempt { startOver() }
      isPlaying.toggle()
    case .startOver: startOver()
    case .goToEnd: pause(at: end)
    case .step(let isForward):
      isPlaying = false
      hasStepped = isForward
      autoplay?.replayed.step(isForward: isForward)
    case .scrub(let isForward):
      let stride = (end - .zero) / Self.scrubSteps
      pause(at: isForward ? now + stride : now - min(stride, now - .zero))
    case .skip(let offset): skip(by: offset)
    case .changeSpeed(isFaster: true): speed = Self.speeds.first { $0.rate > speed.rate } ?? speed
    case .changeSpeed(isFaster: false): speed = Self.speeds.last { $0.rate < speed.rate } ?? speed
    case .takeOver: return takeOverRequest.map { [$0] } ?? []
    case .pickSetting: picker = run.map { SettingPicker($0.settings) }
    case .showNotices: notices = run.map { NoticeDialog($0.notices) }
    case .endComparison:
      autoplay = (replayed as? ReplayedComparison).map { Autoplay($0.original) }
      isPlaying = false
    }
    return []
  }

  package mutating func handle(_ input: Key, on size: Size) -> [Request]? {
    if picker != nil || notices != nil {
      updateDialog(input, in: Self.area(on: size))
    } else if case .mouse(let mouse) = input {
      scrub(with: mouse, in: Self.area(on: size))
    } else {
      guard look(input, on: size) else { return nil }
      status = ""
    }
    return []
  }

  private var takeOverRequest: Request? {
    guard let run else { return (replayed as? ReplayedDrill).map { .openDrill(.practice($0.record)) } }
    let isOwn = recording.isOwn && recording.attempts[attemptIndex].inheritedCount == 0
    let part = run.recordingSoFar(in: recording, keepsOpeningMoves: hasStepped)
    return .takeOver(part, isOwn: isOwn, hasLostLesson: run.hasLostLesson)
  }

  /// Goes to another attempt or, if there's only one, to another line of its narration.
  private mutating func skip(by offset: Int) {
    if recording.attempts.count == 1, let replayed {
      let times = replayed.narration.map(\.time)
      let time = offset < 0 ? times.last { $0 < replayed.now } : times.first { $0 > replayed.now }
      return pause(at: time ?? (offset < 0 ? .zero : replayed.end))
    }
    guard recording.attempts.indices.contains(attemptIndex + offset) else {
      status = "This is the \(offset < 0 ? "first" : "last") attempt."
      return
    }
    if isAtEnd, !hasNextAttempt { isPlaying = true }
    open(attempt: attemptIndex + offset)
  }

  private mutating func startOver() {
    hasStepped = false
    autoplay?.replayed.seek(to: .zero)
    autoplay = replayed.map(Autoplay.init)
  }

  private mutating func pause(at time: Instant) {
    isPlaying = false
    hasStepped = false
    autoplay?.replayed.seek(to: time)
  }

  /// Returns false if the key doesn't change the view.
  private mutating func look(_ key: Key, on size: Size) -> Bool {
    if var both = replayed as? ReplayedComparison, key == .tab || key == .backTab {
      _ = both.comparison.highlightOtherRun()
      autoplay?.replayed = both
      return true
    }
    guard var run, run.play.lesson == nil,
      key.digit != nil || [.tab, .backTab, .up, .down, .pageUp, .pageDown].contains(key)
    else { return false }
    run.look(with: key, on: size)
    autoplay?.replayed = run
    return true
  }

  private mutating func scrub(with mouse: Mouse, in area: Rect) {
    let row = area.split(bottom: 1).1
    if mouse.action != .drag { isScrubbing = mouse.action == .press && row.contains(mouse.point) }
    guard isScrubbing, let timeline = replayed?.timeline(theme: Theme()) else { return }
    pause(at: timeline.time(at: mouse.point.x, in: row))
  }

  private mutating func updateDialog(_ key: Key, in area: Rect) {
    if notices?.handle(key, in: area).isEmpty == false { notices = nil }
    if key == .escape || key == .character("q") { picker = nil }
    guard let setting = picker?.handle(key, in: area), let run else { return }
    picker = nil
    isPlaying = true
    load { .success(ReplayedComparison(of: run, with: setting, progress: $0)) }
  }

  // MARK: Drawing

  /// Returns what's left above the action bar and the footer.
  private static func area(on size: Size) -> Rect { Rect(size).inset(bottom: 2) }

  package func draw(on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    let area = Self.area(on: canvas.size)
    var view = ReplayView(recording: recording, attemptIndex: attemptIndex, replayed: replayed, theme: theme)
    view.isPlaying = isAnimating
    view.speed = speed
    view.status = status.isEmpty ? joinedNotices(recording.damage, run?.remark) ?? "" : status
    view.draw(on: &canvas, in: area)
    if let job {
      ProgressPane(
        recording.title, fraction: job.progress.current.fraction, detail: "Preparing the replay.",
        theme: theme
      )
      .draw(on: &canvas, in: area)
    }
    if let failure {
      let box = area.centered(Size(60, 6))
      var text = TextRows(width: box.width, theme: theme)
      text.add(failure.description, style: theme.style(.waiting))
      text.draw(on: &canvas, in: box)
    }
    if picker != nil || notices != nil { canvas.dim(in: area, theme.palette.dimmed) }
    picker?.pane(theme: theme).draw(on: &canvas, in: area)
    notices?.pane(theme: theme).draw(on: &canvas, in: area)
  }
}
