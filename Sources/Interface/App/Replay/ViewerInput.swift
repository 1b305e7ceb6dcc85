/// What came of passing the viewer's input to a replayed run. The player has its own palette and notices, so
/// it takes over any that the run has opened.
struct ViewerInput {
  private(set) var requests: [Request]
  private(set) var notices: NoticeDialog?
  /// False if the run has paused itself, or was paused already.
  let keepsPlaying: Bool

  init(_ change: (inout PlayScreen) -> [Request], to play: inout PlayScreen, isPlaying: Bool) {
    play.setPlaying(isPlaying)
    requests = change(&play)
    keepsPlaying = play.controller.isPlaying
    switch play.overlay {
    case .notices(let dialog): notices = dialog
    case .prompt(let prompt): requests = [.openPalette(prompt.text)]
    default: return
    }
    play.closeOverlay()
  }
}
