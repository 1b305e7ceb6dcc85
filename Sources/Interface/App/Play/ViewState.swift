import Engine
import Figures
import Panels
import Stage
import TUI

/// How a screen is showing its run. When another screen carries on with that run, it takes this whole value.
struct ViewState: Sendable {
  /// The open view.
  var stage: PanelID
  private let picture: PictureChoice?
  private let audience: Audience
  private let focus: PanelID
  private let detail: PanelID?
  private let clocks: ClockKind?
  private let selection: SelectionState
  private let size: Size
  private let speed: Speed?
  private let playsScenes: Bool
  private let promptHistory: PromptHistory

  init(of play: PlayScreen) {
    stage = play.workspace.stage
    picture = play.controller.picture
    audience = play.controller.audience
    focus = play.workspace.focus
    detail = play.workspace.detail
    clocks = play.workspace.clocks.kind
    selection = play.selectionState
    size = play.size
    speed = play.controller.clock.chosenSpeed
    playsScenes = play.playsScenes
    promptHistory = play.promptHistory
  }

  /// Makes a screen look the same, as far as its lesson and its nodes allow.
  func apply(to play: inout PlayScreen) {
    if play.lesson == nil { play.controller.chosenPicture = picture }
    if audience.node.map(play.roster.ids.contains) != false { play.controller.audience = audience }
    play.workspace.stage = stage
    play.workspace.detail = detail
    play.workspace.clocks.own = clocks
    // Otherwise the keys stay where the new screen wants them, such as on a puzzle's settings.
    if ![.diagram, .lesson].contains(focus) { play.workspace.focus = focus }
    play.controller.clock.chosenSpeed = speed
    play.playsScenes = playsScenes
    play.promptHistory = promptHistory
    play.size = size
    play.updateSelection(isNewPage: true)
    if !selection.isDefault || play.lesson == nil { play.selection = selection.selection }
    play.selectionState.replaceIfMissing(in: play.world)
    if stage == .story { StoryController.request(in: &play) }
    play.refreshPanels()
  }
}
