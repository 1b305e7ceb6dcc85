import Checkers
import Conditions
import Views
import Engine
import Lessons
import Wording

/// A command that changes only what is seen or played, with one line of text each (`parse(print(c)) == c`).
package enum ViewCommand: Hashable, Sendable {
  package enum Target: Hashable, Sendable {
    case instant(Duration)
    case by(Duration, isBack: Bool)
    case start, end
  }
  package enum Extent: String, CaseIterable, Sendable { case step, lesson, all }

  case play, pause
  case speed(Speed)
  case step, stepBack
  case seek(Target)
  case mark(isNext: Bool)
  case undo, redo
  case reset(Extent)
  case select(String), selectMessage
  case focus(String)
  case zoom
  case view(StagedView)
  case panel(PanelCommand)
  case fog(String?)
  case bookmark(String)
  case why
  /// Of a goal, or of one of its parts, counted from 1.
  case whyGoal(String, part: Int?)
  /// The run as the fences of a lesson, into a new file.
  case saveScenario(String)
  /// The run as a recording for somebody else, into a new file.
  case saveRun(String)
  /// The learner's own words about the run.
  case note(String)
  case find(String)
  case findNext(isForward: Bool)
  case next, previous
  case answer(Int, sure: Int?)
  case hint
  case replay(String, as: String, with: String)
  /// Two runs by their names, beside each other.
  case compare(String, String)
  case compareOff
  /// Fault plans against the system as it is set; the run of one of them.
  case chaos(Int), chaosSeed(UInt64)
  case copy, lessons, help, quit
  case set(Setting)

  /// The first words of all of them, for completion and errors.
  package static let names = ViewVerb.allCases.filter { $0 != .stepBack && $0 != .set }.map(\.rawValue)

  /// What it is called, whatever it is about.
  package var verb: ViewVerb {
    switch self {
    case .play: .play
    case .pause: .pause
    case .speed: .speed
    case .step: .step
    case .stepBack: .stepBack
    case .seek: .seek
    case .mark: .mark
    case .undo: .undo
    case .redo: .redo
    case .reset: .reset
    case .select, .selectMessage: .select
    case .focus: .focus
    case .zoom: .zoom
    case .view: .view
    case .panel(let command): command.verb
    case .fog: .fog
    case .bookmark: .bookmark
    case .why, .whyGoal: .why
    case .saveScenario: .saveScenario
    case .saveRun: .saveRun
    case .note: .note
    case .find, .findNext: .find
    case .next: .next
    case .previous: .previous
    case .answer: .answer
    case .hint: .hint
    case .replay: .replay
    case .compare, .compareOff: .compare
    case .chaos, .chaosSeed: .chaos
    case .copy: .copy
    case .lessons: .lessons
    case .help: .help
    case .quit: .quit
    case .set: .set
    }
  }

  package var text: String {
    if case .set(let setting) = self { return "set \(setting.text)" }
    return arguments.isEmpty ? verb.rawValue : "\(verb.rawValue) \(arguments)"
  }
  /// What stands behind the name.
  private var arguments: String {
    switch self {
    case .speed(let speed): speed.text
    case .seek(.instant(let time)): time.text
    case .seek(.by(let time, let isBack)): "\(isBack ? "-" : "+")\(time.text)"
    case .seek(.start): "start"
    case .seek(.end): "end"
    case .mark(let isNext), .findNext(let isNext): isNext ? "next" : "previous"
    case .reset(let extent): extent.rawValue
    case .select(let name), .focus(let name), .bookmark(let name), .saveScenario(let name), .find(let name):
      name
    case .saveRun(let text), .note(let text): text
    case .selectMessage: "message"
    case .view(let view): view.text
    case .panel(let command): command.arguments
    case .fog(let node): node ?? "off"
    case .whyGoal(let id, let part): id + (part.map { " \($0)" } ?? "")
    case .answer(let option, let sure): "\(option)" + (sure.map { " sure \($0)" } ?? "")
    case .replay(let run, let name, let command): "\(run) as \(name) with \(command)"
    case .compare(let left, let right): "\(left) \(right)"
    case .compareOff: "off"
    case .chaos(let count): "\(count)"
    case .chaosSeed(let seed): "seed \(seed)"
    default: ""
    }
  }

  /// Reads a line that is one of these; nil when its first word is none of them.
  package static func parse(_ line: String) throws(Diagnostic) -> ViewCommand? {
    if let command = try searching(line) { return command }
    var reader = try TokenReader(line)
    return try parse(&reader, line)
  }

  /// What can follow the beginning of a line, in the order in which the grammar looks for it.
  static func continuations(after text: String) -> [Continuation] {
    guard var reader = try? TokenReader(text, isUnfinished: true) else { return [] }
    _ = try? parse(&reader, text)
    return reader.continuations ?? []
  }

  private static func parse(_ reader: inout TokenReader, _ line: String) throws(Diagnostic) -> ViewCommand? {
    if reader.take(word: "set") {
      guard let name = reader.take(anyOf: Setting.names) else { return nil }
      return try finish(&reader, .set(try Setting(name, &reader)))
    }
    guard let verb = reader.take(anyOf: names).flatMap(ViewVerb.init) else { return nil }
    return try finish(&reader, try command(verb, &reader, line))
  }

  /// The name of the command for the world that a line gives; nil for a line that gives none.
  ///
  /// `set` begins commands for the screen too, such as `set theme light`.
  package static func worldVerb(of line: String) -> String? {
    let word = line.prefix { $0 != " " }
    guard let name = CommandText.names.first(where: { $0 == word }), (try? parse(line)) == nil else {
      return nil
    }
    return name
  }

  private static func finish(_ reader: inout TokenReader, _ command: ViewCommand) throws(Diagnostic)
    -> ViewCommand
  {
    if case .replay = command { return command }
    try reader.expectEnd()
    return command
  }

  private static func command(
    _ verb: ViewVerb, _ reader: inout TokenReader, _ line: String
  ) throws(Diagnostic) -> ViewCommand {
    switch verb {
    case .play: return .play
    case .pause: return .pause
    case .speed: return .speed(try Speed(&reader))
    case .step, .stepBack: return reader.take(word: "back") ? .stepBack : .step
    case .seek: return .seek(try target(&reader))
    case .mark: return .mark(isNext: try reader.choice(of: ["next", "previous"]) == "next")
    case .undo: return .undo
    case .redo: return .redo
    case .reset: return .reset(try reader.choice(of: Extent.self))
    case .select:
      reader.offer(.endpoint)
      if reader.take(word: "message") { return .selectMessage }
      return .select(try reader.bare("a node such as n2, a link such as n1>n2, or message").text)
    case .focus:
      reader.offer(.panel)
      return .focus(try reader.bare("a panel such as lesson").text)
    case .zoom: return .zoom
    case .view: return .view(try StagedView(&reader))
    case .label: return .panel(try label(&reader))
    case .order: return .panel(.order(try GivenOrder(&reader)))
    case .snapshot: return .panel(.snapshot(reader.isAtEnd ? nil : try GlobalSnapshot(&reader)))
    case .fog:
      reader.offer(.endpoint)
      if reader.take(word: "off") || reader.isAtEnd { return .fog(nil) }
      return .fog(try reader.name("a node, or off").text)
    case .bookmark: return .bookmark(try reader.name("a name for the run", dashes: true).text)
    case .next: return .next
    case .previous: return .previous
    case .answer:
      let option = try reader.integer("the number of an option", in: 1...9)
      guard reader.take(word: "sure") else { return .answer(option, sure: nil) }
      return .answer(option, sure: try reader.integer("how sure you are, 1 to 3", in: 1...3))
    case .hint: return .hint
    case .why: return try why(&reader)
    case .filter: return .panel(.filter(try filter(&reader)))
    case .replay: return try replay(&reader, line)
    case .compare: return try compare(&reader)
    case .chaos: return try chaos(&reader)
    case .copy: return .copy
    case .lessons: return .lessons
    case .help: return .help
    case .quit: return .quit
    case .scale: return .panel(.scale(try reader.choice(of: PanelCommand.Scale.self)))
    // With a text behind them, `searching` has read these already.
    case .find:
      reader.offer(words: ["next", "previous"])
      throw reader.unexpected("text to search for, next or previous")
    case .note: throw reader.unexpected("the text of the note")
    case .saveScenario, .saveRun: throw reader.unexpected("the name of a new file")
    case .set: throw reader.unexpected("a setting")
    }
  }

  private static func chaos(_ reader: inout TokenReader) throws(Diagnostic) -> ViewCommand {
    if reader.take(word: "seed") {
      return .chaosSeed(UInt64(try reader.integer("a seed", in: 0...Int.max)))
    }
    return .chaos(reader.isAtEnd ? 100 : try reader.integer("the number of fault plans", in: 1...100_000))
  }

  private static func label(_ reader: inout TokenReader) throws(Diagnostic) -> PanelCommand {
    reader.offer(.endpoint)
    var rest = reader
    _ = rest.take()
    return rest.isAtEnd
      ? .label(try reader.choice(of: CausalOrder.self)) : .labelEvents(try EventLabel(&reader))
  }

  private static func compare(_ reader: inout TokenReader) throws(Diagnostic) -> ViewCommand {
    reader.offer(.run)
    reader.offer(words: ["off"])
    let left = try reader.name("the name of a run, or off", dashes: true).text
    if left == "off", reader.isAtEnd { return .compareOff }
    reader.offer(.run)
    return .compare(left, try reader.name("the name of another run", dashes: true).text)
  }

  private static func replay(_ reader: inout TokenReader, _ line: String) throws(Diagnostic) -> ViewCommand {
    reader.offer(.run)
    let run = try reader.name("the name of a run", dashes: true).text
    try reader.expect(word: "as")
    let name = try reader.name("a name for the new run", dashes: true).text
    try reader.expect(word: "with")
    guard !reader.isAtEnd else { throw reader.unexpected("a command such as set rule majority") }
    let command = String(line.dropFirst(reader.column - 1))
    return .replay(run, as: name, with: command)
  }

  private static func target(_ reader: inout TokenReader) throws(Diagnostic) -> Target {
    if reader.take(word: "start") { return .start }
    if reader.take(word: "end") { return .end }
    reader.offer(words: ["+1s", "-1s"])
    let token = reader.peek
    let text = token?.text ?? ""
    guard text.hasPrefix("+") || text.hasPrefix("-") else {
      return .instant(try reader.time("a time such as 4s, +1s, -1s, start or end"))
    }
    _ = reader.take()
    var rest = try TokenReader(String(text.dropFirst()), column: (token?.column ?? 1) + 1)
    return .by(try rest.time("a time such as 1s"), isBack: text.hasPrefix("-"))
  }
}

/// How fast simulated time passes: a ratio from the ladder of speeds.
package struct Speed: Hashable, Sendable {
  /// Simulated time over real time.
  package let numerator: Int
  package let denominator: Int
  private init(_ numerator: Int, _ denominator: Int) {
    self.numerator = numerator
    self.denominator = denominator
  }
  package static let all = [
    Speed(1, 1000), Speed(1, 500), Speed(1, 200), Speed(1, 100), Speed(1, 50), Speed(1, 20), Speed(1, 10),
    Speed(1, 4), Speed(1, 2), Speed(1, 1), Speed(2, 1), Speed(5, 1), Speed(10, 1), Speed(60, 1),
  ]
  package static let usual = Speed(1, 1)
  package init?(_ text: String) {
    guard let speed = Speed.all.first(where: { $0.text == text }) else { return nil }
    self = speed
  }
  init(_ reader: inout TokenReader) throws(Diagnostic) {
    reader.offer(words: Speed.all.map(\.text))
    let token = try reader.bare("a speed such as 1/4 or 2")
    guard let speed = Speed(token.text) else {
      throw reader.unexpected("a speed such as 1/4 or 2", at: token, among: Speed.all.map(\.text))
    }
    self = speed
  }
  package var text: String { denominator == 1 ? "\(numerator)" : "\(numerator)/\(denominator)" }
  package var faster: Speed { neighbour(1) }
  package var slower: Speed { neighbour(-1) }
  private func neighbour(_ step: Int) -> Speed {
    let index = Speed.all.firstIndex(of: self) ?? 9
    return Speed.all[min(max(0, index + step), Speed.all.count - 1)]
  }
  /// How much simulated time passes in so much real time.
  package func simulated(_ real: Duration) -> Duration { real * numerator / denominator }
  /// The fastest speed at which a span lasts at least so long on the screen.
  package static func showing(_ span: Duration, for real: Duration) -> Speed {
    all.last { $0.simulated(real) <= span } ?? all[0]
  }
}
