import Engine

/// The lesson's page on which free play began. In a recording, it's a line such as:
/// ```
/// +from cap-theorem theft 1 "set rule majority"
/// ```
package struct PageOrigin: Equatable, Sendable {
  static let prefix = "+from "

  package let lesson: String
  package let step: String
  /// The page's index in its step.
  package let page: Int
  /// The `set` commands that the lesson opened its run with.
  private let settings: [String]

  package init(lesson: String, step: String, page: Int, scenario: Scenario) {
    self.lesson = lesson
    self.step = step
    self.page = page
    settings = Self.openingSettings(of: scenario).map(\.text)
  }

  /// Parses what follows the prefix.
  init(_ reader: inout TokenReader) throws(Diagnostic) {
    lesson = try reader.identifier("the name of a lesson").text
    step = try reader.identifier("the name of a step").text
    page = try reader.wholeNumber()
    var settings: [String] = []
    while reader.peek?.kind == .quoted { settings.append(try reader.quotedString()) }
    self.settings = settings
  }

  package var line: String {
    Self.prefix + ([lesson, step, "\(page)"] + settings.map(RecordingText.quoted)).joined(separator: " ")
  }

  /// Returns the settings in a script that aren't the lesson's. Starting over moves the learner's there.
  package func settings(addedTo scenario: Scenario) -> [Command] {
    Self.openingSettings(of: scenario).filter { !settings.contains($0.text) }.map(\.command)
  }

  private static func openingSettings(of scenario: Scenario) -> [(command: Command, text: String)] {
    let printer = CommandText(roster: scenario.roster)
    let settings = scenario.script.filter { $0.position.instant == .zero && $0.content.kind == .set }
    return settings.map { ($0.content, printer.print($0.content)) }
  }
}
