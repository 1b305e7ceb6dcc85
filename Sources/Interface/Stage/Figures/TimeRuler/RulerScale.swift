import Engine
import Figures
import TUI

/// Maps times to the columns of a ruler, whose axis may have breaks in it.
struct RulerScale {
  /// A stretch of time, and the columns that it covers.
  struct Section {
    let window: ClosedRange<Instant>
    let minX: Int
    let width: Int

    /// The time that one column stands for, in microseconds.
    var columnDuration: Double { Double(max(1, window.length.inMicroseconds)) / Double(max(1, width - 1)) }

    /// Returns the column of a time, or the nearest end if it's outside the window.
    func x(of time: Instant) -> Int {
      let columns = Double((time - window.lowerBound).inMicroseconds) / columnDuration
      return minX + Int(min(max(0, columns), Double(max(0, width - 1))).rounded())
    }

    /// Returns the round times that are at least `spacing` columns apart.
    func ticks(spacing: Int) -> [Instant] {
      let minStep = max(100, Int((columnDuration * Double(spacing)).rounded(.up)))
      return window.multiples(ofMicroseconds: Plot.ceiling(minStep))
    }
  }

  /// The width of the break between two sections.
  static let breakWidth = 4

  /// The narrowest plot that has room for more than the present.
  private static let minWidthForBreak = 50

  /// Oldest first. There's at least one.
  let sections: [Section]

  private let now: Instant

  /// How many columns the latest events keep from the line that marks the present.
  private let clearance: Int

  init(_ ruler: TimeRuler, in plot: Rect) {
    now = ruler.now
    clearance = ruler.hasInstantMessages ? 2 : 0
    let windows = ruler.windows
    let shown = plot.width >= Self.minWidthForBreak ? windows : windows.suffix(1)
    let spacing = (plot.width + Self.breakWidth) / shown.count
    sections = shown.enumerated().map { index, window in
      let minX = plot.x + index * spacing
      let width = index == shown.count - 1 ? plot.maxX - minX : spacing - Self.breakWidth
      return Section(window: window, minX: minX, width: width)
    }
  }

  /// The section that contains the present.
  var present: Section { sections[sections.count - 1] }

  /// Returns the column of a time, or nil if it isn't on the axis.
  func x(of time: Instant) -> Int? { sections.last { $0.window.contains(time) }?.x(of: time) }

  /// Returns the column of a mark or of one end of an arrow, or nil if it isn't on the axis.
  func x(ofEventAt time: Instant) -> Int? {
    guard let x = x(of: time) else { return nil }
    return time > now ? x : min(x, max(present.minX, present.x(of: now) - clearance))
  }

  /// Returns the columns that a span of time covers in each section that it reaches. None is empty.
  func columns(from start: Instant, to end: Instant) -> [Range<Int>] {
    sections.filter { start <= $0.window.upperBound && end >= $0.window.lowerBound }.map { section in
      let first = section.x(of: start)
      let last = end > section.window.upperBound ? section.minX + section.width : section.x(of: end)
      return first..<max(first + 1, last)
    }
  }
}

extension ClosedRange<Instant> {
  /// Returns the times at which an axis has ticks `step` apart. None is negative.
  package func multiples(ofMicroseconds step: Int) -> [Instant] {
    let first = (Swift.max(0, lowerBound.microseconds) + Int64(step) - 1) / Int64(step) * Int64(step)
    return stride(from: first, through: upperBound.microseconds, by: step).map(Instant.init)
  }
}
