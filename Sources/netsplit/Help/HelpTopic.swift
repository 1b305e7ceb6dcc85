import Console
import Engine
import Lessons

/// Finds the manual that `netsplit help TOPIC` asks for.
enum HelpTopic {
  /// Returns the manual that a command line such as `netsplit help keys` requests, or nil for any other
  /// command line. A manual takes precedence over a subcommand with its name, which still has `--help`.
  ///
  /// - Throws: A usage error if the argument of `help` is neither a topic nor a subcommand.
  static func requested(by arguments: [String]) throws -> Manual? {
    guard arguments.count == 2, arguments[0] == "help", !arguments[1].hasPrefix("-") else { return nil }
    let name = arguments[1]
    if let manual = Manual.named(name) { return manual }
    // The overview lists `continue`, though it's only a way to start `learn`.
    if ResumeWord(name) == .lastRun { return Manual.named("learning") }
    guard name != "help", Netsplit.subcommand(named: name) == nil else { return nil }
    let similar = closestMatch(to: name, among: Manual.names + Netsplit.subcommandNames)
    throw ExitStatus.usage.error(
      "no help on \(quotedForMessage(name)) (topics: \(Manual.names.joined(separator: ", ")))",
      suggesting: similar.map { [Suggestion("help \($0)", "The closest topic")] }
        ?? UnknownCommand([name]).suggestions)
  }
}
