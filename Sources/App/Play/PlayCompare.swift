import Views
import Engine
import Sessions
import TUI
import Wording

/// What is looked at while two runs are compared.
struct CompareState: Sendable {
  var runs: Comparison
  /// Which run is seen where there is room for one.
  var shown = 0
}

extension Play {
  // MARK: Beginning and leaving

  mutating func compare(_ names: (String, String)?) {
    guard let (left, right) = names else {
      if !closeComparison() { status = "No comparison is open. Use :compare with the names of two runs." }
      return
    }
    guard let one = run(named: left), let other = run(named: right) else { return }
    guard one.scenario.system == other.scenario.system else {
      status = "\(left) is a run of \(one.scenario.system.name), \(right) of \(other.scenario.system.name)."
      return
    }
    isPlaying = false
    painting = nil
    // Two runs are seen from outside, by one who knows every node.
    viewpoint = nil
    progress.begin("Comparing \(left) and \(right)")
    let runs = Comparison(one, other, at: session.now) { progress.report($0) }
    comparing = CompareState(runs: runs)
    status = "Comparing \(left) and \(right). Playback keys move both. Press Esc to exit."
  }
  private mutating func run(named name: String) -> Run? {
    if name == session.name { return session.run.kept(as: name) }
    if let run = session.bookmark(named: name) { return run }
    status = "No run \(quotedForMessage(name))\(didYouMean(name, among: runNames)) (b bookmarks a run)."
    return nil
  }
  /// The names of all runs that can be compared.
  var runNames: [String] {
    session.bookmarks.map(\.name).filter { $0 != session.name } + [session.name]
  }
  /// Goes back to the present run. False when nothing is compared.
  mutating func closeComparison() -> Bool {
    guard comparing != nil else { return false }
    comparing = nil
    isPlaying = false
    status = "Back in the run \(session.name)."
    return true
  }

  // MARK: While it is shown

  /// Whether an action only looks, so that it is possible while two runs are compared.
  func reasonWhileComparing(against action: Action) -> String? {
    guard comparing != nil else { return nil }
    switch action {
    case .view(let command): return command.verb.worksWhileComparing ? nil : Self.comparingReason
    case .playOrPause, .faster, .slower, .nextPanel, .previousPanel, .prompt, .palette, .close, .leave,
      .repaint, .suspend, .leaveAtOnce:
      return nil
    case .line(let line):
      return (try? ViewCommand.parse(line))?.verb.worksWhileComparing == true ? nil : Self.comparingReason
    default: return Self.comparingReason
    }
  }
  static let comparingReason = "doesn't work while comparing: press Esc first"

  /// Lets both runs go on for so much simulated time.
  mutating func passCompared(_ span: Duration) {
    guard var state = comparing else { return }
    let before = state.runs.now
    state.runs.seek(to: before + span)
    // Where they part is worth a stop.
    if let first = state.runs.first?.instant, before < first, state.runs.now >= first {
      state.runs.seek(to: first)
      pause("The runs diverge here. Press Space to continue.")
    } else if state.runs.now >= state.runs.end {
      pause("The comparison ends here.")
    }
    comparing = state
  }

  /// Moves the playhead of both. False when nothing is compared.
  mutating func travelCompared(_ command: ViewCommand) -> Bool {
    guard var state = comparing else { return false }
    switch command {
    case .play, .pause, .speed: return false
    case .step: if !state.runs.step() { state.runs.seek(to: state.runs.end) }
    case .stepBack: _ = state.runs.stepBack()
    case .seek(.start): state.runs.seek(to: .zero)
    case .seek(.end): state.runs.seek(to: state.runs.end)
    case .seek(.instant(let time)): state.runs.seek(to: .zero + time)
    case .seek(.by(let time, let isBack)):
      state.runs.seek(to: isBack ? max(.zero, state.runs.now - time) : state.runs.now + time)
    case .mark(let isNext):
      let now = state.runs.now
      let marks = state.runs.marks
      guard let found = isNext ? marks.first(where: { $0 > now }) : marks.last(where: { $0 < now }) else {
        status = isNext ? Self.noMark(in: state.runs) : "No earlier markers."
        return true
      }
      state.runs.seek(to: found)
    default: return false
    }
    isPlaying = false
    comparing = state
    let place =
      state.runs.now == state.runs.first?.instant
      ? " The runs diverge here." : state.runs.now == state.runs.end ? " The comparison ends here." : ""
    status = "Both at \(minutes(state.runs.now)).\(place)"
    return true
  }

  /// What a comparison shows, line by line, which ends it; nothing where nothing is compared.
  mutating func takeComparison() -> [String] {
    guard let runs = comparing?.runs else { return [] }
    comparing = nil
    status = ""
    let names = "\(runs.left.name) | \(runs.right.name)"
    let differences = runs.differences.map { difference in
      "\(difference.label(in: runs.left.world.roster)): \(difference.left) | \(difference.right)."
    }
    let heading =
      differences.isEmpty
      ? "No differences at \(minutes(runs.now))." : "Differences at \(minutes(runs.now)), \(names):"
    return [partingSentence(runs), heading] + differences
  }

  /// Why there is no further mark: perhaps one run has some, at a time to which the other was not played.
  private static func noMark(in runs: Comparison) -> String {
    let later = [runs.left, runs.right].flatMap { run in
      run.marks.marks.filter { $0.instant > runs.end }.map { (time: $0.instant, name: run.name) }
    }
    guard let next = later.min(by: { $0.time < $1.time }) else { return "No later markers." }
    return "No markers before one run ends at \(clock(runs.end)) s. Only \(next.name) has one, "
      + "at \(clock(next.time)) s."
  }

  // MARK: Drawing

  func comparePane(_ theme: Theme) -> ComparePane? {
    guard let state = comparing else { return nil }
    let runs = state.runs
    let own = runs.ownCommands
    let sides = [(runs.left, own.left), (runs.right, own.right)].map {
      session, commands -> ComparePane.Side in
      var tape = TimelinePane(session, lesson: lesson, theme: theme)
      tape.least = max(runs.left.end, runs.right.end)
      if let first = runs.first?.instant { tape.marks.append(.init(first, .parting)) }
      return ComparePane.Side(
        name: session.name, own: with(commands, session.text), scene: Scene(session.world), tape: tape)
    }
    var pane = ComparePane(
      sides: sides, sentence: partingSentence(runs), differences: runs.differences,
      roster: runs.left.world.roster, theme: theme)
    pane.shown = state.shown
    return pane
  }
  /// `with set rule majority`, and how many commands more.
  private func with(_ commands: [Timed<Command>], _ text: CommandText) -> String {
    guard let first = commands.first else { return "" }
    let time = first.position.instant == .zero ? "" : " at \(seconds(first.position.instant - .zero))"
    let more = commands.count > 1 ? " and \(commands.count - 1) more" : ""
    return "with \(text.print(first.content))\(time)\(more)"
  }
  /// `The same until 4.210 s; then only in alone: n2 takes over.`
  func partingSentence(_ runs: Comparison) -> String {
    guard let first = runs.first else {
      return "Identical as far as both have run, up to \(clock(runs.end)) s."
    }
    let until =
      first.instant == .zero ? "Different from the start" : "Identical until \(clock(first.instant)) s"
    let names = (runs.left.name, runs.right.name)
    let left = Self.telling(first.left)
    let right = Self.telling(first.right)
    let nodes = first.nodes.first { $0.node != nil }
    let isWorthTelling = { (line: TraceView?) in line.map { Self.rank($0) < 3 } ?? false }
    if let node = nodes, let id = node.node, !isWorthTelling(left), !isWorthTelling(right),
      case .node(_, let field) = node.subject
    {
      let name = runs.left.world.roster.name(id)
      return "\(until); then \(name) has \(field) \(node.left) in \(names.0), \(node.right) in \(names.1)."
    }
    if let left, right.map({ Self.rank(left) <= Self.rank($0) }) ?? true {
      return "\(until); then only in \(names.0): \(left.sentence)"
    }
    guard let right else { return until + "." }
    return "\(until); then only in \(names.1): \(right.sentence)"
  }
  /// What says most of all that happened.
  private static func telling(_ lines: [TraceView]) -> TraceView? { lines.min { rank($0) < rank($1) } }
  private static func rank(_ line: TraceView) -> Int {
    switch line.kind {
    case .violation, .command: 0
    case .note: 1
    case .outcome: 2
    case .lost, .timer, .boot: 3
    default: 4
    }
  }
}
