import Stage
import TUI

/// Draws the open screens, and the progress of any job in the header. Keeping it alive while a run is
/// mutated forces a copy-on-write.
struct AppView {
  let screens: ScreenStack
  let jobs: JobRunner
  let theme: Theme

  /// Returns the next frame, reusing as much of the previous one as possible.
  func frame(_ size: Size, reusing cache: inout FrameCache) -> Canvas {
    if !jobs.isRunning, screens.isAnimating {
      let frame: Canvas? =
        switch screens.top {
        case let play as PlayScreen: cache.updatedFrame(of: play, size: size, theme: theme)
        case let menu as Menu: cache.updatedFrame(of: menu, size: size, theme: theme)
        default: nil
        }
      if let frame { return frame }
    }
    // A job works on a copy of the screen, so until it's done, only its notice changes.
    var canvas: Canvas = Canvas(size)
    if jobs.isRunning, !jobs.opensFirstScreen, let last = cache.unchangedFrame(size: size) {
      canvas = last
      canvas.dirtyRows = .all
    } else {
      let keys: Keymap<Void>? = screens.isAnimating ? cache.keys(of: screens.top) : nil
      drawScreens(on: &canvas, keys: keys, cache: cache.diagram)
      cache.store(canvas)
    }
    drawNotice(on: &canvas)
    return canvas
  }

  func draw(on canvas: inout Canvas, cache: DiagramCache) {
    drawScreens(on: &canvas, keys: nil, cache: cache)
    drawNotice(on: &canvas)
  }

  private func drawScreens(on canvas: inout Canvas, keys: Keymap<Void>?, cache: DiagramCache) {
    guard !jobs.opensFirstScreen || screens.question != nil else { return }
    screens.draw(with: keys, on: &canvas, theme: theme, cache: cache)
  }

  private func drawNotice(on canvas: inout Canvas) {
    // A long task shows its own progress.
    guard (screens.top as? any BackgroundScreen)?.hasLongTask != true, screens.question == nil else { return }
    jobs.progressNotice(theme: theme)?.draw(on: &canvas, in: Rect(canvas.size))
  }

  /// Only a frame knows what's under the pointer, and a burst of keys can leave the last one out of date.
  func key(at point: Point, on size: Size, cache: DiagramCache) -> Key? {
    var canvas = Canvas(size)
    draw(on: &canvas, cache: cache)
    return canvas.key(at: point)
  }
}
