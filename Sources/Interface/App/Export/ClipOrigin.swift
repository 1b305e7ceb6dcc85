import Documents
import Engine
import Figures
import Lessons
import Sessions

/// Where an attempt comes from, which gives a clip its first and last words. Its text has markup.
struct ClipOrigin {
  private(set) var premise: [String] = []
  /// The moment that the premise describes, if it's a scenario that opens partway through.
  private(set) var premiseTime: Instant?
  /// How to try it. The viewer has none of the exporter's files, so this only names what's built in.
  private(set) var invitation = ""
  /// Whether the premise explains the opening settings, so that the clip can skip them.
  private(set) var explainsSetup = true

  init(of drill: ReplayedDrill) {
    let record = drill.recorded
    let isOnCall = record.kind == .onCall
    premise = [
      isOnCall
        ? "A simulated service is failing, and whoever is on call has to find out why."
        : "A system design interview, in which the design has to run in a simulator."
    ]
    if let goal = drill.goal { premise.append("**Goal:** \(goal)") }
    let fileName = record.subject + (isOnCall ? DocumentKind.alert : .brief).suffix
    let isBuiltIn = Self.course(for: []).documents(withSuffix: fileName).contains {
      $0.split(separator: "/").last == fileName[...]
    }
    invite(to: record.kind.rawValue + (isBuiltIn ? " \(record.subject) --seed \(record.seed)" : ""))
  }

  init(of run: ReplayedRun) {
    let scenario = run.finished.scenario
    let system = run.play.world.schema.description
    premise = ["\(system.title), with \(counted(scenario.roster.nodes.count, "node"))."]
    guard run.fitsScenario else {
      invite(to: run.play.isPartOfDrill ? "interview" : "lab")
      return
    }
    invite(to: "play \(system.name)")
    let course = Self.course(for: [scenario.system])
    if let lesson = run.play.lesson {
      describe(lesson, attemptedIn: run, of: course)
      return
    }
    if let goal = run.goalParagraph {
      premise = (run.page?.paragraphs ?? premise) + [goal]
      return
    }
    let example = course.examples.first {
      (try? $0.file(systems: course.systems))?.scenario.hasSetup(of: scenario) == true
    }
    if let example { invite(to: "play \(example.id)") }
    let open = run.play.controller.scenarioFile
    let file = open?.file ?? (try? example?.file(systems: course.systems))
    let isChanged = open?.isChanged(in: run.finished) ?? !run.finished.branches.commands.isEmpty
    if let file, let description = file.description, !isChanged, file.opening?.instant ?? .zero <= run.end {
      premise = [description]
      premiseTime = file.opening?.instant
    } else if Scenario(playground: scenario.system, seed: scenario.seed).hasSetup(of: scenario) {
      premise = [system.summary]
      if scenario.seed != 1 { invite(to: "play \(system.name) --seed \(scenario.seed)") }
    } else {
      explainsSetup = false
    }
    if let experiment = run.play.controller.experiment, experiment.commands == run.finished.branches.commands,
      let index = run.play.world.playground.experiments.firstIndex(where: { $0.title == experiment.title })
    {
      premise.append("**Experiment:** \(experiment.title).")
      invitation += ", then press E and \(index + 1)"
    }
  }

  private mutating func describe(_ run: LessonRun, attemptedIn attempt: ReplayedRun, of course: LessonLibrary)
  {
    let header = run.lesson.header
    if let watched = attempt.watched {
      premise = ["This is \(watched.phrase(callingOwnRun: "the same attempt"))."]
    } else if !attempt.usesLessonWords, let page = attempt.page {
      premise = page.paragraphs
    } else if attempt.goal != nil, attempt.usesLessonWords,
      let introduction = GoalAccount(of: run, attemptedIn: attempt.finished)?.introduction
    {
      premise = [introduction]
    } else if !header.subtitle.isEmpty {
      premise.insert("**\(header.subtitle)**", at: 0)
    }
    if let goal = attempt.goal { premise.append("**Goal:** \(goal)") }
    guard course.path(of: header.id) != nil else { return }
    invite(
      to: run.lesson.challenge == nil ? "learn \(header.id) --step \(run.step.id)" : "challenges \(header.id)"
    )
  }

  private mutating func invite(to arguments: String) { invitation = "`netsplit \(arguments)`" }

  /// Returns the course that every copy of netsplit has, with the examples for these systems.
  private static func course(for systems: [SystemEntry]) -> LessonLibrary {
    var paths = LessonSearchPaths(environment: [:], workingFolder: "/", hasBuiltIn: true)
    paths.includesOwnFiles = false
    return LessonLibrary(paths, systems: Catalog(systems), panels: [])
  }
}

extension Scenario {
  fileprivate func hasSetup(of other: Scenario) -> Bool {
    seed == other.seed && roster == other.roster && script == other.script
  }
}
