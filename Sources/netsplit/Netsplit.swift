import Platform
import ArgumentParser
import CSupervisor
import Console
import Lessons
import Sessions

/// The root command, which lists the subcommands and starts the program.
@main
struct Netsplit: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "netsplit",
    abstract: "Learn distributed systems by breaking them.",
    discussion: """
      \(Overview.wayIn)

        netsplit learn cap-theorem   Take a lesson.
        netsplit continue            Go back to whatever you were doing last.
        netsplit play raft           Crash nodes, and partition the network.
        netsplit replay              Watch what you did.
        netsplit ask what is paxos   Look something up.

      \(Overview.topics)
      """,
    version: Self.version,
    groupedSubcommands: [
      CommandGroup(
        name: "Main",
        subcommands: [CourseCommand.self, LearnCommand.self, PlayCommand.self, ReplayCommand.self]),
      CommandGroup(
        name: "Practice",
        subcommands: [
          ChallengesCommand.self, ReviewCommand.self, OnCallCommand.self, InterviewCommand.self,
          LabCommand.self,
        ]),
      CommandGroup(
        name: "Reference",
        subcommands: [
          AskCommand.self, LessonsCommand.self, RecapCommand.self, SystemsCommand.self, ExamplesCommand.self,
          InspectCommand.self, ProgressCommand.self,
        ]),
      CommandGroup(
        name: "Testing",
        subcommands: [
          TestCommand.self, RunCommand.self, HuntCommand.self, SweepCommand.self, ChaosCommand.self,
          ModelCheckCommand.self, HistoryCommand.self,
        ]),
      CommandGroup(
        name: "Teaching",
        subcommands: [
          AssignmentCommand.self, GradeCommand.self, HostCommand.self, SeatCommand.self, ExportCommand.self,
        ]),
      CommandGroup(
        name: "Authoring",
        subcommands: [NewCommand.self, AuthorCommand.self, CheckCommand.self, ProveCommand.self]),
    ], defaultSubcommand: CourseCommand.self)

  static let version = Release.current

  /// The names of the subcommands that the help lists.
  static var subcommandNames: [String] {
    configuration.subcommands.map { $0.configuration }.filter(\.shouldDisplay).compactMap(\.commandName) + [
      "help"
    ]
  }

  static func subcommand(named name: String) -> (any ParsableCommand.Type)? {
    configuration.subcommands.first { $0.configuration.commandName == name }
  }

  /// Parses the arguments and runs the subcommand. Error messages quote the user's input, so we strip
  /// control characters that a terminal would interpret.
  static func main() {
    // netsplit runs each of the learner's nodes under a copy of itself. See CSupervisor.h.
    if CommandLine.arguments.dropFirst().first == "--supervise" {
      exit(withError: ExitCode(supervisor_main(CommandLine.argc, CommandLine.unsafeArgv)))
    }
    CurrentProcess.keepFreedMemory()
    prepareStreams()
    LabWorker.serveIfAsked()
    let invocation = Invocation(Array(CommandLine.arguments.dropFirst()))
    do {
      if let help = try invocation.requestedHelp() {
        printLine(help)
        return flushStandardOutput()
      }
      try invocation.checkOptions()
      var command = try parseAsRoot(TestCommand.movingBinArguments(in: invocation.arguments))
      if let session = HostedSession() { try session.run(&command) } else { try command.run() }
      flushStandardOutput()
    } catch {
      let status = exitCode(for: error)
      let text = message(for: error)
      switch status {
      case _ where text.isEmpty: break
      case .success: printLine(sanitizedForTerminal(text))
      case .validationFailure: printError("netsplit: \(invocation.explanation(of: text))")
      default: printError("netsplit: \(text)")
      }
      flushStandardOutput()
      exit(withError: ExitCode(status.rawValue))
    }
  }
}
