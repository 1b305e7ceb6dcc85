import Engine
import Stage
import TUI

/// The top line of the screen: where you are, whether the run is playing, and the time.
/// ```
///  Leader election   ●●○○○○  Step 2 of 6                         ▌▌ Paused   1.162 s
/// ```
package struct TitleBar: Pane {
  package var title: String

  /// The harm that's going on, which takes its room from the title if it has to.
  package var harm: String?
  /// The lesson's current step, counting from 1, or nil outside a lesson.
  package var step: (number: Int, count: Int)?

  /// What a click on the step presses.
  package var stepKey: Key?

  /// Facts that change what the screen means, such as `n3's view`. They're the last thing to be dropped.
  package var notices: [String] = []

  /// Other facts, such as `seed 42`, most important first. They're dropped from the end when space is tight.
  package var details: [String] = []

  /// A key that stays in view, such as the one that turns the traffic back on.
  package var key: KeyHint?

  package var isPlaying: Bool
  /// What to say instead of "Playing" while a replay holds its clock, such as `Reading`.
  package var holdLabel: String?
  /// Whether a puzzle is waiting for the learner.
  package var isLearnersTurn = false
  /// Whether the clock has stopped with the goal reached.
  package var isSolved = false
  package var now: Instant

  /// False in an export, which can't know whether its viewer has paused it.
  package var showsPlayState = true

  /// The playback speed, such as `1/8 speed`, or nil if it isn't worth mentioning.
  package var speed: String?

  package var theme: Theme

  package init(title: String, isPlaying: Bool, now: Instant, theme: Theme) {
    self.title = title
    self.isPlaying = isPlaying
    self.now = now
    self.theme = theme
  }

  /// Returns the detail that names a seed, unless it's the default one.
  package static func details(forSeed seed: some BinaryInteger) -> [String] {
    seed == 1 ? [] : ["seed \(seed)"]
  }

  /// Returns a clock's reading, which is in seconds for the first ten minutes.
  static func text(of time: Instant) -> String {
    time.microseconds < 600_000_000 ? "\(timestampText(time)) s" : stopwatchText(time)
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    guard rect.width > 2, rect.height > 0 else { return }
    let (leading, trailing) = fittedSpans(width: rect.width - 2)
    let trailingX = max(rect.x + 1, rect.maxX - 1 - Self.width(of: trailing))
    canvas.withClip(to: rect) { canvas in
      let end = canvas.write(leading, at: Point(rect.x + 1, rect.y), width: trailingX - rect.x - 3)
      if let stepKey {
        let start = rect.x + 1 + leading[0].text.columns + 2
        canvas.addButton(stepKey, in: Rect(x: start, y: rect.y, width: max(0, end - start), height: 1))
      }
      canvas.write(trailing, at: Point(trailingX, rect.y), width: rect.maxX - 1 - trailingX)
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Returns the text at each end, with as much detail as fits.
  private func fittedSpans(width: Int) -> (leading: [Span], trailing: [Span]) {
    let muted = theme.style(.muted)
    let warning: [Span] = harm.map { [Span("   ! \($0)", theme.style(.waiting).adding(.bold))] } ?? []
    let noticeWidth: Int = notices.map { $0.columns + 3 }.reduce(0, +)
    let room: Int = harm == nil ? .max : max(8, width - 3 - noticeWidth - Self.width(of: warning + clock))
    let heading = [Span(title.truncated(to: room), Style(attributes: .bold))] + warning
    let key = key.map { KeyCaps.spans(of: $0, theme: theme) + [Span("  ")] } ?? []
    let notices = notices.map { Span($0 + "   ", theme.style(.waiting)) } + key
    let speed = speed.map { [Span($0 + "   ", muted)] } ?? []
    let places = progressVariants.map { heading + $0 }
    var candidates = (0...details.count).reversed().map { count in
      (places[0] + details.prefix(count).map { Span("   " + $0, muted) }, notices + speed + clock)
    }
    candidates += places.dropFirst().map { ($0, notices + speed + clock) }
    candidates.append((places[places.count - 1], notices + clock))
    if key.isEmpty { candidates.append((heading, notices + clock)) }
    let fitting = candidates.first { Self.width(of: $0.0) + 3 + Self.width(of: $0.1) <= width }
    // A lesson's key takes its room from the title, which the learner knows by now.
    if fitting == nil, step != nil, !key.isEmpty, let progress = progressVariants.last {
      let room = width - 3 - Self.width(of: progress + notices + clock)
      guard room >= 16 else {
        var bar = self
        bar.key = nil
        return bar.fittedSpans(width: width)
      }
      return ([Span(title.truncated(to: room), heading[0].style)] + progress, notices + clock)
    }
    // Beside tabs, so do the moves that are left, and whether the run is playing.
    let titleRoom = width - 3 - Self.width(of: notices + clock)
    if fitting == nil, step != nil, titleRoom >= 14 {
      return ([Span(title.truncated(to: titleRoom), heading[0].style)], notices + clock)
    }
    if fitting == nil, harm != nil, self.notices.isEmpty { return (heading, clock) }
    // Next to tabs, whose run or view this is matters more than whether it's playing.
    if fitting == nil, !notices.isEmpty, !isLearnersTurn, !isSolved {
      return (heading, notices + clock.suffix(1))
    }
    return fitting ?? (heading, width >= 58 ? notices + clock : clock)
  }

  /// The ways to show the lesson's progress, from longest to shortest.
  private var progressVariants: [[Span]] {
    guard let step else { return [[]] }
    let muted = theme.style(.muted)
    let words = Span("Step \(step.number) of \(step.count)", muted)
    let dots = [
      Span("   " + String(repeating: "●", count: max(0, step.number))),
      Span(String(repeating: "○", count: max(0, step.count - step.number)) + "  ", theme.style(.faint)),
    ]
    return [dots + [words], [Span("   "), words], [Span("  \(step.number)/\(step.count)", muted)]]
  }

  private var playingText: String { holdLabel.map { "· \($0)   " } ?? "► Playing   " }

  private var clock: [Span] {
    let pauseSymbol = theme.glyphs == .ascii ? "||" : "▌▌"
    let playState = isPlaying ? playingText : "\(pauseSymbol) Paused   "
    let time = Self.text(of: now)
    let state = isLearnersTurn ? Span("Your move   ", theme.style(.accent)) : Span(playState)
    let states = isSolved ? [Span(" Solved! ", theme.winStyle), Span("   ")] : [state]
    return (showsPlayState ? states : []) + [Span(time, Style(attributes: .bold))]
  }

  private static func width(of spans: [Span]) -> Int { spans.reduce(0) { $0 + $1.text.columns } }
}
