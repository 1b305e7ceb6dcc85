import Documents
import Engine
import Incidents
import Lessons
import Stage
import TUI

/// A postmortem in words, which the screen, plain mode and the report share.
struct Findings {
  /// A paragraph, a list item, or a row of a table.
  struct Note {
    let text: String
    var role = Role.text
    /// What goes in the margin, such as a number.
    var mark: String?
    var markRole = Role.text
    /// Whether it's a row of a table, whose spacing has to be kept.
    var isRow = false
    /// The key that a click on it stands for.
    var key: Key?
  }

  struct Section {
    let title: String
    let notes: [Note]
    let role: Role

    init(_ title: String, _ notes: [Note], role: Role = .text) {
      self.role = role
      self.title = title
      self.notes = notes
    }

    var lines: [ProseLine] {
      guard !notes.isEmpty else { return [] }
      return [.heading(title)]
        + notes.map { note -> ProseLine in
          if note.isRow { return .code(note.text) }
          guard let mark = note.mark, mark != " " else { return .text(note.text) }
          return Int(mark) == nil ? .item(note.text) : .text("\(mark). \(note.text)")
        }
    }
  }

  typealias Run = (plan: Postmortem.Plan, name: String, role: Role)

  private typealias Answer = (text: String, role: Role)

  /// The runs that are compared.
  static let runs: [Run] = [
    (.yours, "you", .accent), (.best, "best known", .good), (.nothing, "no action", .muted),
  ]

  var postmortem: Postmortem
  let form: DiagnosisForm
  /// The index of the follow-up to report on.
  let followUp: Int?
  private var shift: Shift { postmortem.shift }
  private var incident: Incident { shift.incident }

  var all: [Section] { [score, diagnosis, cause, actions, handoff, best, tempting, story] }
  var isPassed: Bool { postmortem.rating.isPassing && isUnderstood }
  var isUnderstood: Bool { form.score * 2 > form.questions.count }

  var summary: Section {
    let page = "The page, with seed \(incident.seed), said: \(incident.alert.page)"
    return Section("Summary", [Note(page), Note("\(incident.title). \(shift.ending)")])
  }

  var timeline: Section {
    var events = [(postmortem.triggerSecond, form.questions[1].text(of: incident.truth.trigger))]
    events.append((0, "The alert fired."))
    events += zip(shift.moves, shift.actions).map { ($0.second, $1.action.title + ".") }
    if let second = shift.restoredSecond { events.append((second, "Service was restored.")) }
    events.append(
      (shift.second, shift.restoredSecond == nil ? "Someone else took over." : "The alert closed."))
    let notes = events.sorted { $0.0 < $1.0 }.map { Note("\($0.0) s: \($0.1)", mark: "-") }
    return Section("Timeline, counted from the page", notes)
  }

  var score: Section {
    guard postmortem.isRated else { return Section("Rating your response…", questions + impact) }
    let verdict =
      switch postmortem.rating {
      case .unresolved: shift.ending
      case .harmful where postmortem.isWorseThanNoAction:
        "You restored service, but doing nothing would have cost less."
      case .harmful where postmortem.decisions.contains { $0.verdict == .destructive }:
        "You restored service, but took a needless, destructive step."
      case .harmful where postmortem.decisions.contains { $0.verdict == .reckless }:
        "You restored service, but took more than one needless risk."
      case .harmful: "You restored service, but did harm along the way."
      case .unsafe where !postmortem.handoff.lapses.isEmpty: "You restored service, but put data at risk."
      case .unsafe: "You restored service, but didn't leave it safe."
      case _ where !isUnderstood: "Most of your diagnosis was wrong."
      case _ where postmortem.isScattershot: "You got there, but several of your changes did nothing."
      case .mitigated: "You mitigated the incident."
      case .resolved: "You resolved the incident."
      }
    return Section(
      "\(isPassed ? "Passed" : "Not passed"). \(verdict)", questions + impact, role: isPassed ? .good : .bad)
  }

  /// The whole rating: a pass takes a good answer to each.
  private var questions: [Note] {
    let score = "\(form.score) of \(form.questions.count) right."
    let answers: [(String, Answer)] = [
      ("Did you restore service?", shift.restoredSecond.map { ("Yes, in \($0) s.", .good) } ?? ("No.", .bad)),
      ("Did you make it worse?", harm), ("Did you leave it safe?", safety),
      ("Do you know what happened?", isUnderstood ? ("Yes: \(score)", .good) : ("No: \(score)", .bad)),
    ]
    return answers.map { Note("\($0) \($1.text)", judged: $1.role) }
  }

  /// Only harm that was measured gets a yes. A needless risk fails too, but it's called a risk.
  private var harm: Answer {
    func names(of decisions: [Decision]) -> String {
      let others = decisions.count > 1 ? " and \(counted(decisions.count - 1, "other change"))" : ""
      return decisions[0].shortName + others
    }
    let harmful = postmortem.decisions.filter(\.madeItWorse)
    if !harmful.isEmpty { return ("Yes: \(names(of: harmful)).", .bad) }
    guard postmortem.isJudged else { return ("…", .muted) }
    if postmortem.isWorseThanNoAction { return ("Yes: customers fared worse than with no action.", .bad) }
    let risks = postmortem.decisions.filter(\.isMistake)
    if !risks.isEmpty { return ("Not measurably, but you risked it with \(names(of: risks)).", .bad) }
    let hasCost = postmortem.decisions.contains(where: \.hasCost)
    return (hasCost ? "No, though there was some cost." : "No.", .good)
  }

  private var safety: Answer {
    guard postmortem.outcome(of: .yours) != nil else { return ("…", .muted) }
    let handoff = postmortem.handoff
    if handoff.hasRelapsed { return ("No: the alert fired again.", .bad) }
    if handoff.isShedding { return ("No: customers are still being turned away.", .bad) }
    if !handoff.lapses.isEmpty { return ("No: data went unprotected for a while.", .bad) }
    if let danger = handoff.looseEnds.first(where: \.isUnsafe) { return ("No. \(danger.title).", .bad) }
    if !handoff.isSafe { return ("No: a safeguard is off.", .bad) }
    if shift.restoredSecond == nil { return ("You handed over an open incident.", .waiting) }
    guard postmortem.isJudged else { return ("…", .muted) }
    if let end = handoff.avoidableEnds.first { return ("For now. \(end.title).", .waiting) }
    if !handoff.looseEnds.isEmpty { return ("Yes, but the cause is still there.", .waiting) }
    return handoff.isEmpty ? ("Yes.", .good) : ("Yes, but there's damage to repair.", .waiting)
  }

  private var impact: [Note] {
    let outcomes = Self.runs.map { postmortem.outcome(of: $0.plan) }
    let harms = [Harm.failed, .slow, .late, .wrong].filter { harm in outcomes.contains { $0?[harm] ?? 0 > 0 }
    }
    var rows = [["Response", "restored"] + harms.map { "\($0)" }]
    for (run, outcome) in zip(Self.runs, outcomes) {
      let restored = outcome.map { $0.restoredSecond.map { "\($0) s" } ?? "no" } ?? "…"
      let counts = harms.map { harm in outcome.map { "\($0[harm])" } ?? "…" }
      rows.append([run.name.capitalizedFirst, restored] + counts)
    }
    let columns: [TextTable.Column] = [.left(10), .right(8)] + harms.map { .right("\($0)".count) }
    var notes = zip(TextTable(rows, columns: columns, gap: 1).lines, [.muted] + Self.runs.map(\.role)).map {
      Note(text: $0, role: $1, isRow: true)
    }
    let measures = harms.isEmpty ? "Measured" : listed(harms.map { $0.rawValue + "s" }).capitalizedFirst
    var caption = "\(measures) up to \(postmortem.horizon) s after the page."
    if harms.contains(.slow) { caption += " Slow means over 1 s." }
    if harms.contains(.failed), shift.hasHeavyCustomer {
      caption += " The heaviest customer's requests aren't counted."
    }
    notes.append(Note("\(caption) The best known response starts at the page.", role: .muted))
    if let quiet = shift.quietSecond, let restored = shift.restoredSecond, restored > quiet + 5 {
      notes.append(
        Note("The alert stopped firing at \(quiet) s, but the goal took until \(restored) s.", role: .muted))
    }
    return notes + standing
  }

  private var standing: [Note] {
    var notes: [Note] = []
    var scope = ""
    if postmortem.startSecond > 0, let impact = shift.impactBeforeActing {
      let delay = "You looked for \(postmortem.startSecond) s before acting."
      notes.append(Note("\(delay) By then, there had been \(impact).", role: .waiting))
      scope = "From then on, "
    }
    switch postmortem.standing {
    case _ where shift.restoredSecond == nil:
      notes.append(Note("Your run goes on as if nobody acted after you left.", role: .muted))
    case .helped?, .needed?:
      notes.append(Note("\(scope)you beat the best known response.".capitalizedFirst, role: .good))
    case .noDifference?:
      let praise = "\(scope)customers fared about as well as with the best known response."
      notes.append(Note(praise.capitalizedFirst, role: .good))
    case .mixed?:
      let tradeOff = "\(scope)you beat the best known response by one measure, and did worse by another."
      notes.append(Note(tradeOff.capitalizedFirst, role: .waiting))
    case nil where postmortem.isFasterWithGamble:
      let warning = "\(scope)you were faster, but took a risk that we don't recommend."
      notes.append(Note(warning.capitalizedFirst, role: .waiting))
    default: break
    }
    return notes
  }

  var diagnosis: Section {
    let notes = zip(form.questions, form.answers).flatMap { question, answer -> [Note] in
      let truth = "\(question.label): \(question.text(of: question.truth))"
      if question.accepted.contains(answer) {
        return [Note("\(question.label): \(question.text(of: answer))", mark: "■", markRole: .good)]
      }
      let mistake = Note("Your answer: \(question.text(of: answer))", role: .muted, mark: " ")
      return [Note(truth, mark: "×", markRole: .bad), mistake]
    }
    return Section("Your diagnosis: \(form.score) of \(form.questions.count) right", notes)
  }

  var cause: Section {
    let notes = incident.chain.enumerated().map { index, step in
      Note("**\(step.service):** \(step.text)", mark: "\(index + 1)", markRole: .waiting)
    }
    return Section("What happened", notes)
  }

  var best: Section {
    Section(
      "The best known response", [Note(incident.best.title, role: .good), Note(incident.best.explanation)])
  }

  var tempting: Section {
    let notes = incident.tempting.flatMap {
      [Note($0.title, mark: "×", markRole: .bad), Note($0.explanation, role: .muted, mark: " ")]
    }
    return Section("Tempting, but not a fix", notes)
  }

  var story: Section {
    let notes = incident.story?.lines.map { line -> Note in
      switch line {
      case .heading(let text): Note("**\(text)**")
      case .text(let text): Note(text)
      case .item(let text): Note(text, mark: "-")
      case .code(let text): Note("`\(text)`")
      }
    }
    return Section(incident.story?.title ?? "", notes ?? [])
  }

  // MARK: Actions

  var actions: Section {
    let decisions = postmortem.decisions
    var notes = decisions.map(note(about:))
    if decisions.isEmpty { notes = [Note("You took no action.", role: .muted)] }
    if decisions.count > 1 {
      let method = "Each was left out of a replay. If either of two was enough, only one gets credit."
      notes.append(Note(method, role: .muted))
    }
    if decisions.contains(where: { $0.wrongGuessCount > 0 && $0.verdict != .destructive }) {
      let rule =
        "A risky step is needless if it doesn't bring service back sooner. One plausible guess is fine, but "
        + "two needless risks fail."
      notes.append(Note(rule, role: .waiting))
    }
    if postmortem.isWorseThanNoAction {
      let rule =
        "The total counts too. Whatever can be said for each change, together they hurt more customers than "
        + "the incident would have. Keep a remedy in proportion to the outage."
      notes.append(Note(rule, role: .bad))
    }
    if postmortem.isScattershot {
      let advice =
        "Several of your changes did nothing. In a real outage, each is a risk, and makes it harder to tell "
        + "what worked. Let the evidence pick the next step."
      notes.append(Note(advice, role: .waiting))
    }
    return Section("What each change did", notes)
  }

  private func note(about decision: Decision) -> Note {
    guard let verdict = decision.verdict else {
      return Note("\(decision.name) is being replayed…", role: .muted, mark: "·")
    }
    let effect = decision.effect?.predicate ?? ""
    let cost = decision.effect?.cost
    let answer: Answer =
      switch verdict {
      case .needed where postmortem.outcome(of: .yours)?.restoredSecond == nil:
        ("would have restored service, if not for another change", .good)
      case .needed:
        (
          "was needed: without it, service isn't restored in time" + (cost.map { ". It cost \($0)" } ?? ""),
          .good
        )
      case .helped: ("helped: it \(effect)", .good)
      case .preventive: ("made the shop safer, though customers saw no difference this time", .good)
      case .harmless where decision.isLapse, .tradeOff where decision.isLapse:
        ("put data at risk, and it \(effect)", .bad)
      case .harmless where decision.isGamble: ("was a risk, and it \(effect)", .waiting)
      case .harmless: ("was harmless: it \(effect)", .muted)
      case .tradeOff where decision.isInBestResponse && shift.restoredSecond == nil:
        ("is a step of the best known response, but here it \(effect)", .waiting)
      case .tradeOff where postmortem.isWorseThanNoAction: (effect, .bad)
      case .tradeOff where decision.effect?.verdict == .hurt:
        ("was acceptable, though it \(effect)", .waiting)
      case .tradeOff: ("was a trade-off: it \(effect)", .waiting)
      case .harmful: ("made it worse: it \(effect)", .bad)
      case .reckless where [.needed, .helped].contains(decision.effect?.verdict):
        ("took a needless risk, though it \(effect)", .bad)
      case .reckless: ("was a needless risk: it \(effect)", .bad)
      case .destructive: (reproach(for: decision), .bad)
      }
    var remark = decision.skippedStep.map { " It's better to wait until `\($0)` is done." } ?? ""
    for title in decision.effect?.removedLooseEnds ?? [] {
      remark += " Without it, the handoff would say, \"\(title).\""
    }
    if decision.isGamble, verdict == .needed || verdict == .helped {
      remark += " It was a risk that the best known response doesn't take."
    }
    return Note("\(decision.name) \(answer.text).\(remark)", judged: answer.role)
  }

  private func reproach(for decision: Decision) -> String {
    let bystander = decision.bystander ?? ""
    let isInvolved =
      incident.accepted.origins.contains(bystander) || incident.chain.contains { $0.service == bystander }
    let fact = isInvolved ? "the evidence didn't call for it" : "\(bystander) wasn't the problem"
    let effect = decision.effect.flatMap { $0.verdict == .noDifference ? nil : ". It \($0.predicate)" }
    let reason = decision.isBlackout ? "left no web server to take requests" : fact
    return "was destructive, and \(reason)\(effect ?? "")"
  }

  var handoff: Section {
    let handoff = postmortem.handoff
    var notes = handoff.unsafeActions.map { Note("Unsafe: **\($0.title)**. \($0.consequence)", judged: .bad) }
    notes += handoff.lapses.map {
      Note("Unsafe while it lasted: **\($0.title)**. \($0.consequence)", judged: .bad)
    }
    notes += handoff.missingSafeguards.map {
      Note("Still needed: **\($0.title)**. \($0.summary)", judged: .bad)
    }
    if handoff.hasRelapsed {
      notes.append(Note("The alert was firing again at \(postmortem.horizon) s.", judged: .bad))
    }
    notes += handoff.looseEnds.map {
      Note("**\($0.title).** \($0.advice)", judged: $0.isUnsafe ? .bad : .waiting)
    }
    notes += handoff.damage.map { Note("Unfinished: \($0).", judged: .waiting) }
    if shift.restoredSecond != nil, shift.residualFailurePercent > 0 {
      let share = "About \(shift.residualFailurePercent)% of requests"
      notes.append(Note("\(share) failed in your last \(Shift.holdTime) s.", judged: .waiting))
    }
    let actions = shift.actions.map(\.action)
    for (index, action) in actions.enumerated() where action.risk != .unsafe {
      guard actions.lastIndex(where: action.conflicts) == index,
        let old = actions.first(where: action.conflicts)?.currentValue, let new = action.newValue, old != new
      else { continue }
      let change = action.isFailover ? "failed over" : "changed \"\(action.group)\""
      notes.append(Note("You \(change) from \(old) to \(new).", judged: .muted))
    }
    if handoff.isUnavoidable, shift.restoredSecond != nil {
      notes.append(
        Note("Nothing in the console removes the cause, so mitigating it was the job.", role: .muted))
    }
    return Section("What you left for the next person", notes)
  }

  // MARK: Prevention

  var preventionRuns: [Run] {
    (followUp.map { [(.followUp($0), "with follow-up \($0 + 1)", .accent)] } ?? []) + Self.runs.suffix(1)
  }

  var followUps: Section {
    let notes = incident.followUps.enumerated().map { index, option in
      Note(
        text: option.title, role: index == followUp ? .accent : .text, mark: "\(index + 1)",
        markRole: .accent,
        key: index < 9 ? Key("\(index + 1)") : nil)
    }
    return Section("Pick a follow-up. The same fault will strike, and nobody will respond.", notes)
  }

  var followUpResult: Section {
    guard let followUp else { return Section("", []) }
    let option = incident.followUps[followUp]
    guard let effect = postmortem.effect(ofFollowUp: followUp), let before = postmortem.outcome(of: .nothing),
      let after = postmortem.outcome(of: .followUp(followUp))
    else { return Section(option.title, [Note("Replaying the incident with it in place…", role: .muted)]) }
    let (verdict, role): (String, Role) =
      switch effect {
      case .solves: (after.restoredSecond.map { "it recovers in \($0) s" } ?? "nobody is paged", .good)
      case .limits: ("the outage is smaller", .waiting)
      case .fails: ("the outage still happens", .bad)
      }
    let impact = Note("With it: \(after.impact). Without it: \(before.impact).", role: .muted)
    return Section("\(option.title): \(verdict)", [Note(option.explanation), impact], role: role)
  }
}

extension Findings.Note {
  init(_ text: String, role: Role = .text, mark: String? = nil, markRole: Role = .text) {
    self.init(text: text, role: role, mark: mark, markRole: markRole)
  }

  /// Creates a list item whose mark shows how well something went, even without color.
  fileprivate init(_ text: String, judged role: Role) {
    self.init(text, mark: [.good: "■", .waiting: "~", .bad: "×"][role] ?? "·", markRole: role)
  }
}

extension Decision {
  /// Its moves and their times, as the subject of a sentence.
  fileprivate var name: String {
    if isFleetChange {
      let (start, end) = (moves[0].second, moves[moves.count - 1].second)
      let time = start == end ? " at \(start) s" : ", from \(start) s to \(end) s,"
      return "**\(shortName.capitalizedFirst)**\(time)"
    }
    let steps = moves.enumerated().map { index, move in
      "**\((index > 0 ? move.action.choice : nil) ?? move.action.title)** at \(move.second) s"
    }
    return steps.joined(separator: ", then ") + (steps.count > 1 ? "," : "")
  }

  fileprivate var hasCost: Bool { verdict == .tradeOff || verdict == .needed && effect?.cost != nil }

  fileprivate var shortName: String {
    guard isFleetChange else { return "`\(moves[0].action.id)`" }
    let words = moves.map { $0.action.id.split(separator: " ").map(String.init) }
    let verbs = words.map { $0[0] + "ing" }.uniqued()
    return "\(listed(verbs)) \(listed(words.map { $0[1] }.filter { $0 != "none" }.uniqued()))"
  }
}
