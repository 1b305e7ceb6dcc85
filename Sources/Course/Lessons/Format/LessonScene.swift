import Conditions
import Documents
import Engine
import Sessions

/// A `scene` fence: the picture that a page explains. It stays up until the next run or scene.
package struct LessonScene: Equatable, Sendable {
  package enum Source: Equatable, Sendable {
    /// The end of a script, played with some settings changed.
    case script(Script, settings: [Command])
    /// An earlier run, at some moment or else at its end.
    case run(String, at: Moment?)
  }

  /// A moment that can be found in anyone's run, however they timed their moves.
  package enum Moment: Equatable, Sendable {
    /// Where the watch with this label paused the run.
    case pause(String)
    /// Where this first held.
    case condition(CheckedCondition)
  }

  /// Where a scene starts to play.
  enum Start: Equatable, Sendable {
    case time(Instant)
    case beforeEnd(Duration)
    case pause(String)
  }

  /// The name of the run that shows a scene.
  package static let runName = "scene"

  package var source: Source
  package var callout: Pause.Callout?
  /// Nil for a still.
  var start: Start?
  /// What the script runs in, if the scene shows something other than the lesson's system.
  package var scenario: Scenario?
  /// The index of its step's scenario in `Lesson.scenarios`.
  var part: Int
}

extension Lesson {
  /// Returns a run that ends at the moment a scene shows, or nil if that never happens.
  ///
  /// - Parameter playedRuns: The learner's bookmarks. If they lack the run, or theirs doesn't have the
  ///   moment,
  ///   the scene comes from the author's solution.
  package func run(of scene: LessonScene, preferring playedRuns: [Run] = []) -> Run? {
    switch scene.source {
    case .script(let script, let settings):
      var scenario = scene.scenario ?? scenarios[scene.part]
      scenario.script = sortedByPosition(scenario.script + script.commands)
      let end = script.until?.instant ?? script.commands.last?.position.instant ?? .zero
      return Run(
        name: LessonScene.runName, scenario: settings.reduce(scenario) { $0.starting(with: $1) },
        branches: Branches(end: Position(end)))
    case .run(let name, let moment):
      let model = modelRun(named: name, among: steps.flatMap(Page.pages))
      let candidates = [playedRuns.last { $0.name == name }, model].compactMap(\.self)
      guard let moment else { return candidates.first?.copy(named: LessonScene.runName) }
      for run in candidates {
        guard let position = position(of: moment, in: run, named: name) else { continue }
        return run.copy(upTo: position, named: LessonScene.runName)
      }
      return nil
    }
  }

  /// Returns when a scene starts to play, or nil if it's a still or its run has no such stretch.
  func start(of scene: LessonScene, in run: Run) -> Instant? {
    let end = run.end.instant
    let start: Instant? =
      switch (scene.start, scene.source) {
      case (.time(let time), _): time
      case (.beforeEnd(let span), _): max(.zero, end - span)
      case (.pause(let label), .run(let name, _)): position(of: .pause(label), in: run, named: name)?.instant
      default: nil
      }
    return start.flatMap { $0 < end ? $0 : nil }
  }

  private func position(of moment: LessonScene.Moment, in run: Run, named name: String) -> Position? {
    let watch: Watch? =
      switch moment {
      case .pause(let label): step(playing: name)?.watches.first { $0.label == label }
      case .condition(let condition): Watch(label: "", condition: condition, pause: Pause(message: ""))
      }
    return watch.flatMap(run.firstPosition)
  }

  /// Returns the step that plays, replays or starts a run.
  func step(playing runName: String) -> LessonStep? {
    steps.first { Page.pages(of: $0).contains { $0.runName == runName } }
  }

  /// Returns a run as it would be played by a learner who follows the author's solutions.
  func modelRun(named name: String, among pages: [Page]) -> Run? {
    guard let index = pages.firstIndex(where: { $0.runName == name }) else { return nil }
    let page = pages[index]
    switch page.task {
    case .run(let run):
      return Run(name: name, scenario: scenario(of: run), branches: Branches(end: Position(end(of: run))))
    case .replay(let replay):
      // Only earlier pages count, or two replays of each other would recurse forever.
      return modelRun(named: replay.originalName, among: Array(pages[..<index])).map {
        Session.makeReplay(of: $0, named: name, with: replay.command)
      }
    default:
      guard let solution = page.goalID.flatMap(solution) else { return nil }
      let (scenario, commands) = solution.setup(in: scenario(for: page))
      return Run(name: name, scenario: scenario, branches: Branches(commands: commands, end: solution.end))
    }
  }
}

extension Run {
  /// Returns the position at which a watch first pauses this run, or nil if it never does.
  fileprivate func firstPosition(of watch: Watch) -> Position? {
    let observer = LessonObserver(
      goal: nil, watches: [watch], learnerState: learnerState(for: [watch.condition]))
    var driver = WorldDriver(scenario, observer: observer)
    while (driver.observer as? LessonObserver)?.alert == nil, !Cancellation.isRequested {
      guard driver.world.eventCount < LessonLimits.maxEvents, driver.step(commands, limit: end) else {
        return (driver.observer as? LessonObserver)?.alert == nil ? nil : driver.position
      }
    }
    return driver.position
  }
}

/// Parses the `scene` fence.
extension LessonReader {
  mutating func scene(_ fence: DocumentSource.Fence) -> LessonScene? {
    guard fence.lines.first(where: { !$0.text.isBlankOrComment })?.text.firstKeyword == "system" else {
      return sceneInScenario(fence)
    }
    let setup = fence.lines.prefix {
      !["at", "every", "until", "play", "point"].contains($0.text.firstKeyword)
    }
    var guest = self
    defer { problems = guest.problems }
    let setupFence = DocumentSource.Fence(words: fence.words, line: fence.line, lines: Array(setup))
    guard let scenario = guest.parseScenario(in: setupFence) else { return nil }
    guest.adopt(scenario)
    var scene = guest.sceneInScenario(
      .init(words: fence.words, line: fence.line, lines: Array(fence.lines[setup.endIndex...])))
    scene?.scenario = scenario
    return scene
  }

  private mutating func sceneInScenario(_ fence: DocumentSource.Fence) -> LessonScene? {
    let problemCount = problems.count
    var earlierRun: LessonScene.Source?
    var settings: [Command] = []
    var callout: Pause.Callout?
    var start: LessonScene.Start?
    var scriptLines: [DocumentSource.Line] = []
    for line in fence.lines where !line.text.isBlankOrComment {
      let text = line.text.trimmed
      let location = SourceLocation(line.number, line.text.indent + 1)
      switch text.firstKeyword {
      case "from": earlierRun = sceneSource(text, at: location)
      case "play": start = sceneStart(text, at: location)
      case "point": callout = self.callout(inPointLine: text, at: location)
      case "set": settings += setting(text, at: location, after: "scene").map { [$0] } ?? []
      default: scriptLines.append(line)
      }
    }
    var script: Script? = Script()
    if !scriptLines.isEmpty {
      script = self.script(DocumentSource.Fence(words: fence.words, line: fence.line, lines: scriptLines))
    }
    if earlierRun != nil, !settings.isEmpty || !scriptLines.isEmpty {
      report(fence.line, 1, "a scene comes either from an earlier run or from its own script, but not both")
    }
    if case .pause = start, earlierRun == nil {
      report(fence.line, 1, "a scene with its own script has no watches, so play it from a time, such as 1s")
    }
    guard problems.count == problemCount, let script else { return nil }
    return LessonScene(
      source: earlierRun ?? .script(script, settings: settings), callout: callout, start: start, part: part)
  }

  /// Parses `from RUN`, `from RUN at LABEL` or `from RUN when CONDITION`.
  private mutating func sceneSource(_ text: String, at location: SourceLocation) -> LessonScene.Source? {
    let words = text.words
    if words.count == 2 { return .run(words[1].text, at: nil) }
    guard words.count > 3, ["at", "when"].contains(words[2].text.lowercased()) else {
      report(
        location, "write this line as from RUN, from RUN at LABEL (a watch's), or from RUN when CONDITION")
      return nil
    }
    let offset = words[3].column - 1
    let rest = text.dropFirst(offset).trimmed
    if words[2].text.spells("at") { return .run(words[1].text, at: .pause(rest)) }
    return condition(rest, at: SourceLocation(location.line, location.column + offset))
      .map { .run(words[1].text, at: .condition($0)) }
  }

  /// Parses `play from TIME`, `play from LABEL` or `play last DURATION`.
  mutating func sceneStart(_ text: String, at location: SourceLocation) -> LessonScene.Start? {
    let words = text.words
    if words.count > 2, words[1].text.spells("from"), words[2].text.first?.isLetter == true {
      return .pause(text.dropFirst(words[2].column - 1).trimmed)
    }
    do {
      var reader = try TokenReader(text, line: location.line, column: location.column)
      _ = reader.take()
      let isFromTime = try reader.choice(of: ["from", "last"]) == "from"
      let time = try reader.time()
      try reader.expectEnd()
      return isFromTime ? .time(.zero + time) : .beforeEnd(time)
    } catch {
      report([error])
      return nil
    }
  }

  /// Parses `point at TARGET "words"`.
  mutating func callout(inPointLine text: String, at location: SourceLocation) -> Pause.Callout? {
    do {
      let start = SourceLocation(location.line, location.column + "point".count)
      return try Pause.Callout(parsing: String(text.dropFirst("point".count)), at: start, scenario: scenario)
    } catch {
      report([error])
      return nil
    }
  }

  /// Reports scenes that name a run or a pause that doesn't come before them, or that would never be seen.
  mutating func checkScenes(_ steps: [LessonStep]) {
    // A fence that failed to parse might be the one that a scene refers to.
    guard problems.isEmpty else { return }
    var labelsByRun: [(run: String, labels: [String])] = []
    var showsOtherSystem = false
    for (index, step) in steps.enumerated() {
      var lines = step.blocks.compactMap { if case .scene = $0.content { $0.line } else { nil } }[...]
      let pages = Page.pages(of: step)
      if index > 0, step.part != steps[index - 1].part {
        labelsByRun = []
        if pages[0].scene == nil, !pages[0].startsRun {
          report(
            step.line, 1, "a step with a new scenario has to open with a scene, a run or a do with reset")
        }
      }
      if lines.count > pages.count(where: { $0.scene != nil }), let line = lines.last {
        report(line, 1, "a page has one scene; start a new step for another")
        continue
      }
      for page in pages {
        if page.scene != nil || page.startsRun { showsOtherSystem = page.scene?.scenario != nil }
        // Conditions are checked against the lesson's own system.
        if showsOtherSystem,
          page.task != .read || !step.watches.isEmpty || !page.prose.allSatisfy(\.liveValues.isEmpty)
        {
          report(step.line, 1, "only plain text can go with another system's scene; change the scene first")
          showsOtherSystem = false
        }
        if let scene = page.scene, let line = lines.popFirst() {
          if page.runName != nil || !page.isReadOnly {
            report(
              line, 1, "this page has a run, which would replace its scene; start a new step after the text")
          }
          check(scene, line: line, against: labelsByRun)
        }
        if let name = page.runName { labelsByRun.append((name, step.watches.map(\.label))) }
      }
    }
  }

  private mutating func check(
    _ scene: LessonScene, line: Int, against labelsByRun: [(run: String, labels: [String])]
  ) {
    guard case .run(let name, let moment) = scene.source else { return }
    guard let labels = labelsByRun.first(where: { $0.run == name })?.labels else {
      let suggestion = didYouMean(name, among: labelsByRun.map(\.run))
      report(line, 1, "no run \(quotedForMessage(name)) comes before this scene\(suggestion)")
      return
    }
    var used: [String] = []
    if case .pause(let label) = moment { used.append(label) }
    if case .pause(let label) = scene.start { used.append(label) }
    for label in used where !labels.contains(label) {
      let suggestion = didYouMean(label, among: labels)
      report(line, 1, "the step that plays \(name) has no watch \(quotedForMessage(label))\(suggestion)")
    }
  }
}
