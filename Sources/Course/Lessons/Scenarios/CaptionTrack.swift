import Conditions
import Documents
import Engine
import Figures
import Sessions

/// Works out which of a scenario's captions are true of one run, and when they appear.
///
/// It plays its own copy of the run, as far as it's asked to, so the result doesn't depend on how anyone
/// moves through the original. An instant has at most one caption, which describes how that instant ends.
package struct CaptionTrack: Sendable {
  package struct Cue: Equatable, Sendable {
    package let time: Instant
    package let caption: ScenarioCaption

    package init(time: Instant, caption: ScenarioCaption) {
      self.time = time
      self.caption = caption
    }

    package var message: String { caption.pause.message }
    /// The message, with a note as it was written instead of as markup.
    package var label: String { caption.note.map { "Note: \($0)" } ?? message }
    package var isNote: Bool { caption.note != nil }
    package var isClosing: Bool { caption.timing == .closing }
  }

  /// The captions that may still appear.
  private struct Candidates: Observer {
    var all: [(caption: ScenarioCaption, watcher: LessonObserver.Watcher)]

    mutating func observe(_ world: any World) {
      for index in all.indices { all[index].watcher.evaluator.observe(world) }
    }
  }

  /// The captions that have appeared so far, in order.
  package private(set) var cues: [Cue] = []
  private let run: Run
  private let end: Position
  /// Nil once there's nothing left to find.
  private var driver: WorldDriver?
  /// The last instant that has been judged.
  private var judgedTime: Instant?

  package init(of file: ScenarioFile, in run: Run) {
    self.run = run
    end = file.run.end
    let change = file.firstChange(in: run)
    let candidates = file.captions.filter { $0.mayAppear(inRunChangedAt: change) }.compactMap { caption in
      caption.watch(in: run.scenario).map { (caption: caption, watcher: LessonObserver.Watcher($0)) }
    }
    if !candidates.isEmpty { driver = WorldDriver(run.scenario, observer: Candidates(all: candidates)) }
  }

  package func applies(to other: Run) -> Bool {
    other.commands == run.commands && other.scenario == run.scenario
  }

  /// Finds the captions up to a time. If that's canceled, a later call carries on.
  package mutating func extend(to limit: Instant) {
    let commands = run.commands
    while let time = nextTime, time <= limit {
      let target = min(Position(time), end)
      guard driver?.run(commands, to: target, maxEvents: LessonLimits.maxEvents) == true else { return }
      judge(at: time)
    }
  }

  /// The next instant at which a caption could appear.
  private var nextTime: Instant? {
    guard let driver, let candidates = driver.observer as? Candidates else { return nil }
    guard judgedTime != nil else { return .zero }
    let times = candidates.all.compactMap {
      $0.caption.timing == .whenTrue ? driver.nextTime(run.commands) : $0.caption.time
    }
    return (times + [end.instant]).min()
  }

  private mutating func judge(at time: Instant) {
    guard let world = driver?.world, var candidates = driver?.observer as? Candidates else { return }
    judgedTime = time
    let isEnd = time == end.instant
    // A caption with a time has only one chance, so it goes first.
    for timing: ScenarioCaption.Timing in [.at(time), isEnd ? .closing : .whenTrue] {
      let index = candidates.all.firstIndex {
        // The end is for the closing sentence, but people do write notes there.
        let isAllowed = !isEnd || timing == .closing || $0.caption.note != nil
        return isAllowed && $0.caption.timing == timing && $0.watcher.evaluator.holds(in: world)
      }
      guard let index, world.stopReason == nil else { continue }
      cues.append(Cue(time: time, caption: candidates.all.remove(at: index).caption))
      break
    }
    candidates.all.removeAll { $0.caption.time == time }
    driver?.observer = candidates
    if isEnd || candidates.all.isEmpty || world.stopReason != nil { driver = nil }
  }
}

extension ScenarioFile {
  /// Returns the captions that appear in the file's run, or in a variant of it.
  package func cues(in variant: Run? = nil) -> [CaptionTrack.Cue] {
    let played = variant ?? run
    var track = CaptionTrack(of: self, in: played)
    track.extend(to: played.end.instant)
    return track.cues
  }

  /// Checks that every caption appears in the file's own run, and so does the first closing sentence. The
  /// other closing sentences are for runs that someone has changed.
  package func captionFindings(calloutJudge: Proof.CalloutJudge? = nil) -> [ProofFinding] {
    let cues = cues()
    let closingLine = captions.first { $0.timing == .closing }?.line
    return captions.filter { $0.timing != .closing || $0.line == closingLine }.map { caption in
      func finding(_ holds: Bool, _ message: String) -> ProofFinding {
        let subject = caption.timing == .closing ? "closing sentence" : "caption"
        return ProofFinding(line: caption.line, subject: subject, holds: holds, message: message)
      }
      guard let cue = cues.first(where: { $0.caption.line == caption.line }) else {
        return finding(false, "never appears, because \(reasonForOmitting(caption, from: cues))")
      }
      let appearance = "appears at \(Position(cue.time).text)"
      guard let callout = caption.pause.callout, let calloutJudge else { return finding(true, appearance) }
      var driver = WorldDriver(scenario)
      driver.run([], to: Position(cue.time))
      let problem = calloutJudge(callout, driver.world, caption.picture ?? picture)
      return finding(problem == nil, appearance + (problem.map { ", but \($0)" } ?? ""))
    }
  }

  private func reasonForOmitting(_ caption: ScenarioCaption, from cues: [CaptionTrack.Cue]) -> String {
    if caption.time == run.end.instant { return "the end of the run is for the closing sentence" }
    if let rival = cues.first(where: { $0.time == caption.time }) {
      return "the caption on line \(rival.caption.line) has the same time"
    }
    var probe = self
    probe.end = run.end
    probe.expectations = [caption.expectation(in: scenario)].compactMap(\.self)
    guard caption.timing != .whenTrue, let result = probe.results().first else {
      return "its condition isn't true at any free moment before the end"
    }
    return "its condition is \(result.text)"
  }
}
