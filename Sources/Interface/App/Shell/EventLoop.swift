import Stage
import TUI

/// Connects an `App` to a terminal and the wall clock. When idle, it blocks until a key arrives.
package struct EventLoop {
  /// The cap on one frame's elapsed time, so a run doesn't jump ahead after the process was suspended.
  private static let maxTick = Duration.milliseconds(250)
  /// How late a frame may be before a high speed is held down.
  private static let maxLag = Duration.milliseconds(70)
  /// How far apart frames are while they only show how some work is going. Any more would slow it down.
  private static let progressInterval: Duration = .milliseconds(200)
  private static let filePollInterval = Duration.milliseconds(250)
  private static let jobPollInterval = Duration.milliseconds(5)
  /// How often a lesson gets the chance to offer a hint to an idle learner.
  private static let idlePollInterval = Duration.seconds(30)
  /// The idle time after which the loop stops waking up to offer hints.
  private static let maxIdleTime = Duration.seconds(120)

  /// How soon the second digit of a node's number has to follow the first.
  private static let keySequenceInterval = Duration.seconds(1)

  /// On a shared machine, frames are this many times as far apart as they take. When the machine gets busy,
  /// everyone's animation gets coarser, which leaves time to answer their keys.
  private static let frameSpacing = 16

  /// Why the loop ended.
  package enum Exit: Equatable, Sendable {
    case quit
    case idle
    case signal(Int32)
  }

  private let clock: () -> ContinuousClock.Instant
  private let frameInterval: Duration
  private let idleLimit: Duration?
  private let sharesMachine: Bool
  private var knowsBackground = true
  /// How long the last few frames took on average, including any wait for a core.
  private var frameTime = Duration.zero
  /// Unlike `idleTime`, this ignores whether a run is playing, since an abandoned one costs the most.
  private var lastInput: ContinuousClock.Instant
  private var lastIteration: ContinuousClock.Instant
  private var lastFrame: ContinuousClock.Instant
  private var lastFileCheck: ContinuousClock.Instant
  private var lastPress: ContinuousClock.Instant
  /// Nil unless the screen has been playing ever since.
  private var lastTick: ContinuousClock.Instant?
  private var idleTime = Duration.zero
  private var needsFrame = true
  private var glide = Glide()
  private var doublePresses = DoublePressFilter()
  private var typeAhead = TypeAheadFilter()

  /// Opens something before the loop has started. If that takes long, it goes on in the background, so that
  /// the loop can show its progress.
  package static func startOpening(in app: inout App, _ open: (inout App) throws -> Void) rethrows {
    let patience = Duration.milliseconds(600)
    app.jobs.maxWait = patience
    defer { app.jobs.maxWait = nil }
    try open(&app)
    app.jobs.opensFirstScreen = true
    _ = app.jobs.addElapsed(patience)
  }

  /// Waits for whatever `startOpening` has left unfinished, if the loop isn't going to run after all.
  package static func finishOpening(in app: inout App) {
    while app.jobs.isRunning { _ = app.finishJob(within: .seconds(1)) }
    _ = app.updatePlay { play in
      play.awaitScenario()
      play.collectScenario()
      return []
    }
  }

  /// Runs the program until the learner quits or a signal ends it.
  ///
  /// - Parameters:
  ///   - maxWait: How long a key's work may block drawing before it continues in the background.
  ///   - idleLimit: How long to go on without any input; nil for no limit.
  ///   - sharesMachine: Whether a whole class is using the same cores.
  ///   - knowsBackground: Whether the terminal has said if it's dark or light.
  package static func run(
    _ app: inout App, on terminal: inout some Terminal, frameInterval: Duration = .milliseconds(33),
    maxWait: Duration = .milliseconds(50), idleLimit: Duration? = nil, sharesMachine: Bool = false,
    knowsBackground: Bool = true
  ) -> Exit {
    app.jobs.maxWait = maxWait
    defer { app.jobs.maxWait = nil }
    var loop = EventLoop(frameInterval: frameInterval, idleLimit: idleLimit, sharesMachine: sharesMachine)
    loop.knowsBackground = knowsBackground
    while true {
      guard let exit = loop.iterate(&app, on: &terminal) else { continue }
      app.close()
      app.jobs.waitForCleanup()
      return exit
    }
  }

  /// - Parameter clock: Reads the wall clock. A test can supply its own, and call `iterate` for each frame.
  init(
    frameInterval: Duration, idleLimit: Duration? = nil, sharesMachine: Bool = false,
    clock: @escaping () -> ContinuousClock.Instant = { .now }
  ) {
    self.clock = clock
    self.frameInterval = frameInterval
    self.idleLimit = idleLimit
    self.sharesMachine = sharesMachine
    let now = clock()
    lastInput = now
    lastIteration = now
    lastFrame = now
    lastFileCheck = now
    lastPress = now
  }

  /// Draws a frame if one is needed, waits for a key, advances the run, and handles the keys.
  mutating func iterate(_ app: inout App, on terminal: inout some Terminal) -> Exit? {
    if needsFrame { draw(&app, on: &terminal) }
    let timeLeft = idleLimit.map { max(.zero, $0 - (clock() - lastInput)) }
    let limits = [timeout(for: app), timeLeft, app.autosaver.retryDelay]
    let key = terminal.nextKey(within: limits.compactMap(\.self).min())
    app.autosaver.retryIfDue()
    if key == nil, timeLeft == .zero { return .idle }
    let now = clock()
    let elapsed = now - lastIteration
    lastIteration = now
    glide.age(by: elapsed)

    if key != nil {
      idleTime = .zero
      lastInput = now
    } else if !needsFrame, !app.isAnimating, !app.hasPendingWork, !app.jobs.isRunning {
      idleTime += elapsed
      app.updateScreen { $0.record(idleTime: idleTime) }
      redrawEverything(&app)
    }
    if app.isAuthoring, !app.jobs.isRunning, now - lastFileCheck >= Self.filePollInterval {
      lastFileCheck = now
      if app.reloadAuthoredFile() { needsFrame = true }
    }
    if app.jobs.isRunning {
      if app.jobs.addElapsed(elapsed) { needsFrame = true }
      if let outcome = app.finishJob(within: .zero), let exit = apply(outcome, to: &terminal) { return exit }
    } else if app.isAnimating {
      tick(&app, by: elapsed)
    } else {
      lastTick = nil
    }
    // Keys go first, or else one slow slice after another would keep them waiting.
    if app.hasPendingWork, app.isBusy || app.jobs.queuedKeys.isEmpty {
      // Work for at most one frame interval, so that the progress shows and Esc is noticed.
      repeat { app.doPendingWork() } while app.hasPendingWork && clock() - now < frameInterval
      app.updateScreen { $0.record(workTime: clock() - now) }
      if !app.hasPendingWork || clock() - lastFrame >= Self.progressInterval { needsFrame = true }
    }
    return handleKeys(startingWith: key, in: &app, on: &terminal)
  }

  private mutating func draw(_ app: inout App, on terminal: inout some Terminal) {
    terminal.setMouseReporting(app.settings.isMouseEnabled)
    // No set of colors is legible on every background, so instead of guessing, we bring our own.
    terminal.setPaintsBackground(!knowsBackground && app.settings.theme == nil)
    // A screen that has just opened doesn't know the window's size, and may play without a key.
    app.resize(to: terminal.size)
    var frame = app.frame(terminal.size)
    if app.isInMenu {
      // The nodes of a run mustn't set out from where the menu's preview had them.
      glide = Glide()
    } else {
      // A dialog may cover the nodes, and then it would move along with them.
      let mayGlide = app.settings.isMotionSmooth && !app.screens.hasDialog
      glide.apply(to: &frame, drawnWith: app.frameCache.diagram, isAllowed: mayGlide)
    }
    needsFrame = !terminal.show(frame) || glide.isMoving
    lastFrame = clock()
    doublePresses.observe(app.screen, at: lastFrame)
    if app.jobs.queuedKeys.isEmpty { typeAhead.observe(app.screens) }
    frameTime = (frameTime * 3 + min(lastFrame - lastIteration, Self.maxTick)) / 4
  }

  private mutating func tick(_ app: inout App, by elapsed: Duration) {
    // A tick that went to the background has taken several iterations.
    let sinceLastTick = lastTick.map { lastIteration - $0 } ?? .zero
    lastTick = lastIteration
    if app.play?.controller.constantSpeed?.rate ?? 1 > 1 {
      let timing = FrameTiming(actual: sinceLastTick, allowed: plannedInterval + Self.maxLag)
      app.updateScreen { $0.record(timing) }
    }
    app.tick(min(elapsed, Self.maxTick))
    needsFrame = true
  }

  /// How far apart frames should be.
  private var plannedInterval: Duration {
    max(frameInterval, sharesMachine ? min(frameTime * Self.frameSpacing, Self.maxTick) : .zero)
  }

  /// Returns how long to wait for a key, or nil to wait indefinitely.
  private func timeout(for app: App) -> Duration? {
    if app.jobs.isRunning { return Self.jobPollInterval }
    // One student's long seek mustn't take a whole core from the class.
    if sharesMachine, app.hasPendingWork, app.jobs.queuedKeys.isEmpty { return frameInterval }
    if app.hasPendingWork || !app.jobs.queuedKeys.isEmpty { return .zero }
    if app.isAnimating { return max(.zero, plannedInterval - (clock() - lastIteration)) }
    if needsFrame { return frameInterval }
    if app.isAuthoring { return Self.filePollInterval }
    return app.play?.mayOfferHint == true && idleTime < Self.maxIdleTime ? Self.idlePollInterval : nil
  }

  /// Handles every key that's waiting, so that a burst of keys costs only one frame.
  private mutating func handleKeys(
    startingWith first: Key?, in app: inout App, on terminal: inout some Terminal
  ) -> Exit? {
    while !app.isBusy, let key = app.jobs.queuedKeys.first {
      guard typeAhead.allows(key, in: app.screens) else {
        // The keys after it counted on it.
        if let notice = app.jobs.cancelWithQueuedKeys() { app.addToStatus(notice) }
        redrawEverything(&app)
        break
      }
      app.jobs.queuedKeys.removeFirst()
      if case .alt(let word) = key, !app.screens.hasTypedText {
        app.jobs.queuedKeys.insert(contentsOf: [.escape, word.key], at: 0)
      } else if let exit = apply(press(key, in: &app), to: &terminal) {
        return exit
      }
    }
    var next = first
    while var key = next {
      next = key == .escape && mayBeTyping(in: app) ? terminal.nextKey(within: .zero) : nil
      if let word = WordKey.allCases.first(where: { $0.key == next }) {
        key = .alt(word)
        next = nil
      }
      app.resize(to: terminal.size)
      switch key {
      case .terminated(let signal): return .signal(signal)
      case .resize: redrawEverything(&app)
      default: if let exit = apply(press(key, in: &app), to: &terminal) { return exit }
      }
      next = next ?? terminal.nextKey(within: .zero)
    }
    return nil
  }

  /// Returns whether Esc and a key that arrive together could be Alt and that key. While earlier keys are
  /// still being handled, it's too soon to tell, so the pair is queued, and split later if need be.
  private func mayBeTyping(in app: App) -> Bool {
    app.screens.hasTypedText || app.isBusy && (app.screens.isEditingText || !app.jobs.queuedKeys.isEmpty)
  }

  private mutating func press(_ key: Key, in app: inout App) -> LoopStep {
    // A busy app queues the key, which comes back here when it's handled.
    guard !app.isBusy else { return app.update(key) }
    if clock() - lastPress > Self.keySequenceInterval { app.endKeySequence() }
    defer { lastPress = clock() }
    return doublePresses.allows(key, in: app.screen, at: clock()) ? app.update(key) : .proceed
  }

  private mutating func apply(_ outcome: LoopStep, to terminal: inout some Terminal) -> Exit? {
    needsFrame = true
    switch outcome {
    case .proceed: break
    case .repaint: terminal.repaint()
    case .suspend: terminal.suspend()
    case .quit: return .quit
    }
    return nil
  }

  private mutating func redrawEverything(_ app: inout App) {
    app.invalidateFrame()
    needsFrame = true
  }
}

/// What the event loop should do after an update.
package enum LoopStep: Equatable, Sendable { case proceed, quit, repaint, suspend }
