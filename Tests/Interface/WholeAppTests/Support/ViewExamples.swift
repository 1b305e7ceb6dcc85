import Engine
import Foundation
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// A full-screen example of every view, each reached with the commands and keys that a user would enter.
enum ViewExamples {
  /// A run, including any dialog, or the course menu.
  enum Content {
    case play(PlayScreen)
    case menu(MenuView)

    func draw(on canvas: inout Canvas, theme: Theme) {
      switch self {
      case .play(var play):
        play.size = canvas.size
        PlayView(play, theme: theme).draw(on: &canvas)
      case .menu(let menu): MenuPane(menu, theme: theme).draw(on: &canvas, in: Rect(canvas.size))
      }
    }
    func canvas(_ size: Size, _ theme: Theme = Theme()) -> Canvas {
      var canvas = Canvas(size)
      draw(on: &canvas, theme: theme)
      return canvas
    }
  }

  /// The input that leads to a view.
  struct Recipe: Sendable {
    var system = "heartbeat-failover"
    /// The step of the sample lesson to open; nil for free play.
    var lessonStep: String?
    /// Each step is a command, such as `:seek 2s`, or a space-separated list of keys.
    var steps: [String]
    /// Whether another suite already has golden files for this view.
    var isCoveredElsewhere = false

    func play(_ size: Size) throws -> PlayScreen {
      var play = try makePlay()
      play.size = size
      for step in steps {
        if step.hasPrefix(":"), !step.hasPrefix(": ") {
          _ = play.run(line: String(step.dropFirst()))
          continue
        }
        for word in step.split(separator: " ") { _ = play.update(try #require(Key(String(word)), "\(word)")) }
        while play.storyController.isWorking { play.doPendingWork() }
      }
      return play
    }
    private func makePlay() throws -> PlayScreen {
      if let lessonStep { return PlayScreen(try .sample(.failover), step: lessonStep) }
      return try PlayScreen.free(system)
    }
  }

  private static let partitionSteps = [
    ":seek 2s", ":partition n1 west | n2 n3 east", ":seek 4s", ":op west write cart book",
    ":op east write cart lamp", ":seek 5s",
  ]

  private static let staleReadSteps = [
    ":seek 1s", ":partition n1 west | n2 n3 east", ":seek 3s", ":op west write cart book", ":seek 3500ms",
    ":op east write cart lamp", ":seek 4s", ":op east read cart", ":seek 5s", ":op west read cart",
    ":seek 6s",
  ]

  static let lostWriteSteps = [
    ":seek 500ms", ":freeze n3 for 200ms", ":seek 1s", ":partition n1 west | n2 n3 east", ":seek 2s",
    ":op west write cart book", ":seek 3s", ":heal", ":seek 4s",
  ]

  private static func lesson(_ step: String, _ steps: String...) -> Recipe {
    Recipe(lessonStep: step, steps: steps)
  }

  static let recipes: [String: Recipe] = [
    "ring": Recipe(steps: partitionSteps),
    "ring-kv": Recipe(
      system: "replicated-kv", steps: [":seek 1s", ":op user write greeting bye", ":seek 1012ms"]),
    "row": Recipe(system: "udp-and-tcp", steps: [":seek 310ms", "m o", ":seek 510ms", "m u"]),
    "inspect-node": Recipe(steps: partitionSteps + [":focus inspector", "down down down"]),
    "inspect-link": Recipe(
      steps: partitionSteps + [":select n1>n2", ":link n1-n2 200ms loss 5%", ":focus inspector", "down"]),
    "inspect-message": Recipe(steps: [":seek 1005ms", "m", ":focus inspector", "down"]),
    "found": Recipe(steps: partitionSteps + [":view events", ":find promote"]),
    "story": Recipe(steps: lostWriteSteps + ["tab up up"]),
    "why": Recipe(steps: lostWriteSteps + ["W down"]),
    "verdict": Recipe(steps: staleReadSteps + [":focus history"]),
    "branches": Recipe(
      steps: partitionSteps + [":seek 3s", ":crash n3", ":seek 5s", ":seek 2500ms", ":freeze n2", ":seek 4s"]
    ),
    "fog": Recipe(steps: partitionSteps + ["3 v"]),
    "faults": Recipe(
      steps: [
        ":cut n1>n2", ":clog n2>n3 for 9s", ":link n1-n3 200ms loss 5%", ":freeze n3", ":clock n2 +400ms",
        ":seek 1005ms", "m o d", ":slow n1 10",
      ]),
    "painting": Recipe(steps: partitionSteps + ["h p 2"]),
    "prompt": Recipe(steps: partitionSteps + [": c r a"]),
    "completion": Recipe(steps: partitionSteps + [": c r a s h space"]),
    "mistake": Recipe(steps: partitionSteps + [": c r a s h space n 9 enter"]),
    "choice": Recipe(steps: partitionSteps + ["E down"]),
    "move-menu": Recipe(steps: partitionSteps + ["1 k right"]),
    "dial": Recipe(steps: partitionSteps + ["a down"]),
    "keys": Recipe(steps: partitionSteps + ["? down"]),
    "palette": Recipe(steps: partitionSteps + ["? p a r"]),
    "work": Recipe(steps: [":seek 2s", ":seek 10h"]),
    "lesson-page": lesson("hook"),
    "lesson-question": lesson("predict", "2 down down down"),
    "lesson-goal": lesson("break", "H", ":partition n1 west | n2 n3 east", ":seek 2s"),
    "lesson-contrast": lesson("rule", "2 down down down enter enter"),
    "space-time": Recipe(steps: partitionSteps + ["tab tab A left left enter"], isCoveredElsewhere: true),
    "space-time-turned": Recipe(
      steps: partitionSteps + [":view space-time turned"], isCoveredElsewhere: true),
    "bars": Recipe(
      system: "two-phase-commit", steps: [":seek 1s", ":op ana transfer 100", ":seek 2s", ":view bars"]),
    "compare": Recipe(
      steps: partitionSteps + [
        ":bookmark alone", ":replay alone as majority with set rule majority", ":compare alone majority",
      ], isCoveredElsewhere: true),
  ]

  /// The name of every example, including the two states of the course menu.
  static let names = recipes.keys.sorted() + ["menu", "menu-first"]

  static func content(_ name: String, _ size: Size) throws -> Content {
    switch name {
    case "menu": return .menu(TextScenes.menu())
    case "menu-first": return .menu(TextScenes.firstLaunchMenu)
    default:
      var play = try #require(recipes[name]).play(size)
      // Stop partway, so that the progress bar is visible.
      if name == "work" {
        for _ in 0..<20 { play.advanceLongTask() }
      }
      return .play(play)
    }
  }
}

/// Compares every view with its golden file.
@Suite(.long)
struct ViewTests {
  /// The views whose golden files no other suite checks.
  static let goldenNames = ViewExamples.recipes.filter { !$0.value.isCoveredElsewhere }.keys.sorted()

  @Test(arguments: goldenNames) func `every view matches its golden file`(_ name: String) throws {
    try Golden.checkScene(named: "view-\(name)", sizes: [Size(80, 24)]) {
      try ViewExamples.content(name, $0).canvas($0, $1)
    }
  }
}
