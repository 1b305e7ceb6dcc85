import Views
import Console
import Engine
import Lessons

/// The topics of `netsplit help` besides the subcommands. Their texts are made from the tables that
/// the program uses.
enum HelpTopic: String, CaseIterable {
  case keys, commands, histories, files, terminals, lesson

  static let names = allCases.map(\.rawValue)

  /// The topic that the arguments ask for, as in `netsplit help keys`; nil when they ask for something else.
  ///
  /// - Throws: the error for wrong usage, when the word is neither a topic nor one of the subcommands.
  static func asked(for arguments: [String], subcommands: [String]) throws -> HelpTopic? {
    guard arguments.count == 2, arguments[0] == "help", !arguments[1].hasPrefix("-") else { return nil }
    let word = arguments[1]
    if let topic = HelpTopic(rawValue: word) { return topic }
    guard !subcommands.contains(word) else { return nil }
    throw ExitStatus.usage.error(
      "no help on \(quotedForMessage(word))\(didYouMean(word, among: names + subcommands)) "
        + "(topics: \(names.joined(separator: ", ")); subcommands: `netsplit help` lists them)")
  }

  var text: String {
    switch self {
    case .keys: KeysHelp.page.text
    case .commands: CommandsHelp.page.text
    case .histories: HistoriesHelp.page.text
    case .files: FilesHelp.page.text
    case .terminals: TerminalsHelp.page.text
    case .lesson: LessonHelp.text(panels: PanelInfo.lessonNames)
    }
  }
}
