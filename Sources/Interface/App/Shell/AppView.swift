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
        case let menu as Menu: cache.updatedFrame(of: menu, size: size)
        default: nil
        }
      if let frame { return frame }
    }
    var canvas = Canvas(size)
    let keys = cache.keys(of: screens.top, isAnimating: screens.isAnimating)
    draw(on: &canvas, keys: keys, cache: cache.diagram)
    cache.store(canvas)
    return canvas
  }

  /// Draws a whole frame. Unless it's given the screen's keys, it works them out.
  func draw(on canvas: inout Canvas, keys: Keymap<Void>? = nil, cache: DiagramCache) {
    if !jobs.opensFirstScreen || screens.question != nil {
      screens.draw(with: keys ?? screens.top.shownKeys, on: &canvas, theme: theme, cache: cache)
    }
    // A long task shows its own progress.
    if (screens.top as? any BackgroundScreen)?.hasLongTask != true, screens.question == nil {
      jobs.progressNotice(theme: theme)?.draw(on: &canvas, in: Rect(canvas.size))
    }
  }

  /// Only a frame knows what's under the pointer, and a burst of keys can leave the last one out of date.
  func key(at point: Point, on size: Size, cache: DiagramCache) -> Key? {
    var canvas = Canvas(size)
    draw(on: &canvas, cache: cache)
    return canvas.key(at: point)
  }
}
