import Engine
import Figures
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// The live picture of the lesson or system that's selected in the menu.
///
/// It loads in the background once the selection has rested, so it never holds up a key. It stops after a
/// while, so an idle menu uses no CPU.
struct MenuPreview: Sendable {
  enum Subject: Equatable, Sendable {
    case lesson(id: String)
    case system(String)
    case example(path: String)
  }

  private enum State {
    case waiting
    case loading(Job<RunController?>)
    case ready(RunController)
    case failed
  }

  // These are all wall-clock times.
  static let loadDelay = Duration.milliseconds(60)
  /// How much of the run is skipped, so that the first picture already has something to show.
  private static let headStart = Duration.seconds(3)
  static let playTime = Duration.seconds(20)

  private static let maxEventsPerFrame = 500

  let subject: Subject
  private var state = State.waiting
  private var age = Duration.zero

  init(of subject: Subject) { self.subject = subject }

  /// Whether `advance` still has something to do.
  var isAnimating: Bool {
    switch state {
    case .waiting, .loading: true
    case .ready(let run): run.isPlaying
    case .failed: false
    }
  }

  /// Loads or plays the preview for a span of wall-clock time. With reduced motion, it's a still picture.
  mutating func advance(by elapsed: Duration, library: LessonLibrary, isMotionSmooth: Bool) {
    age += elapsed
    switch state {
    case .waiting where age >= Self.loadDelay:
      state = .loading(Job { [subject] _ in Self.load(subject, from: library) })
    case .loading(let job):
      guard var loaded = job.takeOutput(within: .zero) else { return }
      loaded?.playback.setPlaying(isMotionSmooth)
      state = loaded.map(State.ready) ?? .failed
      age = .zero
    case .ready(var run):
      // Give up the other reference first, or every frame would copy the run.
      state = .waiting
      run.restartIfFinished()
      if let span = run.simulatedTime(for: elapsed) {
        _ = run.advance(by: span, maxEvents: Self.maxEventsPerFrame)
      }
      if age >= Self.playTime { run.playback.pause() }
      state = .ready(run)
    case .waiting, .failed: break
    }
  }

  private static func load(_ subject: Subject, from library: LessonLibrary) -> RunController? {
    let scenario: Scenario?
    var file: ScenarioFile?
    switch subject {
    case .system(let name): scenario = library.systems[name].map { Scenario(playground: $0, seed: 1) }
    case .lesson(let id): scenario = (try? library.lesson(id)).map { addingWorkload(to: $0.scenario) }
    case .example(let path):
      file = try? ScenarioFile(at: path, systems: library.systems)
      scenario = file?.scenario
    }
    guard var run = scenario.map({ RunController(Session($0), mode: .free) }) else { return nil }
    let span = run.session.world.playground.simulatedTime(in: headStart)
    _ = run.session.advance(
      to: file?.opening?.instant ?? .zero + span, maxEvents: LessonLimits.maxEvents)
    return run
  }

  /// Returns a lesson's scenario under its system's workload. The lesson's own runs would give away the
  /// answers to its questions.
  private static func addingWorkload(to scenario: Scenario) -> Scenario {
    let playground = Scenario(playground: scenario.system, seed: scenario.seed)
    let roster = scenario.roster
    var result = scenario
    result.workload = playground.workload
    result.workload.requests = playground.workload.requests.compactMap { request in
      guard case .call(let sender, let words) = request else { return nil }
      // The lesson may have given its clients other names.
      let substitute = roster.clients.isEmpty ? nil : roster.clients[sender.index % roster.clients.count].name
      let id = roster.id(named: playground.roster.name(sender)) ?? substitute.flatMap(roster.id(named:))
      return id.map { .call($0, words) }
    }
    return result
  }

  /// The run as it is now, or nil until it has loaded.
  var world: (any World)? { if case .ready(let run) = state { run.session.world } else { nil } }

  func pane(theme: Theme, cache: DiagramCache) -> any Pane {
    PreviewPane(world: world, theme: theme, cache: cache)
  }
}

/// Draws a run's stage, or leaves its place empty while the run is loading.
private struct PreviewPane: Pane {
  let world: (any World)?
  let theme: Theme
  let cache: DiagramCache

  func draw(on canvas: inout Canvas, in rect: Rect) {
    guard let world else { return }
    let backdrop = cache.backdrop(of: StagePane(previewOf: world, theme: theme), in: rect)
    backdrop.draw(world.inFlightMessages, on: &canvas)
  }
}
