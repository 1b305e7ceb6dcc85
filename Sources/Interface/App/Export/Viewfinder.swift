import Engine
import Lessons
import Panels
import Stage
import TUI

/// Which parts of the screen an export shows. None of them has the lesson's text or the footer's keys.
package enum Framing: Sendable {
  /// The title bar, the stage, the story, a caption and the timeline.
  case screen
  case stageAndTimeline
  case stage
}

/// Draws the screen of an export with the same panels as the terminal, minus the parts that invite input.
struct Viewfinder {
  let size: Size
  let theme: Theme
  let framing: Framing
  /// The height of the caption. It's the same in every frame, so that the stage holds still.
  var captionRows = 1
  /// The height of the story's latest lines, which go above the caption.
  var storyRows = 0
  /// The playback speed to mention in the title bar, or nil if it varies.
  var speed: Speed?
  /// The last moment at which to hide whatever could answer a prediction.
  var concealedUntil: Instant?
  /// Whether every framing shows the caption, because the picture would mislead without it.
  var requiresCaption = false

  /// Draws one frame.
  ///
  /// - Parameters:
  ///   - spotlit: The screen at a lesson's pause, which takes the place of `play` on the stage.
  ///   - isMoving: False for a frame that stays up, which has time to label its messages.
  func screen(of play: PlayScreen, spotlit: PlayScreen? = nil, caption: String, isMoving: Bool) -> Canvas {
    var canvas = Canvas(size)
    var stage = Rect(size)
    let context = context(of: play, isMoving: isMoving)
    let frame = frame(in: context)
    if framing != .stage {
      let (rest, timeline) = stage.split(bottom: 1)
      play.workspace.draw(.timeline, on: &canvas, in: timeline, context, frame)
      stage = rest
    }
    if framing == .screen {
      let (title, belowTitle) = stage.split(top: 1)
      let (aboveCaption, status) = belowTitle.split(bottom: captionRows)
      let (rest, story) = aboveCaption.split(bottom: storyRows)
      NarrationPane(
        lines: play.controller.latestNarration, end: play.session.end, now: context.now, theme: theme
      )
      .draw(on: &canvas, in: story.inset(left: 1, right: 1))
      titleBar(of: play, now: context.now).draw(on: &canvas, in: title)
      StatusBar(text: StatusText(caption), theme: theme).draw(on: &canvas, in: status)
      stage = rest
    } else if requiresCaption {
      let (rest, status) = stage.split(bottom: captionRows)
      StatusBar(text: StatusText(caption), theme: theme).draw(on: &canvas, in: status)
      stage = rest
    }
    if let spotlit {
      drawStage(of: spotlit, on: &canvas, in: stage, isMoving: isMoving)
    } else {
      drawStage(of: play, on: &canvas, in: stage, context, frame)
    }
    return canvas
  }

  func drawStage(of play: PlayScreen, on canvas: inout Canvas, in rect: Rect, isMoving: Bool) {
    let context = context(of: play, isMoving: isMoving)
    drawStage(of: play, on: &canvas, in: rect, context, frame(in: context))
  }

  private func drawStage(
    of play: PlayScreen, on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame
  ) {
    for (panel, rect) in play.workspace.layout(ofStage: rect, in: context).visiblePanels {
      if panel == .liveSpaceTime {
        LiveSpaceTime(context, theme: theme).draw(on: &canvas, in: rect)
      } else {
        play.workspace.draw(panel, on: &canvas, in: rect, context, frame)
      }
    }
  }

  private func titleBar(of play: PlayScreen, now: Instant) -> TitleBar {
    var bar = RunTitle(controller: play.controller).bar(now: now, theme: theme)
    bar.step = nil
    bar.key = nil
    bar.details = play.lesson == nil ? TitleBar.details(forSeed: play.world.setup.seed) : []
    bar.speed = speed.flatMap { $0 == .realTime ? nil : "\($0.text)× speed" }
    bar.showsPlayState = false
    return bar
  }

  private func context(of play: PlayScreen, isMoving: Bool) -> ViewContext {
    var context = play.context
    context.isStageFixed = play.workspace.recordedStage == nil
    context.isPlaying = isMoving
    // Panels mention their keys only while they have focus, or while the run can be changed.
    context.focus = .lesson
    context.isReplay = true
    context.isBeforeRun = false
    context.isPredictionOpen = concealedUntil.map { play.session.now <= $0 } ?? false
    if context.isSelectionDefault, play.workspace.focus != .inspector { context.selection = nil }
    context.nodeNumbers = [:]
    return context
  }

  private func frame(in context: ViewContext) -> PanelFrame {
    PanelFrame(scene: context.scene, theme: theme, cache: DiagramCache())
  }
}
