import Platform
import ArgumentParser
import CSupervisor
import Console

/// The root command, which lists the subcommands and starts the program.
@main
struct Netsplit: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "netsplit",
    abstract: "Learn distributed systems by breaking them.",
    discussion: "With no subcommand, netsplit opens the course. Press ? there to see the keys. "
      + "`netsplit help TOPIC` explains more; topics: \(HelpTopic.names.joined(separator: ", ")).",
    version: Self.version,
    groupedSubcommands: [
      CommandGroup(
        name: "Learners'",
        subcommands: [
          CourseCommand.self, LearnCommand.self, LessonsCommand.self, ChallengesCommand.self,
          RecapCommand.self, ReviewCommand.self, OnCallCommand.self, InterviewCommand.self,
          PlayCommand.self, SystemsCommand.self, ReplayCommand.self, ProgressCommand.self,
          AssignmentCommand.self,
        ]),
      CommandGroup(
        name: "Builders'",
        subcommands: [
          LabCommand.self, NewCommand.self, TestCommand.self, InspectCommand.self, RunCommand.self,
          ChaosCommand.self, SearchCommand.self, HistoryCommand.self,
        ]),
      CommandGroup(name: "Teachers'", subcommands: [GradeCommand.self, ExportCommand.self]),
      CommandGroup(
        name: "Authors'", subcommands: [AuthorCommand.self, CheckCommand.self, ProveCommand.self]),
    ], defaultSubcommand: CourseCommand.self)

  static let version = "0.1.0"

  /// Parses the arguments and runs the subcommand. Error messages quote the user's input, so we strip
  /// control characters that a terminal would interpret.
  static func main() {
    // netsplit runs each of the learner's nodes under a copy of itself. See CSupervisor.h.
    if CommandLine.arguments.dropFirst().first == "--supervise" {
      exit(withError: ExitCode(supervisor_main(CommandLine.argc, CommandLine.unsafeArgv)))
    }
    CurrentProcess.keepFreedMemory()
    prepareStreams()
    do {
      let arguments = Array(CommandLine.arguments.dropFirst())
      let subcommands = configuration.subcommands.compactMap { $0.configuration.commandName } + ["help"]
      if let topic = try HelpTopic.requested(by: arguments, subcommands: subcommands) {
        printLine(topic.text, terminator: "")
        return
      }
      var command = try parseAsRoot()
      try command.run()
      flushStandardOutput()
    } catch {
      let status = exitCode(for: error)
      let message = fullMessage(for: error)
      if !message.isEmpty {
        if status.isSuccess { printLine(sanitizedForTerminal(message)) } else { printError(message) }
      }
      flushStandardOutput()
      exit(withError: ExitCode(status.rawValue))
    }
  }
}
