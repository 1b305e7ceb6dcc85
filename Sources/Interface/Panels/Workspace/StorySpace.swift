import TUI

/// The room that the story's last lines and the status share under the picture. It depends only on the window
/// and the open views, so the picture holds still as the lines change.
struct StorySpace {
  /// The height of the status message, without whatever the newest line says.
  var statusRows = 1

  /// Returns how many rows it takes to show the newest line whole.
  var minRows: () -> Int = { 1 }

  /// Whether the timeline has to stay, even if a long message could use its row.
  var keepsTimeline = false

  /// Whether the picture should keep the rows for its charts, which are flat unless the system is under load.
  var prefersCharts = false

  /// Returns how many rows of the stage the lines and the status take, which may be none.
  func rows(of stage: Rect, on size: Size, sharedWith companions: [Companion]) -> Int {
    guard !companions.contains(where: { $0.id == .story }) else { return 0 }
    // Any more would cost a window of 60 rows its charts. The Story tab has the rest.
    let isSmall = size.width < 120 || size.height < 35
    let wanted = isSmall ? 4 : min(7, size.height / 5)
    guard companions.isEmpty else {
      // A view that someone asked for matters more.
      let minStageRows = companions.allSatisfy(\.space.isNarrow) ? 19 : 30
      return stage.height - wanted >= minStageRows ? wanted : 0
    }
    if LiveSpaceTime.columns(on: size) > 0, !prefersCharts { return stage.height / 4 }
    let rows = min(wanted, stage.height - ScreenLayout.fullDiagram.height)
    return rows >= 4 ? rows : 0
  }
}
