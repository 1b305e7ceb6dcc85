import App
import Documents
import Engine
import Figures
import Incidents
import Lessons
import Panels
import Stage
import TUI

/// A learner at the console, from the page until the shift is over: their clock, their orders and their view.
struct Duty: StatusShowing, Sendable {
  private static let speeds = [1, 2, 5]
  private static let repeatNotice = "You've seen this seed before, so your result will be marked as a repeat."

  var statusText: StatusText =
    "You've been paged. Time is stopped, so look around. Or \(press: .key("l")) to go live."
  /// Whether the last key came while it was catching up.
  private var wasHurried = false
  private(set) var shift: Shift
  @Boxed private var situation: Situation
  var console: Console
  /// What the learner has done. The shift catches up with it as pending work.
  private(set) var attempt: Attempt
  /// How often the learner has undone an action, or gone back to practice.
  private(set) var rewindCount = 0
  private var performedCount = 0
  /// The shift before each action that was started in this second, and so has had no effect yet.
  private var undoStack: [Shift] = []
  /// The second that the pending work leads to.
  private var targetSecond: Int
  private var isRunning = false
  private var speedIndex = 0
  /// The part of a second that has passed, but hasn't been simulated.
  private var unspentTime = Duration.zero

  init(_ incident: Incident, attempt: Attempt) throws(DrillError) {
    let shift = Shift(incident)
    guard let situation = Situation(shift, adviceCount: attempt.adviceCount) else {
      throw DrillError("The alert \(quotedForMessage(incident.alert.id)) has to use the system \"shop\".")
    }
    if let move = shift.firstUnknown(of: attempt.moves) {
      throw DrillError("The record has an action that doesn't exist: \(quotedForMessage(move.action)).")
    }
    self.shift = shift
    self.situation = situation
    self.attempt = attempt
    targetSecond = attempt.second
    console = Console(situation)
    if targetSecond > 0 { status = "Time is stopped where you left off." }
    if isLive { status = "You've been paged, and the clock won't stop." }
    if attempt.flags.contains(.repeated) { status = Self.repeatNotice }
  }

  /// Goes back to an earlier moment of the same incident, and pauses there.
  mutating func branch(to earlier: Shift) {
    shift = earlier
    rewindCount += 1
    attempt = Attempt(moves: earlier.moves, second: earlier.second, adviceCount: attempt.adviceCount)
    performedCount = attempt.moves.count
    targetSecond = earlier.second
    isRunning = false
    undoStack = []
    console = Console(situation)
    status = "Practice from \(earlier.second) s after the page. It won't change your result."
    refresh()
  }

  var isLive: Bool { attempt.flags.contains(.live) }

  var isAnimating: Bool {
    shift.phase == .open && (isLive || isRunning && console.openGroup == nil && console.searchField == nil)
  }

  var hasPendingWork: Bool {
    shift.phase == .quiet ? !hasMissedPage : !shift.isOver && shift.second < targetSecond
  }

  /// Whether the alert should have fired long ago, which is a mistake in the incident's file.
  private var hasMissedPage: Bool {
    shift.phase == .quiet && shift.now > shift.incident.triggerTime + .seconds(Shift.timeLimit)
  }

  var report: ReferenceCard {
    let plain = PlainConsole(situation: situation)
    return ReferenceCard(
      title: "On call: \(situation.alert.title)",
      lines: plain.status + [.heading("Services")] + plain.services + plain.changes)
  }

  /// A hash of how the incident has gone, or nil until the shift has caught up with the attempt.
  var digest: UInt64? {
    guard !isCatchingUp else { return nil }
    return Digest(lines: [
      "\(shift.now.microseconds) \(shift.world.eventCount) \(situation.dashboard.failedCount)"
    ]).value
  }

  /// Catches up with the attempt, and keeps the console of each second.
  mutating func play(into replayed: inout ReplayedDrill) throws(DrillError) {
    replayed.modelVersion = shift.world.schema.description.version
    replayed.rate = 5
    replayed.goal = shift.incident.alert.goal
    replayed.showsGoal = true
    replayed.margins = (2, ConsoleScreen.barHeight + 2)
    while hasPendingWork {
      let actionCount = shift.actions.count
      advance()
      guard shift.phase != .quiet else { continue }
      try replayed.append(
        lines: Attempt(moves: shift.moves, second: shift.second, flags: attempt.flags).lines,
        fraction: Double(shift.second) / Double(max(1, targetSecond)), frame: ConsoleFrame(situation))
      replayed.tally(impact: "\(counted(situation.dashboard.failedCount, "request")) failed.")
      if shift.second == 0 { replayed.narrate("The pager went off.", as: .event) }
      for (_, action) in shift.actions.dropFirst(actionCount) {
        replayed.narrate(move: "chose \"\(action.title)\"")
      }
    }
    // Passing also takes a diagnosis, which a recording leaves out.
    replayed.possibleResults =
      if !shift.isOver { [] } else if shift.restoredSecond == nil { [.lost] } else { [.won, .lost] }
    if attempt.hasGivenUp { replayed.narrate(move: "gave up") }
    if shift.isOver { replayed.narrate(shift.ending, as: shift.restoredSecond == nil ? .failure : .success) }
  }

  // MARK: Time

  mutating func doPendingWork() {
    if hasPendingWork { advance() }
  }

  mutating func tick(_ elapsed: Duration) {
    guard isAnimating, !hasPendingWork else { return }
    unspentTime += elapsed * Self.speeds[speedIndex]
    guard unspentTime >= .seconds(1) else { return }
    // A machine that can't keep up runs slower, instead of falling ever further behind.
    unspentTime = min(unspentTime - .seconds(1), .seconds(1))
    wait(seconds: 1)
    doPendingWork()
  }

  private mutating func wait(seconds: Int) {
    targetSecond = min(max(targetSecond, shift.second) + seconds, Attempt.lastSecond)
  }

  private mutating func advance() {
    undoStack = []
    shift.advance()
    if hasMissedPage {
      status = shift.breakdown ?? "The alert never fired. Check the incident's file with `netsplit prove`."
    }
    guard shift.phase != .quiet else { return }
    while let move = attempt.moves.dropFirst(performedCount).first, move.second <= shift.second {
      performedCount += 1
      let previous = statusText
      start(move.action)
      // Someone who's resuming has seen this already.
      statusText = previous
    }
    if attempt.hasGivenUp, shift.second >= attempt.second { shift.giveUp() }
    attempt.second = max(attempt.second, shift.second)
    let hadWarning = situation.warning != nil
    refresh()
    // The warning shares a line with the status, and is newer.
    if !hadWarning, situation.warning != nil { status = "" }
  }

  private mutating func refresh() {
    situation = Situation(shift, adviceCount: attempt.adviceCount) ?? situation
    console.browser.update(situation.dashboard)
  }

  // MARK: Orders

  /// Starts an action, and returns whether it was allowed.
  @discardableResult
  private mutating func start(_ id: String) -> Bool {
    do {
      let before = shift
      try shift.perform(id)
      undoStack.append(before)
    } catch {
      status = error.description
      return false
    }
    if let action = shift.actions.last?.action {
      status = action.consequence
    }
    return true
  }

  mutating func obey(_ order: Console.Order) {
    status = ""
    console.openGroup = nil
    switch order {
    case _ where shift.isOver: status = "The incident is over."
    case .wait(let seconds): wait(seconds: seconds)
    case .togglePause: isRunning.toggle()
    case .goLive: attempt.flags.insert(.live)
    case .changeSpeed(let step):
      speedIndex = (speedIndex + step).clamped(toLast: Self.speeds.count - 1)
      status = "Speed: \(Self.speeds[speedIndex])×."
    case .open(let group):
      console.openGroup = group
      status =
        situation.actionGroups(for: console.browser.service.name).first { $0.name == group }?.summary ?? ""
    case .undo: undo()
    case .askColleague where situation.alert.advice.isEmpty: status = "This incident has no hints."
    case .askColleague:
      console.show(.advice)
      if attempt.adviceCount < situation.alert.advice.count { attempt.adviceCount += 1 }
      let isLast = attempt.adviceCount >= situation.alert.advice.count
      status = isLast ? "That's all that your colleague can think of." : "Ask again for more."
    case .perform where attempt.moves.count >= Attempt.maxMoveCount:
      status = "That's as many actions as one incident allows."
    case .perform(let id):
      guard start(id) else { break }
      attempt.moves.append(Incidents.TimedAction(second: shift.second, action: id))
      performedCount += 1
    case .giveUp:
      attempt.hasGivenUp = true
      shift.giveUp()
    }
    refresh()
  }

  private mutating func undo() {
    guard let action = shift.actions.last?.action, let before = undoStack.popLast() else {
      status = "You can undo an action only until the clock moves. An incident can't rewind."
      return
    }
    shift = before
    rewindCount += 1
    attempt.moves.removeLast()
    performedCount -= 1
    status = "Canceled: \(action.title)."
  }

  // MARK: The screen

  /// Whether it has yet to reach the page, or the point where the learner left off.
  private var isCatchingUp: Bool {
    shift.phase == .quiet || hasPendingWork && shift.second < attempt.second
  }

  private typealias Offer = Console.Offer

  private static let undoOffer = Offer("z", "undo", .undo, command: "undo")

  /// What `:wait 10` finds in the palette. The usual step is first, so that it's what `:wait` does.
  private static let waitOffers = ([Console.stepSeconds] + Array(1...Shift.timeLimit)).uniqued().map {
    Offer("", "Wait \($0) s", .wait(seconds: $0), command: "wait \($0)")
  }

  private var footerOffers: [Offer] {
    var offers = [
      Offer(".", "+\(Console.stepSeconds) s", .wait(seconds: Console.stepSeconds), command: "wait")
    ]
    if !undoStack.isEmpty { offers.append(Self.undoOffer) }
    offers.append(Offer("H", "hint", .askColleague, command: "hint"))
    if !isLive { offers.insert(Offer("space", isRunning ? "pause" : "run", .togglePause), at: 0) }
    // A result that's marked as live has to have been live all along.
    if !isLive, targetSecond == 0 {
      offers.append(Offer("l", "go live", .goLive, warning: "The clock won't stop again in this incident."))
    }
    return offers + [Offer("+ =", "faster", .changeSpeed(by: 1)), Offer("-", "slower", .changeSpeed(by: -1))]
  }

  var keymap: Keymap<Console.Order> {
    guard !isCatchingUp else { return Keymap(footer: []) }
    if let field = console.searchField {
      var keymap = Keymap(footer: Offer.input([("enter", "done"), ("esc", "cancel")]))
      keymap.offersHelp = field.text.isEmpty
      return keymap
    }
    let isSearch = !console.browser.query.isEmpty && console.openGroup == nil
    let arrows = ("up down", console.tab.selects && !isSearch ? "select" : "scroll")
    let search = Offer.input([("/", "search")])
    var footer = Offer.input([console.openGroup == nil ? arrows : ("esc", "cancel")])
    if console.tab == .logs { footer += search }
    if isSearch { footer += Offer.input([("esc", "close")]) }
    if situation.isOpen { footer += footerOffers }
    if console.tab != .logs { footer += search }
    guard situation.isOpen else { return Keymap(barHeight: ConsoleScreen.barHeight, footer: footer) }
    let (subject, offers) = console.moves(in: situation)
    // Even when it isn't on offer, undo explains itself.
    return Keymap(
      subject: subject, moves: offers, barHeight: ConsoleScreen.barHeight, footer: footer,
      others: [Self.undoOffer] + console.paletteMoves(in: situation) + Self.waitOffers)
  }

  /// Looks around. Returns false if the input has no use at the console.
  mutating func handle(_ input: Key, on size: Size) -> Bool {
    wasHurried = isCatchingUp && (wasHurried || !input.isMouse)
    if isCatchingUp { return true }
    guard console.navigate(input, situation, on: size) else { return false }
    if !input.isMouse { status = "" }
    return true
  }

  func draw(on canvas: inout Canvas, theme: Theme) {
    guard !isCatchingUp else {
      // How long the alert takes to fire depends on the cause, so the bar only approaches the end.
      let seconds = Double(shift.now.microseconds) / 1_000_000
      let detail = hasMissedPage ? status : "It's \(shift.now.timeOfDay), and you have the pager."
      return ProgressPane(
        "On call", fraction: seconds / (seconds + 30),
        detail: wasHurried && !hasMissedPage ? KeyAdvice.whileWaiting : detail, canStop: false, theme: theme
      )
      .draw(on: &canvas, in: Rect(canvas.size))
    }
    var screen = ConsoleScreen(console: console, situation: situation, size: canvas.size, theme: theme)
    if isAnimating { screen.clockState = (isLive ? "► Live " : "► ") + "\(Self.speeds[speedIndex])×" }
    screen.status = statusText
    screen.draw(on: &canvas)
  }

  // MARK: Plain mode

  mutating func introduce() -> [ProseLine] {
    while hasPendingWork { doPendingWork() }
    let next =
      shift.phase == .open ? "Time passes only while you `wait`. Type `help` for the commands." : status
    let plain = PlainConsole(situation: situation)
    let notice: [ProseLine] = attempt.flags.contains(.repeated) ? [.text(Self.repeatNotice)] : []
    return [.heading("On call: \(situation.alert.title)")] + plain.status + notice + [.text(next)]
  }

  mutating func respond(to line: String, moves: [ProseLine]) -> [ProseLine] {
    while hasPendingWork { doPendingWork() }
    let (answer, order) = PlainConsole(situation: situation, moves: moves).respond(to: line)
    guard let order else { return answer }
    var lines = answer
    let actionCount = shift.actions.count
    let typedSecond = shift.second
    while case .perform(let id) = order, shift.phase == .open, shift.isHeldUp(id) { advance() }
    if shift.second > typedSecond {
      lines.append(.text("You waited \(shift.second - typedSecond) s for a change in flight."))
    }
    obey(order)
    lines += shift.actions.dropFirst(actionCount).map {
      .text("Started: \($1.title). It takes \($1.seconds) s.")
    }
    while hasPendingWork { doPendingWork() }
    if case .wait = order { lines += PlainConsole(situation: situation).progress }
    if order == .askColleague { lines += situation.advice.map { .item($0) } }
    return lines + (status.isEmpty ? [] : [.text(status)])
  }
}
