import ArgumentParser
import Console
import Engine
import ModelChecking
import Platform
import Systems

/// `netsplit search`, the model checker's former name. Scripts still use it, but people usually mean `ask`.
struct SearchCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "search", abstract: "The former name of model-check. To search the course, use ask.",
    shouldDisplay: false)

  @OptionGroup var check: ModelCheckCommand

  func run() throws {
    let question = Suggestion.asking(check.system)
    guard Catalog.netsplit.searchableNames.contains(check.system) else {
      throw ExitStatus.usage.error(
        "to search the course, use ask",
        suggesting: [question, Suggestion("model-check --help", "Search a system's runs for a bug")])
    }
    if FileDescriptor.standardError.isTerminal {
      printError("netsplit: running model-check. To search the course, use `netsplit \(question.arguments)`.")
    }
    try check.run()
  }
}
