import Conditions
import Documents
import Engine
import Figures

/// Parses the `show` fence, which chooses what's on screen.
extension LessonReader {
  private static let showKeys = ["picture", "topology", "panel", "stamps", "pair", "cut", "judge"]

  mutating func layout(_ fence: DocumentSource.Fence) -> Layout? {
    var layout = Layout()
    for (text, location) in statements(fence) {
      guard let (key, rest, start) = setting(in: text, at: location), Self.showKeys.contains(key) else {
        report(
          location,
          "write a show line as picture: name, panel: names, stamps: lamport, "
            + "pair: n1 3, n2 5, cut: n1 3, n2 5, or judge: learner")
        continue
      }
      switch key {
      case "picture":
        layout.showsCluster = !rest.spells("none")
        if !rest.spells("none") { layout.picture = picture(rest, at: start) }
      case "topology":
        let names = (scenario?.pictures.entries.filter(\.canDraw).map(\.name) ?? []) + ["none"]
        report(location, "topology: is no longer supported; write picture: with \(alternatives(names))")
      case "panel": readPanels(rest, at: start, into: &layout)
      case "pair":
        let names = eventNames(rest, at: start)
        if names.count == 2, names[0] != names[1] {
          layout.pairs.append(names)
        } else {
          report(start, "a pair is two different events, as in pair: n1 3, n2 5")
        }
      case "cut":
        let names = eventNames(rest, at: start)
        layout.cut = GlobalSnapshot(names)
        if let nodes = scope?.roster.nodes, names.map(\.node).sorted() != nodes.sorted() {
          report(start, "a cut has one event of each node, as in cut: n1 3, n2 5")
        }
      case "judge":
        let choices = validatedWords(
          rest, among: Judge.allCases.map(\.rawValue), "not learner or program", at: start)
        layout.judge = choices.last.flatMap(Judge.init) ?? layout.judge
      default:
        let kinds = TimestampKind.allCases.map(\.rawValue)
        let choices = validatedWords(
          rest, among: kinds, "not one of \(kinds.joined(separator: ", "))", at: start)
        layout.timestamps = choices.last.flatMap(TimestampKind.init) ?? layout.timestamps
      }
    }
    if statements(fence).isEmpty {
      report(fence.line, 1, "show needs a line: picture: name, or panel: names")
    }
    return layout
  }

  private mutating func picture(_ text: String, at location: SourceLocation) -> PictureChoice? {
    let choice = PictureChoice(words: text.lowercased().listedWords.map(\.text))
    if let problem = scenario?.pictures.problem(with: choice ?? PictureChoice("")) {
      report(location, problem)
    }
    return choice
  }

  /// Parses a list of panels, each optionally followed by its arguments, as in `bars nodes balance`.
  private mutating func readPanels(_ text: String, at location: SourceLocation, into layout: inout Layout) {
    for (word, column) in text.lowercased().listedWords {
      if panelNames.contains(word) {
        layout.panels.append(word)
        continue
      }
      let panel = layout.panels.last ?? ""
      let arguments = layout.panelArguments[panel]
      let validWords = validArguments(of: panel, after: arguments)
      if validWords.contains(word) {
        layout.panelArguments[panel] = arguments.map { "\($0) \(word)" } ?? word
      } else {
        let suggestion = didYouMean(word, among: panelNames + validWords)
        let problem = validWords.isEmpty ? "not a panel" : "not a panel or anything that \(panel) can show"
        report(
          location.line, location.column + column - 1, "\(quotedForMessage(word)) is \(problem)\(suggestion)")
      }
    }
  }

  /// Returns the words that are valid as a panel's next argument, given the arguments so far.
  ///
  /// `bars` takes a table and then a numeric column, and `settings` takes any number of metrics.
  private func validArguments(of panel: String, after arguments: String?) -> [String] {
    let tables = scope?.schema.tables ?? []
    switch (panel, arguments) {
    case ("settings", _): return scope?.schema.globals.map(\.name) ?? []
    case ("bars", nil): return tables.map(\.name)
    case ("bars", let table?):
      return numericFieldNames(in: tables.first { $0.name == table }?.fields ?? [])
    default: return []
    }
  }

  private func numericFieldNames(in fields: [FieldSchema]) -> [String] {
    fields.filter(\.type.isNumeric).map(\.name)
  }

  /// Returns the words in `text` that are valid, and reports the rest.
  private mutating func validatedWords(
    _ text: String, among validWords: [String], _ problem: String, at location: SourceLocation
  ) -> [String] {
    var matches: [String] = []
    for (word, column) in text.lowercased().listedWords {
      if validWords.contains(word) {
        matches.append(word)
      } else {
        let suggestion = didYouMean(word, among: validWords)
        report(
          location.line, location.column + column - 1, "\(quotedForMessage(word)) is \(problem)\(suggestion)")
      }
    }
    return matches
  }

  /// Parses a list of events such as `n1 3, n2 5`.
  private mutating func eventNames(_ text: String, at location: SourceLocation) -> [EventName] {
    var events: [EventName] = []
    var column = location.column
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      do throws(Diagnostic) {
        var reader = try TokenReader(String(part), line: location.line, column: column)
        let start = reader
        let written = try EventName(&reader)
        try reader.expectEnd()
        let names = scope?.roster.names ?? []
        let name = EventName(names.spelling(of: written.node) ?? written.node, written.number)
        if !names.isEmpty, !names.contains(name.node) {
          throw start.unexpected("an event of a node or client (\(truncatedList(names)))", suggesting: names)
        }
        events.append(name)
      } catch {
        report([error])
      }
      column += part.count + 1
    }
    return events
  }
}

extension ValueType {
  /// Whether the type is numeric, so that bar charts can plot it.
  package var isNumeric: Bool { [.int, .number, .percent, .time].contains(self) }
}
