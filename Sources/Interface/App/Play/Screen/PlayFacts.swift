import Panels

/// What follows from one state of a screen, worked out at most once for its keys and its drawing.
///
/// It has its own copy of the screen, so it's never stale. Don't keep it while the run changes, since that
/// forces a copy-on-write.
final class PlayFacts {
  let play: PlayScreen
  private(set) lazy var context: ViewContext = play.context
  private(set) lazy var layout: ScreenLayout = play.workspace.layout(in: context)
  private(set) lazy var focusedPanel: PanelStatus = play.workspace.status(of: context.focus, in: context)

  init(_ play: PlayScreen) { self.play = play }
}
