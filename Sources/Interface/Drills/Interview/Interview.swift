import App
import Engine
import Interviews
import Sessions
import Stage

/// The state of a design interview, which follows from its brief, its seed and the candidate's moves.
///
/// Making a move never simulates anything, so a long record is quick to check. `doPendingWork()` catches up.
struct Interview: Sendable {
  enum Stage: Sendable { case requirements, estimate, design, test, curveball, followUps, verdict }

  enum Move: Equatable, Sendable {
    /// Asks the question with this ID.
    case ask(String)
    /// Answers the next estimate, or skips it.
    case estimate(Double?)
    case set(choice: String, option: String)
    case test
    case revise
    /// Answers the next follow-up with the option at this index.
    case answer(Int)
    /// Moves on, whether or not the stage is finished.
    case next
  }

  /// The tests of one round.
  struct Attempts: Sendable {
    private var designs: [Design] = []
    fileprivate var reports: [Design: DesignReport] = [:]
    /// The design whose test counts: the one on the whiteboard if it has been tested, and otherwise the one
    /// that was tested last.
    private(set) var design: Design?

    var count: Int { designs.count }
    /// The number of the test that counts, starting from 1.
    var number: Int { designs.lastIndex { $0 == design }.map { $0 + 1 } ?? 0 }
    var report: DesignReport? { design.flatMap { reports[$0] } }
    var firstReport: DesignReport? { designs.first.flatMap { reports[$0] } }
    /// A design whose report the scorecard still needs.
    var pending: Design? { [design, designs.first].compactMap(\.self).first { reports[$0] == nil } }

    mutating func test(_ new: Design) {
      designs.append(new)
      select(new)
    }

    /// Follows a change to the whiteboard.
    mutating func select(_ current: Design) {
      design = designs.contains(current) ? current : designs.last
    }
  }

  static let maxMoveCount = 10_000

  let brief: Brief
  let seed: UInt64
  let followUps: [FollowUpQuestion]
  private(set) var moves: [Move] = []
  private(set) var stage = Stage.requirements
  /// 0 until the curveball, and then 1.
  private(set) var roundIndex = 0
  private(set) var asked: [String] = []
  private(set) var guesses: [Double?] = []
  private(set) var design = Design()
  private(set) var attempts = [Attempts(), Attempts()]
  /// The test that is being simulated.
  private var run: TestRun?
  private(set) var answers: [Int] = []

  init(_ brief: Brief, seed: UInt64) {
    self.brief = brief
    self.seed = seed
    followUps = brief.followUps.map { $0.reordered(seed: seed) }
  }

  var round: Round { round(at: roundIndex) }
  var blueprint: Blueprint { Blueprint(design, for: round) }
  var report: DesignReport? { attempts[roundIndex].report }
  var timedFailures: [DesignReport.Finding] { report?.timedFailures ?? [] }
  var hasQuestionsLeft: Bool { asked.count < brief.questions.count }
  var openEstimate: Estimate? { stage == .estimate ? brief.estimates.dropFirst(guesses.count).first : nil }
  var openFollowUp: FollowUpQuestion? { stage == .followUps ? followUps.dropFirst(answers.count).first : nil }
  var hasPassedRound: Bool { report?.passes == true }
  var isPassed: Bool { passCount == attempts.count }
  var passCount: Int { attempts.count { $0.report?.passes == true } }

  private func round(at index: Int) -> Round { index == 0 ? brief.round : brief.curveball.round }

  /// The requirements that only a question that wasn't asked would have brought up.
  var overlooked: [Requirement] { brief.questions.filter { !asked.contains($0.id) }.flatMap(\.requirements) }

  /// The requirements that the candidate has been told about, or has seen in a test's report.
  var knownRequirements: [Requirement] {
    let hasSeenReport = attempts.contains { $0.count > 1 || $0.report != nil }
    let hidden = hasSeenReport ? [] : overlooked
    return round.requirements.filter { !hidden.contains($0) }
  }

  var rubric: Rubric {
    Rubric(
      brief: brief, asked: asked, guesses: guesses, reports: attempts.map(\.report),
      firstReports: attempts.compactMap(\.firstReport),
      followUps: zip(followUps, answers).map { $0.options[$1].isRight })
  }

  /// A hash of the cost and of how the tests have gone so far.
  var digest: UInt64 { digestsSoFar.last ?? 0 }

  /// The digest before and after each test, since the candidate can leave in the middle of one.
  var digestsSoFar: [UInt64] { digests { "\($0.eventCount)" } }

  /// The same, as release 1.0 computed them. They depend on the wording of the measurements.
  var release1Digests: [UInt64] {
    digests { $0.findings.map { Release1.digestText(passes: $0.passes, measured: $0.measured) }.joined() }
  }

  private func digests(describingTestsBy describe: (DesignReport) -> String) -> [UInt64] {
    var lines = ["\(blueprint.totalCost)"]
    for tests in attempts where tests.design != nil {
      guard let report = tests.report else { break }
      lines.append(describe(report))
    }
    return lines.indices.map { Digest(lines: Array(lines[...$0])).value }
  }

  // MARK: Moves

  /// Describes the next move, in words that follow "you".
  func narration(of move: Move) -> String {
    switch move {
    case .ask(let id): "put \"\(brief.questions.first { $0.id == id }?.text ?? id)\" to the interviewer"
    case .estimate(let guess?):
      "estimated \(Int(exactly: guess).map { "\($0)" } ?? "\(guess)") \(openEstimate?.unit ?? "")"
    case .estimate(nil): "skipped an estimate"
    case .set(let choice, let option): "set \(choice) to \(option)"
    case .test: "tested the design"
    case .revise: "went back to the design"
    case .answer(let index): "chose answer \(index + 1)"
    case .next: "moved on"
    }
  }

  /// - Throws: `DrillError`, without changing anything, if the move isn't possible now.
  mutating func make(_ move: Move) throws(DrillError) {
    guard moves.count < Self.maxMoveCount || move == .next else {
      throw DrillError("That's as many changes as one interview allows.")
    }
    switch (move, stage) {
    case (.ask(let id), .requirements): try ask(id)
    case (.estimate(let guess), .estimate) where openEstimate != nil: guesses.append(guess)
    case (.set(let id, let option), .design), (.set(let id, let option), .test): try set(id, to: option)
    case (.test, .design), (.test, .test):
      attempts[roundIndex].test(design)
      stage = .test
    case (.revise, .test): stage = .design
    case (.answer(let index), .followUps) where openFollowUp != nil:
      let count = followUps[answers.count].options.count
      guard (0..<count).contains(index) else { throw DrillError("Choose an answer from 1 to \(count).") }
      answers.append(index)
    case (.next, _) where stage != .verdict: moveOn()
    default: throw DrillError("You can't do that at this point in the interview.")
    }
    // Stepping through a choice's options is one decision.
    if case .set(let id, _) = move, case .set(id, _)? = moves.last { moves.removeLast() }
    moves.append(move)
    run = nil
  }

  private mutating func ask(_ id: String) throws(DrillError) {
    guard brief.questions.contains(where: { $0.id == id }) else {
      throw DrillError("Choose a question from 1 to \(brief.questions.count).")
    }
    guard !asked.contains(id) else { throw DrillError("You've already asked that.") }
    asked.append(id)
  }

  private mutating func set(_ id: String, to option: String) throws(DrillError) {
    let choices = round.choices
    guard let choice = choices.first(where: { $0.id == id }) else {
      let suggestion = didYouMean(id, among: choices.map(\.id))
      throw DrillError(
        "There's no choice named \(quotedForMessage(id))\(suggestion.isEmpty ? "." : suggestion)")
    }
    guard choice.options.contains(option) else {
      throw DrillError("`\(id)` can be \(alternatives(choice.options)).")
    }
    design[choice] = option
    attempts[roundIndex].select(design)
    stage = .design
  }

  private mutating func moveOn() {
    switch stage {
    case .requirements: stage = .estimate
    case .estimate:
      guesses += brief.estimates.dropFirst(guesses.count).map { _ in nil }
      stage = .design
    case .design, .test:
      stage = roundIndex == 0 ? .curveball : .followUps
      roundIndex = 1
    case .curveball: stage = .design
    case .followUps, .verdict: stage = .verdict
    }
  }

  // MARK: Simulation

  /// Whether the interview can't go on until more has been simulated.
  var isBehind: Bool { attempts.contains { $0.pending != nil } }

  /// How much of the current test has been simulated, from 0 to 1.
  var progress: Double { run.map { ($0.now - Instant.zero) / ($0.end - Instant.zero) } ?? 0 }

  /// Simulates one second of a test.
  mutating func doPendingWork() {
    guard let index = attempts.firstIndex(where: { $0.pending != nil }), let design = attempts[index].pending
    else { return }
    var test = run.take() ?? TestRun(design, round: round(at: index), seed: seed)
    test.advance(by: .seconds(1))
    if test.isFinished { attempts[index].reports[design] = test.finish() } else { run = test }
  }
}

extension Interview.Move {
  /// The move as a line of a record.
  var line: String {
    switch self {
    case .ask(let id): "ask \(id)"
    case .estimate(let guess): "estimate \(guess.map { String($0) } ?? "skip")"
    case .set(let choice, let option): "set \(choice) \(option)"
    case .test: "test"
    case .revise: "revise"
    case .answer(let index): "answer \(index + 1)"
    case .next: "next"
    }
  }

  init?(line: String) {
    let words = line.split(whereSeparator: \.isWhitespace).map(String.init)
    switch (words.first, words.count) {
    case ("ask", 2): self = .ask(words[1])
    case ("estimate", 2) where words[1] == "skip": self = .estimate(nil)
    case ("estimate", 2):
      guard let guess = Estimate.number(words[1]) else { return nil }
      self = .estimate(guess)
    case ("set", 3...):
      self = .set(choice: words.dropFirst().dropLast().joined(separator: " "), option: words[words.count - 1])
    case ("test", 1): self = .test
    case ("revise", 1): self = .revise
    case ("answer", 2):
      guard let number = UInt8(words[1]) else { return nil }
      self = .answer(Int(number) - 1)
    case ("next", 1): self = .next
    default: return nil
    }
  }
}
