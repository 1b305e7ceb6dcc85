import Lessons
import Sampling
import TUI
import Testing

@testable import App

/// Every goal is written for 80x24 and won there, so what that window shows is the state that it needs.
@Suite struct GoalVisibilityTests {
  /// A window for each layout, including the narrowest that has the lesson in a column.
  private static let sizes = [Size(80, 40), Size(100, 30), Size(116, 28), Size(120, 35), Size(200, 60)]

  /// Labels that a goal is known to lose at some sizes.
  private static let knownLosses: [(goal: String, sizes: [Size], labels: [String], reason: Comment)] = [
    (
      "truetime --step audit", [Size(100, 30)], ["leads X", "leads Y", "follows"],
      "Beside the settings, the regions' boxes are too narrow to have their roles in their borders."
    ),
    (
      "cook-the-books --step challenge", [Size(116, 28)], ["expected 1000"],
      "The branches get larger cards, which leave the auditor only one line."
    ),
    (
      "gossip --step still", sizes, ["gossip"],
      "The arrows of recent gossip are optional, and fewer of them fit with their full labels."
    ),
    (
      "gossip --step limit", [Size(100, 30), Size(120, 35), Size(200, 60)], ["suspects", "says dead"],
      "These are the legend, which isn't needed where each member has its own caption."
    ),
    (
      "storing-the-web --step thrice", [Size(80, 40), Size(120, 35)], ["m21", "m22", "m23"],
      "These tasks' bars are a column shorter here, which is too short for their names."
    ),
  ]

  private static var lessonIDs: [String] {
    let library = AppFlowTests.Home().app().library
    let ids = library.course.map(\.id) + library.challenges.map(\.id)
    let step = max(1, ids.count / sampleSize(quick: 1, long: 4, sweep: ids.count))
    return
      (["paxos", "unreliable-networks", "leases-and-fencing"]
      + stride(from: 0, to: ids.count, by: step).map { ids[$0] }).uniqued()
  }

  @Test(arguments: lessonIDs)
  func `a bigger window shows all the state of a goal that 80x24 does`(_ id: String) throws {
    let lesson = try AppFlowTests.Home().app().library.lesson(id)
    guard lesson.usesSystemToCheck else { return }
    for step in lesson.steps {
      for (index, page) in Page.pages(of: step).enumerated() {
        guard case .goal = page.task else { continue }
        var play = PlayScreen(lesson, step: step.id, isPreview: true)
        if index != play.lesson?.pageIndex { play.turnPage { $0.open(page: index, in: &$1) } }
        let reproduction = "netsplit learn \(id) --step \(step.id), page \(index + 1)"
        expectNothingMissing(in: play, reproduction)
        expectNothingMissing(in: HintedSolution(from: play).play, "\(reproduction), solved")
      }
    }
  }

  private func expectNothingMissing(in small: PlayScreen, _ reproduction: String) {
    let essential = VisibleState(of: small)
    for size in Self.sizes {
      var play = small
      play.size = size
      var missing = essential.missing(from: VisibleState(of: play))
      for loss in Self.knownLosses where loss.sizes.contains(size) && reproduction.contains(" \(loss.goal),")
      {
        let known = loss.labels.map { "the label \"\($0)\"" }.filter { missing.contains($0) }
        guard !known.isEmpty else { continue }
        withKnownIssue(loss.reason) { #expect(known.isEmpty, "\(reproduction)") }
        missing.removeAll { known.contains($0) }
      }
      guard !missing.isEmpty else { continue }
      Issue.record(
        "Missing \(missing.joined(separator: "; ")): \(play.report(reproduction))\n\(small.report("Compare"))"
      )
    }
  }
}
