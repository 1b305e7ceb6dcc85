import Engine
import Figures
import Sessions

/// A run to hand out: a scenario, with what it's about, where to start watching, and what should happen.
///
/// `netsplit help scenarios` describes the format.
package struct ScenarioFile: Equatable, Sendable {
  /// When a run ends if nothing says otherwise.
  package static let defaultEnd = Position(.zero + .seconds(10))

  /// Simulating this many events causes no noticeable wait.
  private static let maxQuickEvents = 500

  package var title: String?
  package var description: String?
  /// The book, paper or course that the example comes from.
  package var source: String?
  /// Something to change, from the `try` statements.
  package var suggestion: String?
  /// The scenario, including free play's traffic if the file switches it on.
  package var scenario: Scenario
  /// What it takes to look up roles such as `leader` again, for another seed or other settings.
  package var unresolved: ScenarioWithRoles?
  /// The moves that `scenario` lacks until `addDeferredMoves()`, because their roles are slow to look up.
  package private(set) var deferredMoves: [RoleMove] = []
  /// Where `play` opens, paused.
  package var opening: Position?
  /// The picture that `play` opens on, if the file chooses one.
  package var picture: PictureChoice?
  /// The position in the `until` statement.
  package var end: Position?
  package var expectations: [Expectation] = []
  /// The captions and the closing sentences, in the order written.
  package var captions: [ScenarioCaption] = []

  package init(_ scenario: Scenario, title: String? = nil, opening: Position? = nil, end: Position? = nil) {
    self.scenario = scenario
    self.title = title
    self.opening = opening
    self.end = end
  }

  /// Creates the scenario that a script is the short form of.
  package init(_ script: Script, for system: SystemEntry, seed: UInt64, settings: [Command]) {
    let scenario = Scenario(
      system: system, seed: seed, roster: system.schema.roster(with: settings),
      script: settings.map { Timed(.start, $0) } + script.commands)
    self.init(scenario.withRequestedTraffic, end: script.until)
  }

  /// Parses a file. Line numbers in diagnostics start at 1.
  ///
  /// - Parameter isRecorded: Whether the run has already happened, so that an impossible move is no error.
  package static func read(
    _ text: String, systems: Catalog, isRecorded: Bool = false, defersSlowRoles: Bool = false
  ) throws(Diagnostic) -> ScenarioFile {
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    let joined = JoinedLines(lines)
    var reader = ScenarioFileReader(joined.lines, systems: systems)
    do { return try reader.read(isRecorded: isRecorded, defersSlowRoles: defersSlowRoles) } catch {
      throw joined.locating(error)
    }
  }

  /// Adds moves that name roles, which takes simulating the run up to the last of them.
  ///
  /// - Parameter defersSlowRoles: Whether they become `deferredMoves` instead, if that would take a while.
  package mutating func add(_ moves: [RoleMove], defersSlowRoles: Bool) throws(Diagnostic) {
    if defersSlowRoles, let last = moves.map(\.position).max() {
      var driver = WorldDriver(scenario)
      guard driver.run([], to: last, maxEvents: Self.maxQuickEvents) else {
        deferredMoves = moves
        return
      }
    }
    scenario = try scenario.adding(moves)
  }

  package mutating func addDeferredMoves() throws(Diagnostic) {
    scenario = try scenario.adding(deferredMoves)
    deferredMoves = []
  }

  /// The whole run. Without `until`, it lasts 10 s, or until 2 s after the last time that the file mentions.
  package var run: Run {
    let times =
      [scenario.script.last?.position, deferredMoves.map(\.position).max(), opening]
      + expectations.map(\.position)
    let last = (times.compactMap { $0?.instant } + captions.compactMap(\.time)).max() ?? .zero
    let end = end ?? max(Self.defaultEnd, Position(last + .seconds(2)))
    return Run(name: "run", scenario: scenario, branches: Branches(end: end))
  }

  /// Returns whether a run has other moves, settings or another seed than the file's.
  package func isChanged(in run: Run) -> Bool {
    var played = run.scenario
    played.version = scenario.version
    return played != scenario || !run.commands.isEmpty
  }

  /// Returns the time from which a run differs from the file's, or nil if it doesn't.
  func firstChange(in run: Run) -> Instant? {
    var played = run.scenario
    played.version = scenario.version
    played.script = scenario.script
    guard played == scenario else { return .zero }
    let sharedCount = zip(run.scenario.script, scenario.script).prefix { $0 == $1 }.count
    // A caption at a scripted move's instant is about that move, while the viewer's own moves follow it.
    let edits = [run.scenario.script, scenario.script].compactMap { $0.dropFirst(sharedCount).first }
    let times = edits.map { max(.zero, $0.position.instant - .microseconds(1)) }
    return (times + run.commands.prefix(1).map(\.position.instant)).min()
  }

  /// Ends the run at another time, without the sentences that were written for the old end or a later moment.
  package mutating func moveEnd(to position: Position) {
    if position != run.end {
      captions.removeAll { $0.timing == .closing || $0.time ?? .zero >= position.instant }
    }
    end = position
  }

  /// The same exercise, without anything that says how it turns out.
  package var withoutAnswers: ScenarioFile {
    var file = self
    file.end = run.end
    file.captions = []
    file.expectations = []
    return file
  }

  /// The lines that keep the file in a recording.
  package var recordingLines: [String] {
    lines.filter { !$0.isEmpty }.map { RecordingText.scenarioFilePrefix + $0 }
  }

  /// The file's text, which `read` parses back to the same run. It leaves out whatever goes without saying.
  package var lines: [String] {
    let prose = [("title", title), ("description", description), ("source", source), ("try", suggestion)]
    let heading = prose.compactMap { keyword, text in text.map { "\(keyword) \(quotedText($0))" } }
    var ending = opening.map { ["open at \($0.text)"] } ?? []
    if let picture { ending.append("picture \(picture.text)") }
    ending += expectations.map { "expect \($0.text)" }
    ending += captions.map(\.text)
    if let end { ending.append("until \(end.text)") }
    return Array(
      [heading, scenario.shortestStatements, ending].filter { !$0.isEmpty }.joined(separator: [""]))
  }
}

extension Scenario {
  /// A copy with free play's traffic, if the script switches it on.
  package var withRequestedTraffic: Scenario { supplyingTraffic { $0.playground.scenarioLines } }

  /// The system's pictures for these nodes, before any of the script's settings have taken effect.
  package var pictures: PictureList { system.makeWorld(setup).pictures }

  /// The scenario as the statements of a scenario file. Each abbreviation is kept only if it reads back to
  /// the same scenario.
  fileprivate var shortestStatements: [String] {
    var target = self
    target.version = nil
    target.script = script.map { Timed($0.position, $0.content.quotedForTyping) }
    target.workload.requests = workload.requests.map(\.quotedForTyping)
    // Without a workload, the switch does nothing, but in a file, it would bring in free play's.
    if !hasWorkload {
      target.script.removeAll { [.workload(isOn: true), .workload(isOn: false)].contains($0.content) }
    }
    var lines = ScenarioText.print(target)
    if roster.clients.isEmpty { lines.insert(ScenarioFileReader.noClients, at: min(3, lines.count)) }
    func abbreviate(to candidate: [String]) {
      let file = try? ScenarioFile.read(candidate.joined(separator: "\n"), systems: Catalog([system]))
      if file?.scenario == target { lines = candidate }
    }
    if hasWorkload {
      let on = Timed(.start, Command.workload(isOn: true))
      let setup = Scenario(system: system, roster: roster, script: [on]).withRequestedTraffic.script
      let setupCount = target.script.prefix(while: setup.contains).count
      var candidate = lines.filter { !$0.hasPrefix("workload ") }
      let start = candidate.count - target.script.count
      candidate.replaceSubrange(start..<start + setupCount, with: ["set workload on"])
      abbreviate(to: candidate)
    }
    for prefix in ["seed ", "region ", "client", "nodes "] {
      abbreviate(to: lines.filter { !$0.hasPrefix(prefix) })
    }
    return lines
  }
}
