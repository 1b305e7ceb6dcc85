import Diagrams
import Engine
import TUI

/// Draws the messages in flight as dots with trails. It runs for every frame, so its work is bounded.
struct Traffic {
  /// The most messages that get labels, not counting routine ones.
  private static let maxLabels = 6

  /// Above this many messages, they lose their trails and colors, and only their density shows.
  private static let maxDetailed = 32

  /// Above this many messages, only a sample is drawn.
  private static let maxDots = 96

  private static let trailLength = 6

  let messages: [MessageView]
  let captions: MessageCaptions

  func draw(on board: inout Board) {
    let isDense = messages.count > Self.maxDetailed
    // A power of two keeps most of the sample the same from one frame to the next.
    var sampleInterval: UInt32 = 1
    while messages.count > Self.maxDots * Int(sampleInterval) { sampleInterval *= 2 }
    var dots: [Dot] = []
    for message in messages {
      let isSelected = board.options.selection == .message(message.name)
      guard isSelected || message.due == nil || message.index % sampleInterval == 0 else { continue }
      let caption = isDense && !isSelected ? Caption("") : caption(for: message)
      let hasTrail = !isDense && board.theme.motion.hasTail && message.due != nil
      guard let cell = place(message, trail: hasTrail ? caption.state : nil, on: &board) else { continue }
      dots.append(Dot(message: message, cell: cell, caption: caption, isSelected: isSelected))
    }
    // Where dots share a cell, the one that matters most is drawn last.
    dots =
      dots.filter(\.isRoutine) + dots.filter { !$0.isRoutine && !$0.isSelected } + dots.filter(\.isSelected)
    for dot in dots { draw(dot, isSmall: isDense || dot.isRoutine, on: &board) }
    drawLabels(of: dots.filter { board.map.messageRoutes[$0.message.name] == nil }, on: &board)
  }

  /// A message and the cell that it's in.
  private struct Dot {
    let message: MessageView
    let cell: Point
    let caption: Caption
    let isSelected: Bool

    var isRoutine: Bool { caption.state == .muted && !isSelected }
  }

  /// Returns the system's caption for a message, amended with any fault that the message has met.
  private func caption(for message: MessageView) -> Caption {
    var caption = captions.caption(message) ?? Self.defaultCaption(for: message)
    if message.isCorrupt {
      return Caption("corrupted \(caption.shortText)", or: "corrupted", "!", state: .bad)
    }
    if message.due == nil {
      let status = message.isClogged ? "clogged" : message.isHeld ? "held" : "waiting"
      return Caption(
        "\(caption.text) \(status)", or: "\(caption.shortText) \(status)", status, state: .waiting)
    }
    if message.willBeBlocked, caption.state != .muted { caption.state = .bad }
    return caption
  }

  private static func defaultCaption(for message: MessageView) -> Caption {
    let kind = message.name.kind
    if kind == "heartbeat" { return Caption(kind, state: .muted) }
    return Caption(message.labels.candidates(preferringValue: false)[0], or: kind)
  }

  /// Returns the cell that a message is in, and draws its trail in the given state's color.
  private func place(_ message: MessageView, trail: State?, on board: inout Board) -> Point? {
    let direction = Direction(message.name.from, message.name.to)
    let line = board.map.line(direction)
    guard let route = line?.cells ?? board.map.route(of: message.name) else { return nil }
    var index = board.map.index(of: message, on: route, motion: board.theme.motion)
    // Wait at the edge of any text that's in the way, so that a message is never invisible.
    index = route[...index].lastIndex(where: board.isFree) ?? route.firstIndex(where: board.isFree) ?? index
    guard let trail else { return route[index] }
    let style = board.theme.style(trail)
    let tail = max(0, index - (trail == .muted ? 2 : Self.trailLength))..<index
    if let line {
      if trail != .muted, board.options.isPaused {
        line.draw(0..<index, style: board.theme.style(.wire), on: &board)
      }
      line.draw(tail, style: style, on: &board)
    } else {
      for cell in route[tail].suffix(3) where board.isFree(cell) {
        let scalar = board.canvas[cell].scalar
        board.canvas[cell] = Cell(scalar == " " ? "·" : scalar, style)
      }
    }
    return route[index]
  }

  private func draw(_ dot: Dot, isSmall: Bool, on board: inout Board) {
    guard board.isFree(dot.cell) else { return }
    let theme = board.theme
    let glyph: Glyph = dot.message.isClogged ? .clog : dot.message.due == nil ? .held : .message
    let scalar = glyph == .message && isSmall && !dot.isSelected ? "•" : theme.glyph(glyph)
    board.canvas[dot.cell] = Cell(
      scalar, dot.isSelected ? theme.style(.selection) : theme.style(dot.caption.state))
    if dot.isSelected { board.canvas.cursor = dot.cell }
  }

  /// Labels the selected message, and the others if there are few enough to read.
  private func drawLabels(of dots: [Dot], on board: inout Board) {
    var labeled = dots.filter(\.isSelected)
    let notable = dots.filter { !$0.isRoutine && !$0.isSelected && !$0.caption.text.isEmpty }
    if notable.count <= Self.maxLabels, captions.areShownWhilePlaying || board.options.isPaused {
      // Of three or more copies of a message, only the last gets a label.
      labeled += notable.filter { dot in
        let copies = notable.filter {
          $0.caption == dot.caption && $0.message.name.from == dot.message.name.from
        }
        return copies.count < 3 || copies.last?.message.name == dot.message.name
      }
    } else if board.options.isPaused || captions.areShownWhilePlaying {
      // One label is enough for a broadcast.
      var seen: Set<String> = []
      labeled += notable.filter { seen.insert($0.caption.text).inserted }.prefix(Self.maxLabels)
    } else {
      labeled += notable.filter { $0.message.due == nil || $0.message.isCorrupt }.prefix(Self.maxLabels)
    }
    if notable.isEmpty, labeled.isEmpty, board.options.isPaused { labeled = Array(dots.prefix(1)) }
    var labeledCells: Set<Point> = []
    for dot in labeled where labeledCells.insert(dot.cell).inserted {
      let count = notable.count { $0.cell == dot.cell && $0.caption == dot.caption }
      let stack = Caption(
        "\(count) × \(dot.caption.shortText)", or: dot.caption.shortText, state: dot.caption.state)
      board.label(count > 1 && !dot.isSelected ? stack : dot.caption, at: dot.cell)
    }
  }
}

extension Board {
  /// Writes a label for a mark in one cell, beside it if possible and otherwise above or below. Returns false
  /// if there's no room.
  @discardableResult
  mutating func label(_ caption: Caption, at cell: Point) -> Bool {
    for text in caption.wordings where !text.isEmpty {
      let width = text.columns
      let beside = [cell.x + 2, cell.x - 1 - width]
      let spots =
        beside.map { Point($0, cell.y) }
        + [cell.y - 1, cell.y + 1].flatMap { y in
          ([cell.x, cell.x - width + 1, cell.x - width / 2] + beside).map { Point($0, y) }
        }
      guard let spot = spots.first(where: { isBlank(Rect(x: $0.x, y: $0.y, width: width, height: 1)) }) else {
        continue
      }
      write(text, caption.state, at: spot)
      return true
    }
    return false
  }
}
