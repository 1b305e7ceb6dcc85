import Engine
import Figures
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// What somebody sees who watches a system's first experiment, frame by frame on a simulated wall clock.
struct Viewing {
  /// What one frame shows.
  struct Frame {
    let now: Instant
    let messages: [MessageName]
    /// The captions that aren't muted, without their numbers.
    let captions: [String]
    let headlines: [Headline]
  }

  private static let maxLength = Duration.seconds(90)

  let frameLength: Duration

  /// The screen at the start of the experiment.
  let opening: PlayScreen
  /// The frames, until the experiment's description goes away or playback stops.
  private(set) var frames: [Frame] = []
  /// The world in every tenth frame.
  private var samples: [any World] = []

  /// - Parameter isConstant: Whether to play at the system's usual constant speed, instead of the default.
  init(_ system: String, isConstant: Bool = false, frameLength: Duration = .milliseconds(100)) throws {
    self.frameLength = frameLength
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: system), seed: 1)
    play.perform(ExperimentCommand(number: 1))
    if isConstant {
      play.perform(SpeedCommand(speed: Speed(atLeast: 1 / Double(play.world.playground.slowdown))))
    }
    opening = play
    // The viewer carries on after a broken guarantee, which the experiment's first moves can cause.
    if play.visibleStatusLine.isPause { play.setPlaying(true) }
    while play.controller.isPlaying, play.controller.experiment?.caption(at: play.session) != nil,
      length < Self.maxLength
    {
      let diagram = try #require(play.world.declaredDiagram())
      let captions = diagram.allCaptions { caption, _ in caption.state != .muted }.map {
        $0.text.filter { !$0.isNumber }
      }
      frames.append(
        Frame(
          now: play.session.now, messages: play.world.inFlightMessages.map(\.name), captions: captions,
          headlines: diagram.headlines))
      if frames.count % 10 == 1 { samples.append(play.world) }
      play.tick(frameLength)
      if play.visibleStatusLine.isPause { play.setPlaying(true) }
    }
  }

  var length: Duration { frameLength * frames.count }

  /// Returns how long it takes until a frame satisfies a condition, or nil if none does.
  func time(until isShown: (Frame) -> Bool) -> Duration? {
    frames.firstIndex(where: isShown).map { frameLength * $0 }
  }

  /// Returns how long a condition holds the first time that it does. Nil if it holds to the last frame.
  func time(while isShown: (Frame) -> Bool) -> Duration? {
    guard let first = frames.firstIndex(where: isShown) else { return .zero }
    return frames[first...].firstIndex { !isShown($0) }.map { frameLength * ($0 - first) }
  }

  /// The first message of each kind that the system doesn't call routine, whether or not a frame caught it.
  ///
  /// This steps through the run by itself, so it owes nothing to the way that playback looks ahead.
  var firstMessages: [MessageName] {
    guard let captions = opening.world.declaredDiagram()?.messages, let end = frames.last?.now else {
      return []
    }
    var session = opening.session
    var names: [MessageName] = []
    while !captions.areAllRoutine, session.now < end {
      let traffic = Traffic(messages: session.world.inFlightMessages, captions: captions)
      for message in traffic.messages where !names.contains(where: { $0.kind == message.name.kind }) {
        let isNotable = !traffic.isDense && traffic.caption(for: message).state != .muted
        if isNotable, message.due ?? end < end { names.append(message.name) }
      }
      session.advance(by: (session.nextTime ?? end) - session.now)
    }
    return names
  }

  /// The first messages and the captions that are gone too soon to follow, allowing for the frame rate.
  var tooBrief: [String] {
    let messages = firstMessages.filter { name in
      time(while: { $0.messages.contains(name) }).map { $0 < .milliseconds(600) } == true
    }
    let captions = frames.flatMap(\.captions).uniqued().filter { caption in
      time(while: { $0.captions.contains(caption) }).map { $0 < .seconds(2) } == true
    }
    return messages.map(\.kind) + captions
  }

  /// What the headlines measure, with one entry for each way in which they've been labeled.
  var meanings: [[String]] { frames.map { $0.headlines.map(\.id) }.uniqued() }

  /// Describes the nodes that move or change size without cause on a stage of some size.
  func restlessNodes(on size: Size, slack: Int = 0) -> [String] {
    let layouts = samples.compactMap { world in
      let pane = world.declaredDiagram().map { StagePane($0, scene: Scene(world), theme: Theme()) }
      return pane.map { NodePlaces($0.backdrop(in: Rect(size))) }
    }
    return zip(layouts, layouts.dropFirst()).flatMap { $1.restlessNodes(since: $0, slack: slack) }
  }
}
