import Documents
import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// A lesson's pages on the real screen, as they look to a learner who follows its solutions.
package struct PageProof {
  /// A window for each of the lesson's layouts.
  package static let sizes = [Size(80, 24), Size(100, 30), Size(120, 35), Size(200, 60)]

  private let stops: [LessonWalk.Stop]

  /// Takes the whole lesson.
  package init(_ lesson: Lesson) { stops = LessonWalk(lesson).stops }

  /// Returns whether each page shows what it has to: its `visible` phrases, its headlines, the target of its
  /// scene's callout, and in a debrief, a moment of the run that won.
  package func findings() -> [ProofFinding] {
    stops.filter { $0.moment == .opening }.flatMap { Self.findings(on: $0.play) }
      + Self.headlineFindings(at: stops)
  }

  /// Returns whether each name in a `headlines` fence is that of a headline on one of the fence's pages.
  static func headlineFindings(at stops: [LessonWalk.Stop]) -> [ProofFinding] {
    let choices = stops.compactMap(\.play.lesson?.page.headlines).uniqued()
    return choices.flatMap { choice in
      let screens = stops.map(\.play).filter { $0.lesson?.page.headlines == choice }
      let ids = screens.flatMap(\.diagramHeadlines).map(\.id).uniqued()
      let others = ids.isEmpty ? "none" : listed(ids.map { "\"\($0)\"" })
      return choice.names.map { name in
        ProofFinding(
          line: choice.line, subject: "headline", label: name, holds: ids.contains(name),
          message: ids.contains(name) ? "above the picture" : "not a headline; the picture has \(others)")
      }
    }
  }

  /// Returns the rows of every page, pause and win, each below a line that says which it is.
  package func screens(at size: Size) -> [String] {
    stops.flatMap { stop -> [String] in
      guard let lesson = stop.play.lesson, stop.moment != .later || lesson.goal != nil else { return [] }
      let moment =
        switch stop.moment {
        case .opening: lesson.sceneStart.map { ", after playing from \(($0 - .zero).text)" } ?? ""
        case .later: ", solved"
        case .pause(let number): ", pause \(number)"
        case .endOfRun: ", end of the run"
        }
      let heading =
        "== Step \(lesson.stepIndex + 1) (\(lesson.step.id)), page \(lesson.pageIndex + 1)\(moment)"
      return [heading] + stop.play.resized(to: size).renderScreen().rows
    }
  }

  static func findings(on play: PlayScreen) -> [ProofFinding] {
    guard let lesson = play.lesson else { return [] }
    let page = lesson.page
    let screens = page.visiblePhrases.isEmpty && page.scene?.callout == nil ? [] : sizes.map(play.resized)
    let pictures = page.visiblePhrases.isEmpty ? [] : screens.map(\.pictureRows)
    var findings = page.visiblePhrases.map { phrase in
      let label = phrase.wordings.joined(separator: " | ")
      return finding("visible", label, line: phrase.line, isShown: pictures.map(phrase.appears))
    }
    guard let scene = page.scene else { return findings }
    let line = lesson.step.blocks.first { $0.content == .scene(scene) }?.line ?? lesson.step.line
    if let callout = scene.callout {
      let isShown = screens.map { $0.workspace.stageMap(in: $0.context)?.showsCalloutTarget == true }
      findings.append(finding("callout", callout.text, line: line, isShown: isShown))
    }
    if lesson.isDebrief, case .run(let name, _) = scene.source,
      let win = play.session.bookmark(named: name)?.end.instant, play.session.end > win
    {
      let message =
        "its moment comes after the win at \((win - .zero).text), so the learner's run won't have it"
      findings.append(ProofFinding(line: line, subject: "scene", holds: false, message: message))
    }
    return findings
  }

  /// - Parameter isShown: One verdict for each of `sizes`.
  private static func finding(_ subject: String, _ label: String, line: Int, isShown: [Bool]) -> ProofFinding
  {
    let misses = zip(sizes, isShown).filter { !$1 }.map { size, _ in size.text }
    let message = misses.first.map { "not in the picture at \(listed(misses)); see author --print \($0)" }
    return ProofFinding(
      line: line, subject: subject, label: label, holds: misses.isEmpty,
      message: message ?? "in the picture at every size")
  }
}

extension PlayScreen {
  fileprivate func resized(to size: Size) -> PlayScreen {
    var play = self
    play.size = size
    return play
  }

  /// The text of the diagram and any views beside it. The lesson's own words would prove nothing, so this
  /// leaves out the page and its callout.
  fileprivate var pictureRows: [String] {
    let screen = renderScreen()
    let others = PanelID.bars + [.lesson, .timeline]
    let rows = layout.visiblePanels.filter { !others.contains($0.0) }.flatMap {
      screen.cropped(to: $0.1).rows
    }
    guard let callout = lesson?.page.scene?.callout else { return rows }
    return rows.map { $0.replacing(callout.text, with: "") }
  }
}

extension Size {
  /// The size as people write it, such as `80x24`.
  package var text: String { "\(width)x\(height)" }
}
