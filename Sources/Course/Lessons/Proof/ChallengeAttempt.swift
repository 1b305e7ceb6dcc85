import Conditions
import Engine
import Sessions

/// A run of a challenge that `netsplit prove` plays, judged by the same observer as a learner's.
struct ChallengeAttempt {
  /// How many times a run's goal is checked between events, as it is on every frame for a learner.
  private static let checkCount = 50

  let scenario: Scenario
  /// The moves that the system accepted. None come after the win.
  private(set) var moves: [Timed<Command>] = []
  private var driver: WorldDriver
  private let checkInterval: Duration
  private let maxEvents: Int

  /// - Parameter end: When the run will end.
  init(_ goal: Goal, in scenario: Scenario, until end: Instant, maxEvents: Int) {
    self.scenario = scenario
    self.maxEvents = maxEvents
    checkInterval = max(.milliseconds(1), .microseconds(end.microseconds / Int64(Self.checkCount)))
    driver = WorldDriver(
      scenario, observer: LessonObserver(goal: goal, watches: [], learnerState: LearnerState()))
  }

  var world: any World { driver.world }
  var wonAt: Instant? { observer?.goalPosition?.instant }
  /// Whether the goal can no longer be reached.
  var isLost: Bool { observer?.setback != nil }
  private var observer: LessonObserver? { driver.observer as? LessonObserver }
  private var isOver: Bool { wonAt != nil || isLost || world.eventCount >= maxEvents }

  /// Plays up to a position, unless the run is won, lost or out of events first.
  mutating func advance(to target: Position) {
    while !isOver {
      let stop = min(target, Position(world.now + checkInterval))
      driver.run([], to: stop, maxEvents: maxEvents)
      if var observer {
        observer.checkGoal(in: world)
        driver.observer = observer
      }
      if stop == target { return }
    }
  }

  /// Plays up to a move's position and makes the move, unless the run is over or the system refuses it.
  mutating func make(_ move: Timed<Command>) {
    advance(to: move.position)
    if !isOver, (try? driver.submit(move.content)) != nil { moves.append(move) }
  }
}
