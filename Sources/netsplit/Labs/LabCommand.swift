import App
import ArgumentParser
import Console
import Engine
import Labs
import Lessons
import Sessions
import TextLayout

/// `netsplit lab`, which lists the labs, prints a lab's text, or runs its stages.
struct LabCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "lab", abstract: "List the labs, read one, or test your own node against its stages.",
    usage: """
      netsplit lab [<lab>]
      netsplit lab <lab> [--stage <stage>] --hint
      netsplit lab <lab> [--stage <stage>] [--watch [--build <build>]] -- <command> ...
      netsplit lab <lab> [--stage <stage>] [--json] [--seeds <seeds>] -- <command> ...
      """,
    discussion: """
      In a lab, you write a node in any language, and netsplit tries to break it. Start with `netsplit new \
      node echo`. Given the command that starts your node, netsplit runs the stages in order, saves the ones \
      that pass, and stops at the first that doesn't. It then exits with status 1, or 2 if a check was \
      inconclusive.

      To see what your nodes log, add --stage and --log-stderr. To grade a class, see `netsplit help \
      teaching`.

      You can write your own lab as a Markdown file. A `test` fence holds options for `netsplit test`, but \
      a stage doesn't get that command's default delay of 5 ms, so add --latency if requests should overlap. \
      There can be any number of stages and hints:

        ---
        id: gossip
        title: Gossip
        workload: broadcast
        ---
        ## brief · Brief
        Get every value to every node.
        ## partitions · Partitions
        Keep trying until the network heals.
        ```test
        --nemesis partition --seeds 0...9
        ```
        ### Hint
        Wait for acknowledgments.
        ## recap · Recap
        Retries are safe, since a set ignores duplicates.
      """)

  @Argument(
    help: "The lab's id, or a file that ends in .md. Leave it out to list the labs.", completion: .lab)
  var lab: String?
  @Option(help: "Run just this stage, or get a hint for it. Stages count from 1.") var stage: Int?
  @Flag(help: "Show the next hint for the stage that you're on.") var hint = false
  @Flag(help: "Print the recap, which gives away the solution.") var recap = false
  @Flag(help: "Rerun the stage that you're on whenever you save, and move on when it passes.")
  var watch = false
  @Option(help: "With --watch: the shell command that compiles your node, such as 'go build echo.go'.")
  var build: String?
  @Flag(help: "Run every stage, even after a failure, and print one JSON document. Nothing is saved.")
  var json = false
  @Option(
    help: """
      Use other seeds, such as 7000...7099, and don't save progress. A stage that needs more seeds also \
      takes the ones that follow.
      """)
  var seeds: String?
  @Flag(help: ClusterArguments.noIsolationHelp) var noIsolation: Bool = false
  @OptionGroup var log: LogArguments
  @Argument(
    parsing: .postTerminator, help: "After --, the command that starts one node.", completion: .file())
  var command: [String] = []

  func validate() throws {
    if lab == nil, stage != nil || hint || recap || !command.isEmpty {
      throw ValidationError("Name the lab first: \(Lab.all.map(\.id).joined(separator: ", ")).")
    }
    if hint { try reject(["--recap": recap, "a command": !command.isEmpty], with: "--hint") }
    if recap { try reject(["--stage": stage != nil, "a command": !command.isEmpty], with: "--recap") }
    if watch { try reject(["--json": json, "--seeds": seeds != nil], with: "--watch") }
    if build != nil, !watch { throw ValidationError("--build needs --watch.") }
    let testOptions: KeyValuePairs = [
      "--watch": watch, "--json": json, "--seeds": seeds != nil, "A --log option": log.logsEvents,
      "--no-isolation": noIsolation,
    ]
    if command.isEmpty, let option = testOptions.first(where: \.value)?.key {
      throw ValidationError("\(option) needs a lab, and then -- and the command that starts your node.")
    }
    if stage != nil, !hint, command.isEmpty {
      throw ValidationError("--stage needs either --hint, or -- and the command that starts your node.")
    }
  }

  func run() throws {
    guard let name = self.lab else { return printList() }
    let file = name.hasSuffix(".md") || name.contains("/") ? name : nil
    let lab = try file.map { try Lab(readingFile: $0, distinctFrom: Lab.all) } ?? find(lab: name)
    let chosenStage = try chosenStage(in: lab)
    let stages = chosenStage.map { [$0] } ?? lab.stages
    let test = LabTest(
      lab: lab, command: command, seeds: try self.seeds.map(parseSeeds), log: log, noIsolation: noIsolation)
    if json {
      let report = try LabJSON(running: stages, with: test)
      try printJSON(report)
      if let status = report.verdict.exitStatus { throw ExitCode(status.rawValue) }
      return
    }
    var work = LabWork(on: lab, file: file)
    if hint {
      work.printNextHint(for: chosenStage)
    } else if recap {
      work.printRecap()
    } else if command.isEmpty {
      work.printBrief()
    } else if watch {
      try work.watch(from: chosenStage, with: test, SourceWatcher(command: command, buildCommand: build))
    } else {
      try work.run(stages, with: test)
    }
  }

  private func chosenStage(in lab: Lab) throws -> Lab.Stage? {
    guard let stage else { return nil }
    guard let match = lab.stages.first(where: { $0.number == stage }) else {
      throw ExitStatus.usage.error("--stage \(stage): \(lab.id) has stages 1 to \(lab.stages.count)")
    }
    return match
  }

  private func printList() {
    let labs = LabProgress.all(in: SavedProgress().current)
    let rows = labs.map {
      [$0.lab.id, $0.lab.title, "\($0.lab.minutes) min", $0.isDone ? "done" : $0.summary]
    }
    for line in TextTable(rows).lines { printLine(line) }
    guard let next = labs.first(where: { $0.isStarted && !$0.isDone }) ?? labs.first(where: { !$0.isDone })
    else { return }
    printLine("\nTo read a lab's brief: netsplit lab \(next.lab.id)")
  }
}

/// Returns the lab with this ID or title.
///
/// - Throws: A usage error that suggests what the user may have meant.
func find(lab name: String) throws -> Lab {
  if let lab = Lab.named(name) { return lab }
  let library = LessonLibrary()
  if let match = NameKind.lab.resolve(name, in: library), let lab = Lab.named(match.id) { return lab }
  throw NameKind.lab.error(for: name, in: library)
}
