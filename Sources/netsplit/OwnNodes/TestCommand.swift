import ArgumentParser
import Console
import Engine
import Maelstrom
import NodeRunner

/// `netsplit test`, which runs the learner's program under random faults and explains the first failure.
struct TestCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "test", abstract: "Test your own node program under random faults, one run per seed.",
    usage: "netsplit test <workload> [<options>] -- <command> ...",
    discussion: """
      For example: netsplit test broadcast --seeds 0...9 -- python3 node.py

      A Maelstrom command line works too: netsplit test -w echo --bin ./node --node-count 1

      Either way, messages between nodes take a few milliseconds, so that requests can overlap and races can \
      show up. Maelstrom's default is no delay, which you can get with --latency 0.

      The test stops at the first seed that fails, explains what went wrong, removes the faults that aren't \
      needed, and saves the run so that you can watch it. It exits with status 1 if a seed failed, or 2 if \
      a check was inconclusive. `netsplit help nodes` describes the protocol and the workloads.
      """)

  @Argument(help: "The workload, such as echo, broadcast or lin-kv.", completion: .workload)
  var workload: String?
  @OptionGroup var arguments: TestArguments
  @OptionGroup(title: "Maelstrom's") var maelstrom: MaelstromArguments
  @Option(help: "How many seeds run at a time. Default: one for each core. The output doesn't depend on it.")
  var jobs: Int?
  @Flag(help: "Run the remaining seeds after a failure, unless a node broke the protocol.")
  var keepGoing = false
  @Flag(help: "Report a failure as it is, without looking for a simpler one.") var noShrink = false
  @Option(help: "Save the failing run to this file instead of the usual folder.", completion: .recording)
  var save: String?
  @Flag(help: "With --save: replace the file even if no test or model check wrote it.") var force = false
  @Flag(help: "Print JSON.") var json = false

  func validate() throws {
    try require(jobs, of: "--jobs", in: 1...1_024)
    if force, save == nil { throw ValidationError("--force needs --save.") }
    // An error that's thrown from here comes with this subcommand's usage line.
    if let name = workload ?? maelstrom.workload, Workload(rawValue: name) == nil { return }
    _ = try resolved()
  }

  /// Returns the test that the command line describes, its options in netsplit's own terms, and a note about
  /// anything that had to change.
  private func resolved() throws -> (plan: TestPlan, arguments: TestArguments, notes: [String]) {
    if let workload, maelstrom.workload != nil {
      throw ValidationError(
        "-w already names the workload. If \(quotedForMessage(workload)) is for your node, put it after --.")
    }
    // Maelstrom's default workload is lin-kv.
    guard let name = workload ?? maelstrom.workload ?? arguments.cluster.bin.map({ _ in "lin-kv" }) else {
      throw ValidationError("Name a workload, as in: netsplit test echo -- python3 node.py")
    }
    let chosen = try find(workload: name)
    var arguments = arguments
    var notes = try maelstrom.translate(into: &arguments)
    if workload == nil { notes += arguments.followMaelstrom(for: chosen) }
    try arguments.addDefaultDelay(for: chosen)
    var plan = try arguments.plan(for: chosen)
    plan.keepsTrace = maelstrom.log.logsEvents
    return (plan, arguments, notes)
  }

  func run() throws {
    let (plan, arguments, notes) = try resolved()
    let program = try arguments.cluster.program()
    for note in notes { printError("netsplit: \(note)") }
    let file = try save.map { try OutputKind.recording.file(at: $0, force: force, inputs: program.command) }
    let settings = TestSettings(
      optionWords: arguments.words, jobs: jobs, keepsGoing: keepGoing, shrinks: !noShrink, printsJSON: json,
      namesUntriedFaults: true,
      recordingFile: file, logs: maelstrom.log.logs)
    let outcome = try runTest(plan, program, try arguments.seedRange(), settings)
    if let status = outcome.verdict.exitStatus { throw ExitCode(status.rawValue) }
  }
}
