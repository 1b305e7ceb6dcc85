import App
import Documents
import Engine
import Incidents
import Lessons
import Stage
import TUI

/// One incident: the console, then the diagnosis and the postmortem, and then any number of practice runs.
struct OnCallDrill: Drill {
  var dialogs: DialogStack = DialogStack()
  @Boxed private(set) var duty: Duty
  /// Nil until the shift is over.
  @Boxed private(set) var debrief: Debrief?
  /// The attempt that counts, once the learner has branched from it.
  @Boxed private var first: (attempt: Attempt, debrief: Debrief)?
  /// The lines of a diagnosis that was made earlier, for the debrief to repeat.
  private var answers: [String]
  /// The record that it was opened with.
  private let opened: DrillRecord
  private let library: LessonLibrary?

  init(_ incident: Incident, record: DrillRecord, library: LessonLibrary? = nil)
    throws(DrillError)
  {
    var trial = Debrief(Shift(incident), library: nil)
    let attempt = try Attempt(lines: record.lines.filter { !trial.restore($0) })
    duty = try Duty(incident, attempt: attempt)
    self.library = library
    answers = trial.lines
    opened = record
  }

  var record: DrillRecord {
    var record = opened
    record.lines = (first?.attempt ?? duty.attempt).lines + (countedDebrief?.lines ?? answers)
    if record.lines != opened.lines {
      record.causeKey = Alert.key(ofCause: duty.shift.incident.id, seed: record.seed)
    }
    return record
  }

  var attempt: DrillAttempt {
    var shown = record
    shown.lines = duty.attempt.lines
    shown.documents = duty.shift.incident.documents
    return DrillAttempt(
      shown, result: result(of: debrief), digest: duty.digest,
      modelVersion: duty.shift.world.schema.description.version, rewindCount: duty.rewindCount)
  }

  var statusText: StatusText {
    get { duty.statusText }
    set { duty.statusText = newValue }
  }

  var result: DrillResult? { result(of: countedDebrief) }
  var report: ReferenceCard { bareResult ?? countedDebrief?.report ?? duty.report }

  /// What replaces the postmortem in an assignment that withholds solutions.
  private var bareResult: ReferenceCard? {
    guard library?.withholdsSolutions == true, debrief?.isDiagnosed == true else { return nil }
    let verdict = result.map { "\($0.text.capitalizedFirst)." } ?? "Rating your response…"
    return ReferenceCard(
      title: duty.shift.incident.alert.title,
      lines: [.text(verdict), .text("This assignment withholds the postmortem.")])
  }

  private var countedDebrief: Debrief? { first?.debrief ?? debrief }

  private func result(of debrief: Debrief?) -> DrillResult? {
    guard let result = debrief?.result, record.flags.contains(.repeated) else { return debrief?.result }
    return DrillResult(
      isPassed: result.isPassed, summary: result.summary + "; a repeat of this seed", score: result.score)
  }

  // MARK: Time

  var isLive: Bool { debrief == nil && duty.isLive }
  var isAnimating: Bool { debrief?.isAnimating ?? duty.isAnimating }
  var hasPendingWork: Bool { debrief?.hasPendingWork ?? duty.hasPendingWork }

  mutating func doPendingWork() {
    if debrief == nil { duty.doPendingWork() } else { debrief?.doPendingWork() }
    startDebriefIfOver()
  }

  mutating func tick(_ elapsed: Duration) {
    if debrief == nil { duty.tick(elapsed) } else { debrief?.tick(elapsed) }
    startDebriefIfOver()
  }

  /// Returns whether the debrief has just started.
  @discardableResult
  private mutating func startDebriefIfOver() -> Bool {
    guard debrief == nil, duty.shift.isOver else { return false }
    var started = Debrief(duty.shift, library: library)
    for line in answers { _ = started.restore(line) }
    debrief = started
    duty.console.show(.diagnosis)
    status = first?.debrief.result.map { "That was practice. Your result stands: \($0.summary)." } ?? ""
    return true
  }

  private mutating func obey(_ order: Debrief.Order) -> [Request] {
    switch order {
    case .openLesson(let id): return [.openLesson(id, step: nil)]
    case .newCause:
      let incident = duty.shift.incident
      debrief?.finishRating()
      let seed = incident.alert.seed(after: incident.seed)
      let hasOwnAlert = incident.alert.id == incident.id
      let subject =
        hasOwnAlert || DocumentKind(path: opened.subject) == .alert ? opened.subject : incident.alert.id
      var next = DrillRecord(.onCall, subject: subject, seed: seed)
      if hasOwnAlert { next.documents = opened.documents }
      return [.openDrill(next.documents.isEmpty ? .new(next) : .practice(next))]
    case .branch(let shift):
      debrief?.finishRating()
      if let finished = debrief.take() {
        first = first ?? (duty.attempt, finished)
        answers = finished.lines
      }
      duty.branch(to: shift)
    }
    return []
  }

  /// Whether the cause has been revealed, so that starting over is only practice.
  private var canPractice: Bool { countedDebrief?.isDiagnosed == true }

  private mutating func practiceFromStart() {
    if let shift = countedDebrief?.postmortem.shift(at: 0) { _ = obey(.branch(shift)) }
  }

  // MARK: The screen

  /// The debrief, unless the learner is looking at the evidence in another of the console's tabs.
  private var visibleDebrief: Debrief? {
    debrief?.isDiagnosed == true || duty.console.tab == .diagnosis ? debrief : nil
  }

  var isEditingText: Bool { duty.console.searchField != nil }
  var hasTypedText: Bool { duty.console.searchField?.text.isEmpty == false }

  var pageID: AnyHashable? { debrief?.isDiagnosed == false ? debrief?.form.answers.count : nil }

  enum Action: Sendable {
    case console(Console.Order)
    case debrief(Debrief.Action)
    case practiceFromStart
  }

  var keymap: Keymap<Action> {
    let standard = standardBindings.filter { $0.key?.digit != 0 }
    guard bareResult == nil else { return Keymap(footer: standard) }
    var keymap = visibleDebrief?.keymap.map(Action.debrief) ?? duty.keymap.map(Action.console)
    let canStartOver = library?.coursework == nil || canPractice
    guard !isEditingText else { return keymap }
    keymap.footer += (canStartOver ? [startOver] : []) + standard
    if keymap.footer.contains(where: { $0.key == .escape }) { keymap.closeLayerOnQ() }
    return keymap
  }

  private var startOver: Binding {
    if canPractice {
      let warning = debrief == nil ? "This practice run will be lost." : nil
      return Binding("0", "start over", .practiceFromStart, command: "start over", warning: warning)
    }
    var start = record
    start.lines = record.flags.map(\.rawValue)
    let hasBegun = start != record
    start.causeKey = nil
    let warning = "You've seen this incident now, so your next result will be marked as a repeat."
    return Binding(
      "0", "start over", request: .openDrill(.new(start.adding(hasBegun ? [.repeated] : []))),
      command: "start over", warning: hasBegun ? warning : nil)
  }

  mutating func perform(_ action: Action, on size: Size) -> [Request] {
    status = ""
    switch action {
    case .console(let order):
      duty.obey(order)
      startDebriefIfOver()
    case .debrief(let action): if let order = debrief?.perform(action) { return obey(order) }
    case .practiceFromStart: practiceFromStart()
    }
    return []
  }

  mutating func handle(_ input: Key, on size: Size) -> [Request]? {
    guard bareResult == nil else { return nil }
    if debrief?.isDiagnosed != true, duty.handle(input, on: size) { return [] }
    guard visibleDebrief != nil, debrief?.handle(input, on: size) == true else { return nil }
    if !input.isMouse { status = "" }
    return []
  }

  func draw(on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    if let bareResult {
      var pane = CardPane(bareResult, offset: 0, status: statusText, theme: theme)
      pane.label = "On call"
      return pane.draw(on: &canvas, in: Rect(canvas.size))
    }
    if debrief?.isDiagnosed != true { duty.draw(on: &canvas, theme: theme) }
    visibleDebrief?.draw(on: &canvas, theme: theme, status: statusText)
  }

  // MARK: Plain mode

  mutating func introduce() -> [ProseLine] {
    let opening = duty.introduce()
    startDebriefIfOver()
    let lines = debrief?.introduce() ?? opening
    return bareResult?.lines ?? lines
  }

  mutating func respond(to line: String) -> Reply {
    while hasPendingWork, debrief == nil { doPendingWork() }
    if bareResult != nil { return (introduce(), []) }
    if line == "start over", canPractice {
      practiceFromStart()
      return ([.text(status)] + introduce(), [])
    }
    guard let reply = debrief?.respond(to: line) else {
      let lines = duty.respond(to: line, moves: keymap.lines)
      guard startDebriefIfOver() else { return (lines, []) }
      let note = status.isEmpty ? [] : [ProseLine.text(status)]
      return (lines + note + introduce(), [])
    }
    guard let order = reply.order else { return (bareResult?.lines ?? reply.lines, []) }
    let requests = obey(order)
    guard case .branch = order else { return (reply.lines, requests) }
    let note = ProseLine.text(status)
    return ([note] + duty.introduce(), requests)
  }
}
