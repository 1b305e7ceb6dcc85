import Engine
import Figures
import Panels
import Stage
import TUI

/// How a screen is showing its run. When another screen carries on with that run, it takes this whole value.
struct ViewState: Sendable {
  /// The open view.
  var stage: PanelID
  let picture: PictureChoice?
  let audience: Audience
  let focus: PanelID
  let detail: PanelID?
  let clocks: ClockKind?
  let selection: SelectionState
  let size: Size
  let speed: Speed?
  let playsScenes: Bool
  let promptHistory: PromptHistory

  init(of play: PlayScreen) {
    stage = play.workspace.stage
    picture = play.controller.picture
    audience = play.controller.audience
    focus = play.workspace.focus
    detail = play.workspace.detail
    clocks = play.workspace.clocks.kind
    selection = play.selectionState
    size = play.size
    speed = play.controller.speed.chosenSpeed
    playsScenes = play.playsScenes
    promptHistory = play.promptHistory
  }
}
