import Lessons
import Sampling
import TUI
import Testing

@testable import App

/// Every goal is written for 80x24 and won there, so what that window shows is the state that it needs.
@Suite(.long)
struct GoalVisibilityTests {
  /// Something that 80x24 shows, and a bigger window doesn't.
  private struct Loss {
    let step: String?
    let size: Size
    let missing: String
    let report: String
  }

  private typealias KnownLoss = (id: String, step: String, sizes: [Size], labels: [String], reason: String)

  /// A window for each layout, including the narrowest that has the lesson in a column.
  private static let sizes = [Size(80, 40), Size(100, 30), Size(116, 28), Size(120, 35), Size(200, 60)]

  /// Labels that a goal is known to lose at some sizes.
  private static let knownLosses: [KnownLoss] = [
    (
      "gossip", "still", sizes.filter { $0 != Size(80, 40) }, ["gossip"],
      "The arrows of recent gossip are optional, and fewer of them fit with their full labels."
    ),
    (
      "storing-the-web", "thrice", [Size(80, 40), Size(120, 35)], ["m21", "m22", "m23"],
      "These tasks' bars are a column shorter here, which is too short for their names."
    ),
  ]

  /// The lessons with known losses are among these, so that CI notices when one has been fixed.
  private static let examples =
    ["unreliable-networks"] + knownLosses.map(\.id)

  @Test(arguments: Sample.of((Lesson.allIDs + examples).uniqued(), examples: examples))
  func `a bigger window shows all the state of a goal that 80x24 does`(_ id: String) throws {
    let lesson = try AppFlowTests.Home().app().library.lesson(id)
    var losses: [Loss] = []
    for step in lesson.steps {
      for (index, page) in Page.pages(of: step).enumerated() {
        guard case .goal = page.task else { continue }
        var play = PlayScreen(lesson, step: step.id, isPreview: true)
        if index != play.lesson?.pageIndex { play.turnPage(.to(page: index)) }
        let reproduction = "netsplit learn \(id) --step \(step.id), page \(index + 1)"
        losses += self.losses(in: play, reproduction)
        losses += self.losses(in: HintedSolution(from: play).play, "\(reproduction), solved")
      }
    }
    for known in Self.knownLosses where known.id == id {
      let labels = known.labels.map { "the label \"\($0)\"" }
      func isExempt(_ loss: Loss) -> Bool {
        loss.step == known.step && known.sizes.contains(loss.size) && labels.contains(loss.missing)
      }
      let exempt = losses.filter(isExempt)
      let advice: Comment = "Remove what no longer applies from this exemption: \(known.reason)"
      #expect(known.sizes.filter { !exempt.map(\.size).contains($0) } == [], advice)
      #expect(labels.filter { !exempt.map(\.missing).contains($0) } == [], advice)
      losses.removeAll(where: isExempt)
    }
    for loss in losses { Issue.record("Missing \(loss.missing): \(loss.report)") }
  }

  private func losses(in small: PlayScreen, _ reproduction: String) -> [Loss] {
    let essential = VisibleState(of: small)
    return Self.sizes.flatMap { size in
      var play = small
      play.size = size
      return essential.missing(from: VisibleState(of: play)).map {
        Loss(
          step: small.lesson?.step.id, size: size, missing: $0,
          report: "\(play.report(reproduction))\n\(small.report("Compare"))")
      }
    }
  }
}
