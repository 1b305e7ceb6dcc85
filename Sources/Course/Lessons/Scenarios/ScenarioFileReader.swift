import Conditions
import Engine
import Figures
import Sessions

/// Parses the statements that only a scenario file has, and passes the rest on to a `ScenarioReader`.
struct ScenarioFileReader {
  /// The statement that leaves out the default clients without naming any others.
  static let noClients = "clients none"

  private static let proseKeywords = ["title", "description", "source", "try"]
  private static let keywords = proseKeywords + ["open", "picture", "until"] + ConditionStatement.keywords
  private static let maxExpectations = 200
  private static let maxCaptions = 50
  private static let maxSetupLines = 50

  private let lines: [String]
  private var scenarioReader: ScenarioReader
  private var prose: [String: String] = [:]
  private var opening: Position?
  private var picture: (line: Int, choice: PictureChoice)?
  private var end: Position?
  /// The conditions, which can't be checked until the roster is known.
  private var conditions: [(position: Position?, expression: Expression)] = []
  private var captions: [ConditionStatement] = []
  /// The latest time on each line, for reporting one that's after `until`.
  private var times: [(line: Int, position: Position)] = []
  /// The lines that give the nodes or an initial setting, with the scenario up to each.
  private var setupLines: [(line: Int, scenario: Scenario)] = []

  init(_ lines: [String], systems: Catalog) {
    self.lines = lines
    scenarioReader = ScenarioReader(systems: systems)
    scenarioReader.keepsDefaultClients = true
    scenarioReader.acceptsRoles = true
    scenarioReader.otherKeywords = Self.keywords
  }

  mutating func read(isRecorded: Bool, defersSlowRoles: Bool) throws(Diagnostic) -> ScenarioFile {
    for (index, text) in lines.enumerated() { try read(text, line: index + 1, isRecorded: isRecorded) }
    var file = ScenarioFile(
      try scenarioReader.finish().withRequestedTraffic, title: prose["title"], opening: opening, end: end)
    file.description = prose["description"]
    file.source = prose["source"]
    file.suggestion = prose["try"]
    let roleMoves = scenarioReader.roleMoves
    times += roleMoves.map { ($0.line, $0.position) }
    if let end, let late = times.first(where: { $0.position > end }) {
      throw Diagnostic(
        line: late.line, column: 1, "\(late.position.text) is after the end, until \(end.text)")
    }
    if let conflict = file.scenario.settingConflict {
      let cause = setupLines.first { $0.scenario.settingConflict == conflict } ?? setupLines.last
      throw Diagnostic(line: cause?.line ?? 1, column: 1, conflict)
    }
    if !isRecorded { try scenarioReader.requirePossibleCommands() }
    file.unresolved = ScenarioWithRoles(file.scenario, moves: roleMoves)
    try file.add(roleMoves, defersSlowRoles: defersSlowRoles)
    for (position, expression) in conditions {
      file.expectations.append(try Expectation(expression, at: position, in: file.scenario))
    }
    for statement in captions { file.captions.append(try ScenarioCaption(statement, in: file.scenario)) }
    for caption in file.captions where !isRecorded {
      guard let problem = caption.picture.flatMap(file.scenario.pictures.problem) else { continue }
      throw Diagnostic(line: caption.line, column: 1, problem)
    }
    file.picture = try chosenPicture(in: file.scenario, isRecorded: isRecorded)
    return file
  }

  private func chosenPicture(in scenario: Scenario, isRecorded: Bool) throws(Diagnostic) -> PictureChoice? {
    guard let (line, choice) = picture else { return nil }
    let pictures = scenario.pictures
    guard let problem = pictures.problem(with: choice) else { return choice }
    if let lowercase = PictureChoice(words: choice.words.map { $0.lowercased() }), !isRecorded,
      pictures.problem(with: lowercase) == nil
    {
      return lowercase
    }
    let titled = pictures.entries.first { UnnamedPictures.line(choice.text, names: $0.title) }
    if let titled, titled.canDraw {
      if isRecorded { return titled.choice }
      throw Diagnostic(line: line, column: 1, "a picture goes by its name; write \"picture \(titled.name)\"")
    }
    // A recording has to open anyway, and it showed the usual picture.
    if isRecorded, (titled ?? pictures[choice.name])?.canDraw == false { return nil }
    throw Diagnostic(line: line, column: 1, problem)
  }

  private mutating func read(_ text: String, line: Int, isRecorded: Bool) throws(Diagnostic) {
    if let statement = try ConditionStatement(text, line: line) { return try add(statement) }
    var reader = try TokenReader(text, line: line, isStored: isRecorded)
    guard let keyword = reader.peek else { return }
    let repetition = reader.diagnostic("\(keyword.text) appears twice", at: keyword)
    if let name = reader.take(anyOf: Self.proseKeywords) {
      if name == "title", prose[name] != nil { throw repetition }
      guard reader.peek?.kind == .quoted, let token = reader.take() else {
        throw reader.unexpected("text in double quotes")
      }
      let words = "\(prose[name] ?? "") \(token.text)".split(whereSeparator: \.isWhitespace)
      prose[name] = words.isEmpty ? nil : escapingControls(words.joined(separator: " "))
    } else if reader.take(word: "open") {
      guard opening == nil else { throw repetition }
      let position = try reader.position()
      opening = position
      times.append((line, position))
    } else if reader.take(word: "picture") {
      guard picture == nil else { throw repetition }
      reader.separateList()
      picture = (line, try PictureChoice(&reader))
    } else if reader.take(word: "until") {
      guard end == nil else { throw repetition }
      end = try reader.position()
    } else {
      let count = scenarioReader.script.count
      try scenarioReader.read(text, line: line, isStored: isRecorded)
      if ["nodes", "set"].contains(keyword.text.lowercased()), setupLines.count < Self.maxSetupLines {
        setupLines.append((line, try scenarioReader.finish()))
      }
      if let last = scenarioReader.script.dropFirst(count).map(\.position).max() {
        times.append((line, last))
      }
      return
    }
    try reader.expectEnd()
  }

  private mutating func add(_ statement: ConditionStatement) throws(Diagnostic) {
    let line = statement.location.line
    if let position = statement.position { times.append((line, position)) }
    guard statement.keyword == "expect" else {
      guard captions.count < Self.maxCaptions else {
        throw Diagnostic(line: line, column: 1, "a scenario can have at most \(Self.maxCaptions) captions")
      }
      return captions.append(statement)
    }
    guard conditions.count < Self.maxExpectations else {
      throw Diagnostic(
        line: line, column: 1, "a scenario can have at most \(Self.maxExpectations) expectations")
    }
    conditions.append((statement.position, try ConditionText.parse(statement.body, at: statement.location)))
  }
}
