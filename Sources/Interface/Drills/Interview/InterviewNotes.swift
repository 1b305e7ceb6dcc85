import Documents
import Engine
import Interviews
import Lessons
import Stage
import TUI

/// A paragraph of an interview, which the screen, plain mode and the written report each present.
enum InterviewNote {
  case heading(String)
  case text(String, Role = .text)
  /// A list item, whose mark is a number or a symbol.
  case item(String, mark: String = "·", Role = .text)
  /// A list item that was either right or wrong.
  case outcome(String, isGood: Bool)
  /// A remark about the previous item.
  case detail(String)

  var line: ProseLine {
    switch self {
    case .heading(let text): .heading(text)
    case .text(let text, _), .detail(let text): .text(text)
    case .item(let text, let mark, _): Int(mark) == nil ? .item(text) : .text("\(mark). \(text)")
    case .outcome(let text, let isGood): .item("\(isGood ? "Good" : "Missed"): \(text)")
    }
  }
}

extension TextRows {
  /// - Parameter selectedMark: The number of the item to highlight.
  init(_ notes: [InterviewNote], selectedMark: String? = nil, width: Int, theme: Theme) {
    self.init(width: width, theme: theme)
    var followsParagraph = false
    for note in notes {
      if followsParagraph { addBlankRow() }
      followsParagraph = false
      switch note {
      case .heading(let text):
        addBlankRow()
        add(text, style: Style(attributes: .bold))
      case .text(let text, let role):
        if rows.count > 1, rows[rows.count - 2].spans.isEmpty == false { addBlankRow() }
        add(text, style: theme.style(role))
        followsParagraph = true
      case .item(let text, let mark, let role):
        let isSelected = mark == selectedMark
        let cap = [Span(" \(mark) ", theme.palette.keyCap), Span(isSelected ? "►" : " ")]
        add(
          text, prefix: Int(mark) == nil ? [Span(mark + " ", theme.style(Role.muted))] : cap,
          style: theme.style(isSelected ? .selection : role), isSelected: isSelected,
          key: Int(mark) == nil ? nil : Key(mark))
      case .outcome(let text, let isGood):
        add(text, prefix: [Span(isGood ? "■ " : "× ", theme.style(isGood ? Role.good : .bad))])
      case .detail(let text): add(text, prefix: [Span("  ")], style: theme.style(Role.muted))
      }
    }
  }
}

/// Puts an interview into words, using only what the candidate may know by now.
struct InterviewNotes {
  static let rules: [InterviewNote] = [
    .heading("How the interview goes"),
    .item("**Requirements.** Ask all you like. What you don't ask about still applies."),
    .item("**Estimate.** Size the problem, to within a factor of three."),
    .item("**Design.** Choose the components, and each operation's path through them."),
    .item("**Test.** Peak traffic and failures hit your design. You can retest."),
    .item("**Try it out.** Run your design, crash it, partition it and rewind. None of that counts."),
    .item("**Curveball.** The requirements change, and your design has to follow."),
    .item("**Follow-ups.** Reason about the trade-offs."),
    .text("To pass, meet every requirement within the budget, before and after the curveball."),
    .text("The scorecard also counts whether each round's first test passed."),
    .text("Your last test counts, unless you change back to a design that you tested earlier."),
  ]

  let interview: Interview

  private var brief: Brief { interview.brief }

  /// What the interviewer is saying now.
  var conversation: [InterviewNote] {
    switch interview.stage {
    case .requirements: opening + questions
    case .estimate: figures + estimates
    case .design: requirements
    case .test: results(of: interview.attempts[interview.roundIndex])
    case .curveball: curveball + requirements
    case .followUps: followUp
    case .verdict: rubric + modelAnswer
    }
  }

  /// What the candidate has found out.
  var notebook: [InterviewNote] {
    guard interview.stage != .requirements, interview.stage != .estimate else {
      return answers + requirements
    }
    let status =
      interview.report == nil ? requirements : results(of: interview.attempts[interview.roundIndex])
    let parts = [
      status, demand, bill, interview.roundIndex > 0 ? curveball : [], answers, figures, estimates, opening,
    ]
    return parts.flatMap { $0 }
  }

  /// The whole interview so far.
  var summary: [InterviewNote] {
    var notes = opening + answers
    guard interview.stage != .requirements else { return notes }
    notes += estimates
    guard interview.stage != .estimate else { return notes }
    for (index, attempts) in interview.attempts.enumerated() where index <= interview.roundIndex {
      if index > 0 { notes += curveball }
      guard let report = attempts.report else { continue }
      notes += Self.description(of: report.blueprint, title: "The design in test \(attempts.number)")
      notes += results(of: attempts)
    }
    if interview.stage == .design { notes += requirements + whiteboard }
    notes += reasons.flatMap { $0 }
    return notes + (interview.stage == .verdict ? rubric + modelAnswer + modelDesigns : [])
  }

  // MARK: Requirements and estimates

  private var opening: [InterviewNote] { [.heading("Interviewer")] + brief.opening.map { .text($0) } }

  var questions: [InterviewNote] {
    guard interview.hasQuestionsLeft else { return [.text("You've asked every question.", .muted)] }
    return [.heading("What would you like to ask?")]
      + brief.questions.enumerated().map { index, question in
        .item(question.text, mark: "\(index + 1)", interview.asked.contains(question.id) ? .muted : .text)
      }
  }

  /// Each question that was asked, in order, with its answer.
  var exchanges: [[InterviewNote]] {
    interview.asked.compactMap { id in brief.questions.first { $0.id == id } }.map { question in
      [.heading(question.text)] + question.answer.map { .text($0) }
    }
  }

  var answers: [InterviewNote] { exchanges.flatMap { $0 } }

  var requirements: [InterviewNote] {
    let overlooked = interview.overlooked
    let title = interview.report == nil ? "What it has to do" : "What it has to do, and its last test"
    var notes: [InterviewNote] = [.heading(title)]
    func item(_ text: String, _ role: Role) -> InterviewNote {
      guard let finding = interview.report?.findings.first(where: { $0.text == text }) else {
        return .item(text, role)
      }
      return .outcome("\(text) (**\(finding.measured)**)", isGood: finding.passes)
    }
    for requirement in interview.knownRequirements {
      let isNews = !brief.round.requirements.contains(requirement) || overlooked.contains(requirement)
      notes.append(item(requirement.text, isNews ? .waiting : .text))
    }
    return notes + [item("at most \(dollarText(interview.round.budget)) a month", .text)]
  }

  /// Everything that the estimates need, whether or not the candidate asked.
  var figures: [InterviewNote] {
    let writes = quantityText(Hardware.databaseRate / Hardware.writeCost)
    var seen: Set<String> = []
    let given = brief.estimates.flatMap(\.figures).filter { seen.insert($0).inserted }
    return [
      .heading("Figures to work with"),
      .item(
        "A web server handles \(quantityText(Hardware.webRate)) requests a second, and a database server "
          + "\(quantityText(Hardware.databaseRate)) reads or \(writes) writes."
      ),
    ] + given.map { .item($0) }
  }

  /// Each estimate that's been answered, with its working.
  var workings: [[InterviewNote]] {
    zip(brief.estimates, interview.guesses).map { estimate, guess in
      let answer = guess.map { "You said \(quantityText($0)) \(estimate.unit)." } ?? "You skipped it."
      return [
        .outcome("\(estimate.question) \(answer)", isGood: guess.map(estimate.accepts) == true),
        .detail(estimate.working),
      ]
    }
  }

  var estimatePrompt: [InterviewNote] {
    guard let estimate = interview.openEstimate else { return [] }
    return [
      .heading(estimate.question), .text("In \(estimate.unit). Within a factor of three is fine.", .muted),
    ]
  }

  var estimates: [InterviewNote] { [.heading("Your estimates")] + workings.joined() + estimatePrompt }

  // MARK: Designs and tests

  var whiteboard: [InterviewNote] {
    Self.description(of: interview.blueprint, title: "Your design") + demand
      + interview.blueprint.warnings.map { .text($0, .waiting) }
  }

  private static func description(of blueprint: Blueprint, title: String) -> [InterviewNote] {
    let cost = "\(dollarText(blueprint.totalCost)) a month, out of \(dollarText(blueprint.round.budget))"
    var items = Sketch(blueprint).sentences
    items += blueprint.operations.map { "\($0.name), \($0.rate) a second: \($0.path); \($0.consistency)" }
    items.append(cost)
    return [.heading(title)] + items.map { InterviewNote.item($0) }
  }

  var demand: [InterviewNote] {
    [.heading("Demand and capacity, in the busiest second")]
      + interview.blueprint.demands.map { .item("\($0.name): \($0.text)", $0.role) }
  }

  var bill: [InterviewNote] {
    [.heading("Monthly cost")]
      + interview.blueprint.costs.map { .item("\(dollarText($0.dollars)) \($0.name)") }
  }

  private func results(of attempts: Interview.Attempts) -> [InterviewNote] {
    guard let report = attempts.report else { return [] }
    let count = report.failures.count
    let outcome = count == 0 ? "passed" : "missed \(counted(count, "requirement"))"
    var notes: [InterviewNote] = [.heading("Test \(attempts.number) \(outcome)")]
    let flaws = report.blueprint.shardingFlaws
    if report.passes, !flaws.isEmpty {
      let remark = "An interviewer would question your shard key, though. " + flaws.joined(separator: " ")
      notes.append(.item(remark, mark: "!", .waiting))
    }
    for finding in report.failures + report.findings.filter(\.passes) {
      let isSurprise = !finding.passes && interview.overlooked.contains { $0.text == finding.text }
      let text = "\(finding.text) (**\(finding.measured)**)"
      let index = report.timedFailures.firstIndex { $0.id == finding.id }
      notes.append(
        index.map { .item("Missed: \(text)", mark: "\($0 + 1)", .bad) }
          ?? .outcome(text, isGood: finding.passes))
      let cause = finding.episode.map { "It happened during \($0.disruption.name)." } ?? ""
      let remarks = [cause, finding.reason, isSurprise ? "You didn't ask about this." : ""].filter {
        !$0.isEmpty
      }
      if !remarks.isEmpty { notes.append(.detail(remarks.joined(separator: " "))) }
    }
    let mishaps = report.blueprint.disruptions.map(\.name)
    let cutoff = report.blueprint.disruptions.first { $0.severity > 0 }
    let scope = cutoff.map { " Latency counted only until \($0.name)." } ?? ""
    return notes + (mishaps.isEmpty ? [] : [.text("The test included \(listed(mishaps)).\(scope)", .muted)])
  }

  private var curveball: [InterviewNote] {
    [.heading(brief.curveball.title)] + brief.curveball.text.map { .text($0) }
  }

  // MARK: The end

  /// Each follow-up that's been answered, with the reason for every option.
  var reasons: [[InterviewNote]] {
    zip(interview.followUps, interview.answers).map { followUp, answer in
      var notes: [InterviewNote] = [
        .heading("\(followUp.title): \(followUp.options[answer].isRight ? "right" : "not quite")")
      ]
      notes += followUp.question.map { .text($0, .muted) }
      for (index, option) in followUp.options.enumerated() {
        let other = InterviewNote.item((option.isRight ? "**The answer:** " : "") + option.text)
        notes += [
          index == answer ? .outcome("**You said:** \(option.text)", isGood: option.isRight) : other,
          .detail(option.reason),
        ]
      }
      return notes + [.text("For more, take the lesson `\(followUp.lesson)`.")]
    }
  }

  private var followUp: [InterviewNote] {
    guard let open = interview.openFollowUp else { return [.text("There are no more questions.")] }
    let title = "Follow-up \(interview.answers.count + 1) of \(interview.followUps.count): \(open.title)"
    let options = zip(1..., open.options).map { InterviewNote.item($1.text, mark: "\($0)") }
    return [.heading(title)] + open.question.map { .text($0) } + options
  }

  private var rubric: [InterviewNote] {
    let tests = interview.attempts.map { counted($0.count, "test") }
    var notes: [InterviewNote] = [.heading("Your design passed \(interview.passCount) of 2 rounds")]
    for row in interview.rubric.rows {
      let skipped = row.skippedCount > 0 ? ", \(row.skippedCount) skipped" : ""
      let score =
        row.skippedCount == row.maximum
        ? "skipped" : "\(row.score) of \(row.maximum) \(row.comment)\(skipped)"
      notes.append(.outcome("**\(row.name):** \(score)", isGood: row.score == row.maximum))
    }
    return notes + [.text("You ran \(tests[0]) before the curveball, and \(tests[1]) after it.", .muted)]
  }

  private var modelAnswer: [InterviewNote] {
    if brief.withholdsSolutions { return [.text("This assignment withholds the model answer.")] }
    return [.heading("A model answer")] + brief.modelAnswer.map { .text($0) }
  }

  /// The author's designs for the two rounds.
  var models: [(title: String, blueprint: Blueprint)] {
    if brief.withholdsSolutions { return [] }
    return [
      ("A model design", Blueprint(brief.references[0].design, for: brief.round)),
      (
        "A model design for the curveball",
        Blueprint(brief.curveball.solution.design, for: brief.curveball.round)
      ),
    ]
  }

  var modelDesigns: [InterviewNote] { models.flatMap { Self.description(of: $0.blueprint, title: $0.title) } }
}

extension Demand {
  /// Such as `54k of 80k requests`.
  var text: String {
    guard let unit else { return "\(groupedText(Int(load * 100)))% on the busiest" }
    let numbers = [demand, capacity].map { number -> String in
      if number < 1_000 { return "\(Int(number))" }
      let thousands: Double = number < 10_000 ? (number / 100).rounded() / 10 : (number / 1_000).rounded()
      return "\(roundedText(thousands))k"
    }
    return "\(numbers[0]) of \(numbers[1]) \(unit)"
  }

  var role: Role {
    if load > 1 { return .bad }
    return load > 0.85 ? .waiting : .text
  }
}

extension Estimate {
  /// What can be typed as an answer.
  var advice: String { "Give a rough number of \(unit), such as 40, 1.2M or 15k * 100." }
}

extension Blueprint {
  /// Each operation and how it's served, in words.
  var operations: [(name: String, rate: String, path: String, consistency: String)] {
    round.endpoints.enumerated().map { index, endpoint in
      let route = routes[index]
      let path =
        switch route.path {
        case .primary: (["primary"] + route.techniques).joined(separator: ", ")
        case .replica: "the nearest copy"
        case .cache: "cache, then nearest copy"
        case .fanOut: "primary, \(route.techniques.joined()) fan-out"
        }
      return (endpoint.name, quantityText(endpoint.rate.rounded()), path, consistency(of: index))
    }
  }

  private func consistency(of endpoint: Int) -> String {
    switch round.endpoints[endpoint].kind {
    case .read where routes[endpoint].isStrict: "read-your-writes"
    case .read: routes[endpoint].path == .primary && !mayLag(endpoint) ? "latest write" : "eventual"
    case .claim: routes[endpoint].isStrict ? "atomic" : "trusts the hold"
    case .write, .create, .post, .transfer: "acknowledged by \(isSynchronous ? copies.count / 2 + 1 : 1)"
    }
  }
}
