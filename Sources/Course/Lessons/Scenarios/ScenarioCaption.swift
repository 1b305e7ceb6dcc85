import Conditions
import Engine
import Figures
import Sessions

/// A sentence at which a scenario pauses: a lesson's watch, which can also have a time.
package struct ScenarioCaption: Equatable, Sendable {
  package enum Timing: Equatable, Sendable {
    case at(Instant)
    /// At the end of the first instant that leaves its condition true.
    case whenTrue
    /// At the end of the run.
    case closing
  }

  package let timing: Timing
  package let pause: Pause
  /// If it's a note, its text without any markup. The pause's message then labels it as one.
  package private(set) var note: String?
  /// What the interface calls the view to show it in, if it has one.
  package private(set) var view: String?
  package private(set) var picture: PictureChoice?
  /// The statement, as its author wrote it.
  let text: String
  /// The names stay unresolved, because the run may have been resized by the time it's checked.
  private let expression: Expression

  package var line: Int { expression.location.line }
  var time: Instant? { if case .at(let time) = timing { time } else { nil } }

  /// Returns whether it can be true of a run that differs from its author's from some time on, if at all.
  /// Unless its condition says something about the run, it's known to be true only up to there.
  func mayAppear(inRunChangedAt change: Instant?) -> Bool {
    guard let change, expression.readsOnlyClock else { return true }
    return change > .zero && time.map { $0 <= change } == true
  }

  /// Parses `closing [CONDITION] -> "TEXT"`, or `caption [at TIME] [CONDITION] ->` and then its `Action`.
  init(_ statement: ConditionStatement, in scenario: Scenario) throws(Diagnostic) {
    let location = statement.location
    let isClosing = statement.keyword == "closing"
    let body = statement.body.trimmed
    let hasCondition = !body.hasPrefix("->")
    let (expression, rest) = try ConditionText.parsePrefix(
      hasCondition ? statement.body : "true \(body)", at: location)
    guard let rest, !isClosing || statement.position == nil && rest.trimmed.hasPrefix("\"") else {
      let form = isClosing ? "closing CONDITION ->" : "caption at TIME CONDITION -> pause"
      throw Diagnostic(line: location.line, column: 1, "write this line as \(form) \"a sentence\"")
    }
    guard statement.position.map({ $0.eventCount == nil }) ?? (hasCondition || isClosing) else {
      throw Diagnostic(line: location.line, column: 1, "a caption needs a time such as 2s, or a condition")
    }
    try scenario.check(expression, of: "a caption")
    let action = Action((isClosing ? "pause" : "") + rest)
    let start = SourceLocation(location.line, location.column + statement.body.count - action.pause.count)
    let written = try Pause(parsing: escapingControls(action.pause), at: start, scenario: scenario)
    note = action.isNote ? written.message : nil
    pause = note.map { Pause(message: Self.message(ofNote: $0), callout: written.callout) } ?? written
    view = action.view
    picture = action.picture
    timing = isClosing ? .closing : statement.position.map { .at($0.instant) } ?? .whenTrue
    text = statement.text
    self.expression = expression
  }

  /// Creates the caption that shows a note at a time.
  package init(_ note: RunNote, at time: Instant) {
    timing = .at(time)
    pause = Pause(message: Self.message(ofNote: note.text))
    self.note = note.text
    view = note.view
    picture = PictureChoice(words: note.picture)
    let opening = "caption at \(Position(time).text) ->"
    let staging = [view.map { " view \($0)" }, picture.map { " picture \($0.text)" }].compactMap(\.self)
    text = "\(opening)\(staging.joined()) note \(quotedText(note.text))"
    expression = Expression(.literal(.bool(true)), at: SourceLocation(0, 0))
  }

  /// Creates the caption that says why a run was lost, at that moment.
  package init(_ loss: Setback) {
    timing = .at(loss.time)
    pause = loss.pause
    text = "caption at \(Position(loss.time).text) -> pause \(quotedText(loss.reason))"
    expression = Expression(.literal(.bool(true)), at: SourceLocation(0, 0))
  }

  private static func message(ofNote text: String) -> String { "Note: \(text.asLiteralMarkup)" }

  /// Returns its condition as an expectation, which can say what was found instead.
  func expectation(in scenario: Scenario) -> Expectation? {
    try? Expectation(expression, at: time.map { Position($0) }, in: scenario)
  }

  /// Returns nil if it names a node that the scenario doesn't have.
  func watch(in scenario: Scenario) -> Watch? {
    guard (pause.callout?.target.nodes ?? []).allSatisfy(scenario.roster.names.contains),
      let condition = try? ConditionCheck.check(expression, in: scenario.conditionScope)
    else { return nil }
    return Watch(label: "", condition: condition, pause: pause)
  }
}

/// What follows a caption's arrow: `[view NAME] [picture NAME OPTION...] pause|note "TEXT" [CALLOUT]`.
private struct Action {
  /// The rest, as a lesson's watch would have it.
  private(set) var pause: String
  private(set) var isNote: Bool = false
  private(set) var view: String?
  private(set) var picture: PictureChoice?

  init(_ text: String) {
    pause = text
    let opening = text.prefix { $0 != "\"" }
    var words = opening.split(whereSeparator: \.isWhitespace).map { $0.lowercased() }[...]
    guard words != ["pause"], let keyword = words.popLast(), ["pause", "note"].contains(keyword) else {
      return
    }
    if words.first == "view", words.count > 1 {
      view = words.dropFirst().first
      words.removeFirst(2)
    }
    if words.first == "picture" { picture = PictureChoice(words: Array(words.dropFirst())) }
    guard words.isEmpty || picture != nil else { return }
    isNote = keyword == "note"
    pause = "pause " + text.dropFirst(opening.count)
  }
}

extension String {
  /// Markup that's drawn as exactly this text. The screen's markup has no escapes, so each character that
  /// could start a span gets one of its own.
  package var asLiteralMarkup: String {
    // Compiling the pattern takes far longer than looking for its first characters.
    guard utf8.contains(where: "*`<".utf8.contains) else { return self }
    return replacing(#/[*`]|<(?=\/?kbd>)/#.matchingSemantics(.unicodeScalar)) {
      $0.output == "`" ? "**`**" : "`\($0.output)`"
    }
  }
}

extension Expression {
  fileprivate var readsOnlyClock: Bool {
    switch form {
    case .literal: true
    case .name(let name, _): name.spells("now")
    case .not(let operand), .negative(let operand), .temporal(_, let operand), .held(let operand, _),
      .at(_, let operand):
      operand.readsOnlyClock
    case .binary(_, let left, let right), .before(let left, let right):
      left.readsOnlyClock && right.readsOnlyClock
    case .list(let items), .and(let items): items.allSatisfy(\.readsOnlyClock)
    // The clock alone can make it true.
    case .or(let items): items.contains(where: \.readsOnlyClock)
    default: false
    }
  }
}
