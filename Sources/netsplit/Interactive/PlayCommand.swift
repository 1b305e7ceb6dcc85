import App
import ArgumentParser
import Console
import Engine
import Lessons
import Maelstrom
import Platform
import Sessions
import Systems

/// `netsplit play`, which opens a scenario or a system, optionally with a script or a fault plan, or puts
/// the learner's own program on the stage.
struct PlayCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "play", abstract: "Open a system, a scenario or your own node program.",
    usage: """
      netsplit play [<system>] [<options>]
      netsplit play <scenario> [<options>]
      netsplit play <workload> [<options>] -- <command> ...
      netsplit play <recording> -- <command> ...
      """,
    discussion:
      "The system opens running with background traffic. Press ? to see what you can do, or E to try an "
      + "experiment. With a script or a fault plan, the traffic is off, and the run opens paused at time "
      + "0 with timeline markers at any violations. `netsplit chaos` prints the `netsplit play` command that "
      + "reproduces a failure.\n\n"
      + "A scenario is a file that sets up a run, such as an exercise. See `netsplit help scenarios`. "
      + "`netsplit examples` lists the ones that open by name.\n\n"
      + "With --plain, or without a capable terminal (TERM=dumb, a pipe), the system is described in words, "
      + "and reads commands such as `crash n1` and `play 2s` from standard input. Its clock only runs when "
      + "you ask. Type moves or help to see what you can do.\n\n"
      + "With a command, the nodes are copies of your own program, as in: netsplit play broadcast -- python3 "
      + "node.py. So that you can see the messages, the latency defaults to 50 or 100 ms here. Name a "
      + "recording instead of a workload to put your program through the same requests and faults again. "
      + "`netsplit help nodes` describes the protocol and the workloads.")

  @Argument(
    help: """
      A system's name or topic, or a scenario. With a command, it's a workload or a recording. \
      Leave it out to choose a system.
      """,
    completion: .playable)
  var system: String?
  @Flag(help: "List the systems.") var list = false
  @OptionGroup var options: RunOptions
  @Option(help: "How much to simulate in advance, such as 10s.")
  var until: String?
  @Flag(help: "Open paused, without the background traffic.") var idle = false
  @Flag(help: "Use plain text, line by line, for screen readers, serial lines and scripts.")
  var plain = false
  @OptionGroup var screen: ScreenOptions
  @OptionGroup(title: "With your own program") var cluster: ClusterArguments

  func validate() throws {
    if plain { try reject(["--theme": screen.theme != nil], with: "--plain") }
    if list { try reject(["A system": system != nil, "A run's option": hasRunOptions], with: "--list") }
  }

  func run() throws {
    if list { return try SystemsCommand().run() }
    if let system { return try play(system) }
    guard canOfferChoice else {
      throw ExitStatus.usage.error(
        "name a system to play",
        suggesting: [
          Suggestion("play raft" + (plain ? " --plain" : ""), "Open one"), NameKind.system.listing,
        ])
    }
    try screen.run { $0.showSystems() }
  }

  private func play(_ system: String) throws {
    // The command is what tells a workload from a system of the same name.
    guard cluster.commandWords.isEmpty else { return try playProgram(system) }
    if Catalog.netsplit[system] == nil, Workload(rawValue: system) != nil || isRecording {
      let example = "netsplit play \(shellQuoted(system))\(plain ? " --plain" : "") -- python3 node.py"
      let replay =
        plain
        ? "To print its results, use `netsplit replay --headless`."
        : "To only watch it, use `netsplit replay`."
      var alternative = isRecording ? replay : "`netsplit new node` writes a starter file."
      if let lesson = try? LessonLibrary().lesson(system) {
        alternative += "\nFor the lesson's system, use `netsplit play \(lesson.scenario.system.name)`."
      }
      let problem = "\(printablePath(system)) needs the command that starts your node"
      throw ExitStatus.usage.error("\(problem), as in:\n  \(example)\n\(alternative)")
    }
    if let option = cluster.words.first {
      throw ExitStatus.usage.error("\(option) is only for your own program; add its command after --")
    }
    try options.checkCombination()
    guard var file = try find(scenario: system, in: screen.lessons, defersSlowRoles: canShowProgress) else {
      return try playSystem(named: system)
    }
    try reject(["--idle": idle], with: "a scenario")
    let scenario = try options.overriding(file)
    if let end = try chosenEnd() { file.moveEnd(to: end) }
    try show(scenario.system.name) { $0.open(file, as: scenario, named: scenario.system.name) }
  }

  private func show(_ systemName: String, _ open: (inout App) throws -> Void) throws {
    let files = UserFiles(environment: ProcessInfo.processInfo.environment)
    let notice = files.reloadNotice(forSystem: systemName)
    try screen.run(isPlain: plain) { app in
      try open(&app)
      if let notice, app.notice == nil { app.report(notice) }
    }
  }

  private func chosenEnd() throws -> Position? {
    guard let until else { return nil }
    let end = try parseEnd(until)
    guard end.eventCount == nil else {
      throw ExitStatus.usage.error("--until \(quotedForMessage(until)): expected a time such as 10s")
    }
    return end
  }

  private var seed: UInt64 { options.seed }
  private var isRecording: Bool { system?.hasSuffix(".netsplit") == true }

  private var canShowProgress: Bool { !plain && ScreenOptions.hasTerminal }
  /// Whether the menu can take the place of an error. It would ignore a run's options.
  private var canOfferChoice: Bool { canShowProgress && !hasRunOptions }

  private var hasRunOptions: Bool {
    let values = [options.script, options.kinds, until, options.settings.first]
    return idle || values.contains { $0 != nil } || (options.chosenSeed ?? options.faults) != nil
      || !(cluster.words + cluster.commandWords).isEmpty
  }

  private func playProgram(_ system: String) throws {
    try reject(
      [
        "--set": !options.settings.isEmpty, "--script": options.script != nil,
        "--faults": options.faults != nil, "--kinds": options.kinds != nil, "--until": until != nil,
      ], with: "your own program")
    let play = ProgramPlay(arguments: cluster, screen: screen, isPlain: plain)
    guard isRecording else { return try play.start(try find(workload: system), seed: seed, isIdle: idle) }
    try reject(["--idle": idle, "--seed": seed != 1], with: "a recording")
    try play.resume(recordingAt: system)
  }

  private func playSystem(named name: String) throws {
    if let entry = Catalog.netsplit[name] { return try playSystem(entry) }
    let library = LessonLibrary(in: .current(folder: screen.lessons))
    if let match = NameKind.system.resolve(name, in: library) {
      return try playSystem(Catalog.netsplit.entry(named: match.id))
    }
    guard canOfferChoice, NameKind.isWorthSearching(for: name) else {
      throw NameKind.system.error(for: name, in: library)
    }
    try screen.run { app in
      app.showSystems()
      app.search(for: sanitizedForTerminal(name))
    }
  }

  private func playSystem(_ entry: SystemEntry) throws {
    let system = entry.name
    let settingCommands = try parseCompatibleSettings(options.settings, for: entry)
    if !idle, options.script == nil, options.faults == nil, until == nil {
      try show(system) { try $0.open(system: system, seed: seed, settings: settingCommands) }
      return
    }
    var script = try options.loadScript(for: entry, settings: settingCommands)
    let positions = script.commands.map(\.position) + script.roleMoves.map(\.position)
    script.until = try chosenEnd() ?? script.until ?? positions.max()
    if let (chaos, plan) = try options.faultPlan(for: entry, until: until, settings: settingCommands) {
      script = Script(commands: chaos.play(plan, seed: seed).commands, until: Position(chaos.end))
    }
    let file = try options.scenarioFile(
      for: script, of: entry, settings: settingCommands, defersSlowRoles: canShowProgress)
    try show(system) { $0.open(file, named: system) }
  }
}
