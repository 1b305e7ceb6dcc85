import Engine
import Figures
import Stage
import Stories
import TUI

/// Decides which request Space-time is following, if any, and moves on to others.
struct RequestBrowser {
  static let key = Key.character("F")
  /// Elsewhere in the panel, this key draws a snapshot.
  static let successKey = Key.character("S")

  let choice: RequestChoice

  /// Whether the learner chose it. If not, it's their own last move, and up and down still select the story.
  private let isChosen: Bool
  private let finder: RequestFinder
  private let context: ViewContext

  /// - Parameter isShowingLastMove: Whether the diagram would otherwise show the last move and what followed.
  init?(in context: ViewContext, isShowingLastMove: Bool) {
    guard let world = context.run.session?.world else { return nil }
    finder = RequestFinder(world)
    self.context = context
    isChosen = context.followedRequest != nil
    if let chosen = context.followedRequest {
      choice = chosen
      return
    }
    // What follows a fault, such as an election, would push the learner's own request off the screen.
    guard isShowingLastMove, context.mayFollowRequests,
      let move = context.run.storyLines?.last(where: { $0.entry.command != nil }),
      let request = finder.request(on: move), world.roster.isClient(request.client), request.status != .ok
    else { return nil }
    choice = .operation(request.number)
  }

  var keys: [KeyHint] {
    guard isChosen else { return [("up down", "story"), (Self.key.description, "next failure")] }
    return [
      ("left right", "other requests"), (Self.key.description, "next failure"),
      (Self.successKey.description, "a success"),
    ]
  }

  func handle(_ event: PanelEvent) -> [Intent]? {
    switch event {
    case .move(.left) where isChosen:
      return follow(finder.last(.any, before: choice), orSay: "That's the first request.")
    case .move(.right) where isChosen:
      return follow(finder.first(.any, after: choice), orSay: "That's the latest request.")
    case .key(Self.key): return nextFailure
    case .key(Self.successKey) where isChosen:
      let latest = finder.last(.succeeded)
      return follow(
        latest, orSay: latest == nil ? "No request has succeeded." : "This is the latest success.")
    default: return nil
    }
  }

  /// Requests that are merely stuck count only if none has ended in failure.
  private var nextFailure: [Intent] {
    let ended = RequestFinder.Filter.endedInFailure(since: .zero)
    let filter = finder.first(ended) == nil ? .failed : ended
    if let next = finder.first(filter, after: choice) { return [.follow(next)] }
    guard let first = finder.first(filter) else { return [.showMessage(StatusText(finder.lackOfFailures))] }
    guard first != choice else { return [.showMessage("This is the only failure in the trace.")] }
    return [.follow(first), .showMessage("No later request has failed, so this is the first that did.")]
  }

  private func follow(_ request: RequestChoice?, orSay message: String) -> [Intent] {
    request == nil || request == choice ? [.showMessage(StatusText(message))] : [.follow(request)]
  }
}

extension SampleAnchor {
  /// Anchors at the story's focused line if it's selected or recent, and otherwise near the present.
  init(_ framing: StoryFraming, in world: any WorldView) {
    let firstRecentRecord = world.firstTraceIndex(atOrAfter: Self.startOfPreviousSecond(at: world.now))
    let focusedLine = framing.focus.map { framing.lines[$0] }
    guard let line = focusedLine, framing.isSelected || line.record >= firstRecentRecord else {
      self = .ending(after: firstRecentRecord)
      return
    }
    let isMove = line.entry.command != nil
    // A response line tells what became of a request that was a move, so go back to that move.
    if case .response = line.kind {
      self = .starting(after: framing.moveRecord ?? line.record)
    } else if isMove {
      self = .starting(after: line.record)
    } else {
      self = .ending(after: line.record)
    }
  }

  /// Returns 4 s at any time from 5 s until 6 s. The anchor therefore moves only once a simulated second,
  /// which keeps each request on screen long enough to read.
  private static func startOfPreviousSecond(at now: Instant) -> Instant {
    let microsecondsPerSecond: Int64 = 1_000_000
    let previousSecond = max(0, now.microseconds / microsecondsPerSecond - 1)
    return Instant(microseconds: previousSecond * microsecondsPerSecond)
  }

  func path(in world: any World) -> RequestPath? { request(in: world).flatMap { RequestPath($0, in: world) } }
}
