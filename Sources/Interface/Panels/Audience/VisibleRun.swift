import Engine
import Figures
import Lessons
import Sessions
import Stage
import Stories

/// A run as its audience knows it. This is a panel's only way to the run, and the one place that decides what
/// an audience is given.
package struct VisibleRun {
  /// The current moment.
  package let world: any WorldView

  private let truth: Session
  private let known: KnownRecords
  @Boxed private var tracker: StoryTracker?
  private var story: Story? { tracker?.story }

  /// - Parameters:
  ///   - known: The records found so far. Any that are missing are looked up.
  ///   - tracker: The tracker of the story up to the playhead, if it's being told.
  package init(
    _ session: Session, for audience: Audience, _ known: KnownRecords = KnownRecords(),
    toldBy tracker: StoryTracker? = nil
  ) {
    self.tracker = tracker?.story.audience == audience ? tracker : nil
    var known = known
    known.update(from: session, for: audience)
    truth = session
    self.known = known
    world = audience.view(of: session.world, known)
  }

  /// The whole session, with its other moments and runs, or nil unless the audience may see everything.
  var session: Session? { world.audience == .everyone ? truth : nil }

  var commandText: CommandText { truth.commandText }

  /// Why the simulation has stopped for good, which the learner has to be told in any view.
  var stopReason: CommandError? { truth.world.stopReason }

  /// A number that stays the same for as long as `world`'s trace indices do. Each audience has its own.
  var generation: Int {
    let audienceNumber = world.audience.node.map { $0.index + 1 } ?? 0
    return (truth.generation << 16) + audienceNumber
  }

  /// Converts one of `world`'s trace indices to the session's, for moving the playhead there.
  package func indexInWholeTrace(_ index: Int) -> Int {
    world.audience == .everyone ? index : known.traceIndices[ifPresent: index] ?? truth.world.traceCount
  }

  /// Returns the labels of the requests whose buttons use a different verb, such as `Step t1` for `next t1`.
  func requestLabels(in lesson: LessonRun?) -> [[Word]: String] {
    allRequestLabels(in: lesson).byWords.filter { words, label in
      !label.lowercased().hasPrefix(words.first?.text ?? "")
    }
  }

  func allRequestLabels(in lesson: LessonRun?) -> RequestLabels {
    RequestLabels(in: truth.world, lesson: lesson)
  }

  // MARK: The story

  /// The story's lines, timed by the audience's clock, or nil if the story isn't being told.
  package var storyLines: [Story.Line]? {
    guard let knowledge = world as? NodeKnowledge else { return story?.lines }
    return story?.lines.map { $0.timed(by: knowledge.localTime) }
  }

  /// How things stand at the playhead, which only a global view can say.
  package var storyEnding: [String] { story?.ending(in: truth.world) ?? [] }

  var hasStory: Bool { tracker != nil }
  var concerns: Concerns? { tracker?.concerns }

  /// The tracker, which also knows what lies ahead, or nil unless the audience may see everything.
  var storyTracker: StoryTracker? { world.audience == .everyone ? tracker : nil }

  /// What has gone wrong with the learner's programs, if the audience may know.
  var programProblems: [Notice] { session?.world.programProblems ?? [] }

  // MARK: Diagrams

  /// Whether a script sends the run's requests, instead of a workload.
  var hasOnlyScriptedRequests: Bool {
    !truth.scenario.hasWorkload && truth.scenario.script.contains { $0.content.kind == .request }
  }

  /// Returns the system's own diagram, or nil if it doesn't declare one.
  func declaredDiagram(picture: PictureChoice?) -> Diagram? {
    guard var diagram = truth.world.declaredDiagram(picture: picture).map(restricted) else { return nil }
    // A rate counts the recent past, so it can't fall until some time has passed.
    for index in diagram.headlines.indices {
      guard case .rate(1..., _) = diagram.headlines[index].value, let newFault else { continue }
      diagram.headlines[index].detail = "before the \(newFault)"
    }
    return diagram
  }

  /// Whether the picture shows Lamport clocks that the nodes keep, which the engine's could contradict.
  var keepsOwnTimestamps: Bool {
    (declaredDiagram(picture: nil)?.figures.first as? SequenceFigure)?.detail == .lamportTimestamps
  }

  /// What to call the latest fault that stops traffic, if no time has passed since.
  private var newFault: String? {
    guard world.audience == .everyone else { return nil }
    let hasJustCrashed = world.roster.ids.contains {
      world.condition(of: $0) == .down && world.node($0).since == world.now
    }
    if hasJustCrashed { return "crash" }
    for number in (0..<world.landmarkCount).reversed() {
      let record = world.traceView(world.traceIndex(ofLandmark: number))
      guard record.time == world.now else { break }
      switch record.fault {
      case .freeze: return "freeze"
      case .partition, .isolate: return "partition"
      case .cut: return "cut"
      default: continue
      }
    }
    return nil
  }

  /// Returns the diagram that lists the nodes' fields.
  var nodeDiagram: Diagram { restricted(NodeDiagram(world).diagram) }

  private func restricted(_ diagram: Diagram) -> Diagram {
    switch world.audience {
    case .everyone: diagram
    case .node(let id): diagram.seen(by: id)
    }
  }

  // MARK: The lesson

  // A lesson speaks to the learner, who is outside the system, so its text and goals use the whole run.

  func page(of lesson: LessonRun) -> LessonView { LessonView(lesson, session: truth) }

  func pauseMessage(of lesson: LessonRun) -> String? { lesson.pauseMessage(in: truth) }
  func hasSetback(in lesson: LessonRun) -> Bool { lesson.setback(in: truth) != nil }
  func conditions(of lesson: LessonRun) -> [LiveCondition] { lesson.conditions(in: truth) }

  func legalMoves(in lesson: LessonRun?) -> LegalMoves {
    lesson?.legalMoves(in: truth) ?? LegalMoves(in: truth)
  }

  /// Returns what the lesson's pause is about.
  package func spotlight(of lesson: LessonRun) -> Spotlight {
    guard let pause = lesson.pause(in: truth) else { return Spotlight() }
    // The evidence for a win can be anywhere, and not only on the nodes that the pause names.
    let isWon = lesson.goal != nil && lesson.taskState == .done
    return Spotlight(on: pause, in: world, dimsOthers: !isWon && pauseMessage(of: lesson) != nil)
  }
}

extension Audience {
  fileprivate func view(of world: any World, _ known: KnownRecords) -> any WorldView {
    switch self {
    case .everyone: world
    case .node(let id): NodeKnowledge(of: id, in: world, known)
    }
  }

  /// Returns what the audience knows about one node, without scanning the trace as a `VisibleRun` does.
  package func view(of node: NodeID, in world: any World) -> NodeSnapshot {
    view(of: world, KnownRecords()).node(node)
  }
}
