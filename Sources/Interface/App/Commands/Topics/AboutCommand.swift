/// Shows a scenario file's notes, and checks its expectations. `CommandTopic.views` lists it.
struct AboutCommand: SimpleCommand {
  static let name = "about"
  static let key = "B"
  static let bindings = [
    RunBinding(key, "read about this scenario", AboutCommand())
      .refused { $0.controller.scenarioFile == nil ? needsFile : nil }
  ]
  private static let needsFile = Refusal.other("only works in an example or a scenario file")

  var traits: CommandTraits { [.omittedFromPlainHelp, .hiddenInNodeView] }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    guard let scenario = play.controller.scenarioFile else {
      return .refused(Self.needsFile, command: Self.name)
    }
    return .present(NoticeDialog(scenario.notes(in: play.session), showsTimes: false))
  }
}
