import Engine
import Panels
import Sessions
import Stories

/// Draws one request in Space-time, and says how it ended. Plain mode tells the same path in words.
enum FollowCommand: NamedCommand {
  /// A request that the latest fault failed, or else the latest request.
  case suggested
  case request(RequestChoice)
  case next, previous

  static let name = "follow"
  static let bindings = [
    RunBinding.keyless("follow a request, and see where it ended", FollowCommand.suggested).refused(refusal)
  ]

  var traits: CommandTraits { [.onlyLooks, .hiddenInNodeView] }

  var arguments: String {
    switch self {
    case .suggested: ""
    case .request(let choice): choice.text
    case .next: "next"
    case .previous: "previous"
    }
  }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    reader.offer(words: ["next", "previous"])
    if reader.isAtEnd { return .suggested }
    if reader.take(word: "next") { return .next }
    if reader.take(word: "previous") { return .previous }
    let expected = "a request's number, next or previous"
    var lookahead = reader
    guard let choice = lookahead.take().flatMap({ RequestChoice(text: $0.text) }) else {
      throw reader.unexpected(expected)
    }
    reader = lookahead
    return .request(choice)
  }

  /// Returns why no request can be followed now. A path names the faults that it met, as the story does.
  @Sendable static func refusal(in play: PlayScreen) -> Refusal? {
    guard RequestFinder(play.world).hasRequests else {
      return .explained("This system has no requests to follow.")
    }
    guard RequestFinder(play.world).isUnderLoad ? play.world.now > .zero : play.world.operationCount > 0
    else {
      return .explained("No request has been sent yet.")
    }
    guard play.controller.audience == .everyone else {
      return .explained("No node can know where a request went.")
    }
    // A lesson that opens Space-time itself asks about the order of its events.
    let isExercise =
      play.lesson?.taskState == .open
      && play.lesson?.layout.panels.contains(PanelID.spaceTime.rawValue) == true
    return isExercise ? .explained("That could give the answer away.") : StoryAccess(play).refusal
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    // Stepping through an explanation can rewind to before the request that it offers.
    if case .request(let choice) = self, play.isExplaining,
      choice == play.storyController.state.failedRequest,
      !choice.exists(in: play.world)
    {
      _ = play.run(line: "seek \(Position(play.storyController.askedAt).text)")
    }
    if let refusal = Self.refusal(in: play) { return .refused(refusal, command: Self.name) }
    guard let choice = choice(in: play), choice.exists(in: play.world) else {
      return .invalid(problem(in: play))
    }
    StoryController.request(in: &play)
    play.controller.playback.pause()
    play.workspace.follow(choice, in: play.context)
    return .message("")
  }

  private func choice(in play: PlayScreen) -> RequestChoice? {
    let finder = RequestFinder(play.world)
    switch (self, play.context.followedRequest) {
    case (.request(let choice), _): return choice
    case (.next, let current?): return finder.neighbor(of: current, step: 1)
    case (.previous, let current?): return finder.neighbor(of: current, step: -1)
    default: return finder.suggestion
    }
  }

  private func problem(in play: PlayScreen) -> String {
    guard let latest = RequestFinder(play.world).latest else { return "No request has been sent yet." }
    return switch self {
    case .next: "That's the latest request."
    case .previous: "That's the first request."
    case .request, .suggested: "There's no such request. The latest is \(latest.text)."
    }
  }
}
