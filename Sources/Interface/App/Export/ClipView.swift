import Engine
import Panels
import Stage
import TUI

/// One frame of a clip. The caption's box keeps its size, so the picture is never covered or rearranged.
struct ClipView {
  enum Caption {
    case story([NarrationLine])
    case page(title: String, rows: [TextRows.Row])
  }

  let camera: Camera
  let title: String
  /// Such as `Attempt 2 of 3`.
  var detail = ""
  var caption = Caption.story([])
  /// The screen at a lesson's pause, which has its callout.
  var spotlit: PlayScreen?
  /// Whether the picture needs every row that it can get, as a dashboard or a comparison does.
  var isCrowded = false

  private var theme: Theme { camera.theme }
  var captionSize: Size {
    let rows = if camera.size.height < 20 { 2 } else if isCrowded { 3 } else { 4 }
    return Size(camera.size.width - 4, rows)
  }

  func rows(of text: String) -> [TextRows.Row] {
    var rows = TextRows(width: captionSize.width, theme: theme)
    if !text.isEmpty { rows.add(text) }
    return rows.rows
  }

  /// Divides paragraphs into pages that fit the box, breaking between them where it can.
  func pages(of paragraphs: [String]) -> [[TextRows.Row]] {
    let height = captionSize.height
    var pages: [[TextRows.Row]] = []
    for rows in paragraphs.map(rows(of:)) where !rows.isEmpty {
      if let last = pages.last, last.count + rows.count <= height {
        pages[pages.count - 1] += rows
      } else {
        // Even pages keep a paragraph's last few words from being left on their own.
        let count = (rows.count + height - 1) / height
        pages += (0..<count).map { Array(rows[rows.count * $0 / count..<rows.count * ($0 + 1) / count]) }
      }
    }
    return pages
  }

  func screen(of replayed: any ReplayedAttempt, isMoving: Bool) -> Canvas {
    var canvas = Canvas(camera.size)
    let (top, body) = Rect(camera.size).split(top: 1)
    let (upper, box) = body.split(bottom: captionSize.height + 2)
    // A comparison has timelines of its own.
    let (stage, timeline) = upper.split(bottom: isCrowded || replayed is ReplayedComparison ? 0 : 1)
    var bar = TitleBar(title: title, isPlaying: isMoving, now: replayed.now, theme: theme)
    bar.showsPlayState = false
    if !["", title].contains(detail) { bar.details = [detail] }
    if replayed.rerunNotice != nil { bar.notices = ["Rerun"] }
    bar.draw(on: &canvas, in: top)
    canvas.withClip(to: stage) { canvas in
      if let spotlit {
        Viewfinder(size: camera.size, theme: theme, framing: .stage)
          .drawStage(of: spotlit, on: &canvas, in: stage, isMoving: false)
      } else {
        replayed.draw(on: &canvas, in: stage, theme: theme, isPlaying: isMoving)
      }
    }
    switch caption {
    case .story(let lines):
      let inside = drawBox(titled: "", on: &canvas, in: box)
      NarrationPane(lines: lines, end: replayed.end, now: replayed.now, theme: theme).draw(
        on: &canvas, in: inside)
    case .page(let title, let rows):
      let inside = drawBox(titled: title, on: &canvas, in: box)
      TextRows(rows, width: inside.width, theme: theme).draw(on: &canvas, in: inside)
    }
    if !timeline.isEmpty { replayed.timeline(theme: theme).draw(on: &canvas, in: timeline) }
    theme.applyASCIIFallback(&canvas, in: Rect(camera.size))
    return canvas
  }

  /// Returns the room for the text.
  private func drawBox(titled title: String, on canvas: inout Canvas, in box: Rect) -> Rect {
    let credit = "Made with netsplit" + (box.width >= 60 ? ", a distributed systems simulator" : "")
    return theme.dialogFrame(title, rightNote: credit).draw(on: &canvas, in: box, glyphs: theme.glyphs)
      .inset(left: 1, right: 1)
  }
}
