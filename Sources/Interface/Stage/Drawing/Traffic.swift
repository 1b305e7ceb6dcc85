import Engine
import Figures
import TUI

/// Draws the messages in flight as dots with trails. It runs for every frame, so its work is bounded.
///
/// A message is routine if its caption is muted, like a heartbeat's. It's singled out if the learner has
/// selected it or a callout points at it. It's stalled if it has no delivery time, say because it's held.
///
/// A frame picks the messages to show, and then draws arrows for those whose links aren't visible, the
/// trails, the dots, the arrowheads of those that go against a wire's, and finally the labels.
///
/// A message that carries a written value rides its wire as a chip. If the wire is too short for that, the
/// chip is its dot's label.
package struct Traffic {
  /// The most messages that get labels, not counting routine ones.
  private static let maxLabels = 6

  /// The most labels that can be read while they move.
  private static let maxMovingLabels = 3

  /// With up to this many messages at a pause, those that pass each other on a link get their own labels.
  private static let maxCrossingMessages = 4

  /// Above this many values in flight, they're only dots in their colors.
  private static let maxChips = 4

  /// Above this many messages, they lose their trails and colors, and only their density shows.
  private static let maxDetailed = 32

  /// Above this many messages, only a sample is drawn.
  private static let maxDots = 96

  /// The most messages that get arrows of their own. Any more would bury the figure.
  private static let maxArrows = 10

  /// The fewest open cells that a link needs to show its routine messages.
  static let minRoutineCells = 3

  // The lengths of trails, in cells.
  private static let trailLength = 6
  private static let routineTrailLength = 2
  private static let maxTrailOnFixedRoute = 3

  package let messages: [MessageSnapshot]
  let captions: MessageCaptions

  package init(messages: [MessageSnapshot], captions: MessageCaptions) {
    self.messages = messages
    self.captions = captions
  }

  /// Whether there are too many messages to tell them apart.
  package var isDense: Bool { messages.count > Self.maxDetailed }

  /// Draws the messages, and the streams that stand for traffic at a rate.
  func draw(at time: Instant, on board: inout Board) {
    let textCount: Int = board.map.texts.count
    defer { board.spaceWords(from: textCount) }
    for stream in board.map.streams { stream.draw(at: time, on: &board) }
    var dots = sampleDots(on: board)
    // A dot without a visible link doesn't show where it's going. Give it an arrow, or drop it if routine.
    if !isDense, dots.count(where: { !$0.isRouteVisible }) <= Self.maxArrows {
      dots.removeAll { $0.isRoutine && !$0.isRouteVisible }
      for dot in dots where !dot.isRouteVisible {
        board.draw(lit: dot.isLit) { drawArrow(for: dot, on: &$0) }
      }
    }
    let showsChips = dots.count(where: \.hasValue) + WallMarks.slidingValueCount(on: board) <= Self.maxChips
    WallMarks.drawSliding(at: time, showsChips: showsChips, on: &board)
    if showsChips { dots = drawChips(among: dots, on: &board) }
    dots = dots.compactMap { $0.movedToOpenCell(on: board) }
    if !isDense, !board.isThumbnail, board.theme.motion.hasTail {
      for dot in dots where !dot.message.isStalled && !dot.isSenderDown {
        board.draw(lit: dot.isLit) { drawTrail(of: dot, on: &$0) }
      }
    }
    dots = Self.inDrawingOrder(dots)
    for dot in dots {
      board.draw(lit: dot.isLit) { draw(dot, on: &$0) }
    }
    for dot in dots { board.reserve(dot.cell) }
    for dot in dots.filter({ !isDense && $0.goesAgainstArrowhead(on: board) }) {
      board.draw(lit: dot.isLit) { drawArrowhead(of: dot, on: &$0) }
    }

    // The menu's preview has no labels.
    guard !board.options.isPreview else { return }
    // A paused lesson's spotlight grays out all but the *lit* parts of the picture. Then only lit messages
    // get labels, which leaves room for the callout, and their labels are lit too.
    let hasSpotlight = !board.options.spotlight.nodes.isEmpty
    let dotsToLabel = dots.filter { dot in
      let isLabeledByFigure = board.map.messageRoutes[dot.message.name] != nil
      let isUnlabeledValue = dot.hasValue && !showsChips && !dot.isSelected
      return !isLabeledByFigure && !isUnlabeledValue && (dot.isLit || !hasSpotlight)
    }
    board.draw(lit: hasSpotlight) { drawLabels(of: dotsToLabel, on: &$0) }
  }

  /// Returns dots for the stalled and singled-out messages, and for a sample of the rest.
  private func sampleDots(on board: Board) -> [Dot] {
    // Sample every message, or every 2nd, every 4th, and so on. Every 4th is also a 2nd, so a change of
    // interval adds or removes dots instead of replacing them all.
    var sampleInterval: UInt32 = 1
    while messages.count > Self.maxDots * Int(sampleInterval) { sampleInterval *= 2 }
    var dots: [Dot] = []
    for message in messages {
      let isSingledOut = board.options.singlesOut(message.name)
      guard isSingledOut || message.isStalled || message.index % sampleInterval == 0 else { continue }
      let caption = isDense && !isSingledOut ? Caption("") : caption(for: message)
      if let dot = Dot(message, caption: caption, on: board) { dots.append(dot) }
    }
    return dots
  }

  /// Puts the most important dots last, so that they end up on top where several share a cell.
  private static func inDrawingOrder(_ dots: [Dot]) -> [Dot] {
    let ordinary = dots.filter { !$0.isRoutine && !$0.isSingledOut }
    return dots.filter(\.isRoutine) + ordinary + dots.filter(\.isSingledOut)
  }

  /// A message and its place on its route.
  private struct Dot {
    let message: MessageSnapshot
    let caption: Caption
    let isSelected: Bool
    let isSingledOut: Bool

    /// Whether the message keeps its color at a lesson's pause.
    let isLit: Bool

    /// The line computed between the two nodes' boxes. It's nil if the figure only supplies a fixed route.
    let line: LinkLine?
    let route: [Point]

    let isRouteVisible: Bool
    let isSenderDown: Bool
    let isReceiverDown: Bool

    /// The dot's position in `route`.
    private(set) var index: Int

    /// Returns nil if the message's link isn't on the stage.
    init?(_ message: MessageSnapshot, caption: Caption, on board: borrowing Board) {
      line = board.map.line(Direction(of: message.name))
      guard let route = line?.cells ?? board.map.route(of: message.name) else { return nil }
      self.message = message
      self.caption = caption
      self.route = route
      isSenderDown = board.scene.isDown(message.name.from)
      isReceiverDown = board.scene.isDown(message.name.to)
      isSelected = board.options.selection == .message(message.name)
      isSingledOut = board.options.singlesOut(message.name)
      isLit = isSingledOut || board.options.spotlight.isAbout(message.name)
      isRouteVisible = board.map.messageRoutes[message.name] != nil || board.shows(route)
      index = board.map.index(of: message, on: route, motion: board.theme.motion)
    }

    var cell: Point { route[index] }
    var isRoutine: Bool { caption.state == .muted && !isSingledOut }
    var hasValue: Bool { caption.chip != nil }

    /// Returns the style of a selection or a fault, either of which outranks a value's hue.
    func highlight(in theme: Theme) -> Style? {
      if isSelected { return theme.style(.selection) }
      return caption.state == .bad ? theme.style(Role.bad) : nil
    }

    func color(in theme: Theme) -> Style {
      caption.state == .bad ? theme.style(Role.bad) : theme.color(of: caption)
    }

    /// Returns whether its route has arrowheads, and they all point back at its sender.
    func goesAgainstArrowhead(on board: Board) -> Bool {
      let heads = route.indices.filter { board.content(at: route[$0]) == .arrowhead }
      return !heads.isEmpty && !message.willBeBlocked
        && heads.allSatisfy { index in
          let (from, to) = (route[max(0, index - 2)], route[min(route.count - 1, index + 2)])
          let heading = Heading.allCases.first {
            board.theme.glyph($0.glyph) == board.canvas[route[index]].scalar
          }
          let step = heading.map(Point(0, 0).moved) ?? Point(0, 0)
          let agreement = step.x * (to.x - from.x) + step.y * (to.y - from.y)
          // A head that turns into a card is at right angles to the route.
          return agreement == 0 ? index < route.count / 2 : agreement < 0
        }
    }

    /// Moves the dot off any text or marker (an arrowhead or a cut), preferably back toward its sender.
    /// Returns nil if its route has too few open cells.
    /// An open cell isn't reserved and has no text.
    func movedToOpenCell(on board: Board) -> Dot? {
      let open = route.indices.filter { board.isOpen(route[$0]) && !board.isMarker(route[$0]) }
      if isRoutine, open.count < Traffic.minRoutineCells { return nil }
      let mustShow = isSingledOut || message.isStalled || message.isCorrupt
      let lastResort = route.firstIndex { mustShow ? board.isOpen($0) : board.content(at: $0) == .gap }
      let hereOrBehind = open.last { $0 <= index }
      guard let nearest = hereOrBehind ?? open.first ?? lastResort else { return nil }
      var dot = self
      dot.index = nearest
      return dot
    }
  }

  /// Returns the system's caption for a message, amended with any fault that the message has met.
  package func caption(for message: MessageSnapshot) -> Caption {
    var caption = captions.caption(message) ?? Self.defaultCaption(for: message)
    if message.isCorrupt {
      return Caption("corrupted \(caption.shortText)", or: "corrupted", "!", state: .bad)
    }
    if message.isStalled {
      let status = Self.status(ofStalled: message)
      return Caption(
        "\(caption.text) \(status)", or: "\(caption.shortText) \(status)", status, state: .waiting)
    }
    if let cargo = captions.cargo?(message) { caption = cargo.chip.caption }
    if message.willBeBlocked, caption.state != .muted { caption.state = .bad }
    return caption
  }

  private static func status(ofStalled message: MessageSnapshot) -> String {
    if message.isClogged { return "clogged" }
    return message.isHeld ? "held" : "waiting"
  }

  private static func defaultCaption(for message: MessageSnapshot) -> Caption {
    let kind = message.label
    if message.name.kind == "heartbeat" { return Caption(kind, state: .muted) }
    return Caption(message.possibleLabels.candidates(preferringValue: false)[0], or: kind)
  }

  /// Draws the values whose wires are long enough to ride, and returns the other dots.
  private func drawChips(among dots: [Dot], on board: inout Board) -> [Dot] {
    dots.filter { dot in
      let wire = dot.message.willBeBlocked ? dot.route[...board.map.stop(on: dot.route)] : dot.route[...]
      guard dot.hasValue, wire.count >= 2 * dot.caption.text.columns else { return true }
      var area: Rect?
      board.draw(lit: dot.isLit) { board in
        area = board.ride(dot.caption, on: wire, at: dot.index, style: dot.highlight(in: board.theme))
        guard let area else { return }
        board.offer(dot.message.name, at: area)
        if dot.isSelected { board.moveCursor(to: area.origin) }
        // A chip hides its own trail, so an arrowhead says which way it's going, or a cross that it's doomed.
        guard let front = wire.lastIndex(where: area.contains), front + 1 < wire.endIndex,
          board.isOpen(wire[front + 1]), !board.isMarker(wire[front + 1])
        else { return }
        guard !dot.isReceiverDown else {
          return board.put(board.theme.glyph(.lost), board.theme.style(Role.bad), at: wire[front + 1])
        }
        board.arrowhead(on: Array(wire[...(front + 1)]), style: dot.color(in: board.theme))
      }
      return area == nil
    }
  }

  /// Draws the way to a message's receiver, or to the wall that will stop it.
  private func drawArrow(for dot: Dot, on board: inout Board) {
    let isBlocked = dot.message.willBeBlocked
    let length = isBlocked ? board.map.stop(on: dot.route) + 1 : dot.route.count
    // A line back to a crashed node would suggest that it's still sending, so start at the dot.
    let start = dot.isSenderDown ? dot.index : 0
    board.fillGaps(in: dot.route.prefix(length).dropFirst(start), of: dot.line)
    let minCellsForArrowhead = 3
    guard !isBlocked, dot.route.count(where: board.isFree) >= minCellsForArrowhead else { return }
    let receiver = board.map.anchors[dot.message.name.to]
    board.arrowhead(on: dot.route, into: receiver, style: dot.color(in: board.theme))
  }

  /// Gives a dot an arrowhead of its own, as close to it as there's room, and preferably in front.
  private func drawArrowhead(of dot: Dot, on board: inout Board) {
    // On a corner or a junction, it would hide where the wire goes, and point at whatever is beside it.
    func isBend(_ cell: Point) -> Bool {
      let arms = board.occupancy[cell].arms
      return !arms.isDisjoint(with: .vertical) && !arms.isSubset(of: .vertical)
    }
    let tip = [1, -1, 2, -2].map { dot.index + $0 }.first { index in
      (1..<dot.route.count).contains(index) && board.isOpen(dot.route[index])
        && !board.isMarker(dot.route[index]) && !isBend(dot.route[index])
        && !board.map.losses.contains { $0.cell == dot.route[index] }
    }
    if let tip {
      board.arrowhead(on: Array(dot.route[...tip]), style: dot.color(in: board.theme))
    } else if dot.hasValue, !dot.isSelected, !dot.message.isStalled,
      let heading = Heading(from: dot.route[0], to: dot.route[dot.route.count - 1])
    {
      // On a wire with no cell to spare, the dot itself has to say that it's going the other way.
      let head = String(board.theme.glyph(heading.glyph))
      board.overwrite(head, dot.color(in: board.theme), at: dot.cell, as: .arrowhead)
    }
  }

  private func drawTrail(of dot: Dot, on board: inout Board) {
    let style = dot.color(in: board.theme)
    let length = dot.isRoutine ? Self.routineTrailLength : Self.trailLength
    let trail: Range<Int> = max(0, dot.index - length)..<dot.index
    if let line = dot.line {
      line.draw(trail, style: style, on: &board)
    } else {
      let cells = dot.route[trail].suffix(Self.maxTrailOnFixedRoute)
      board.highlight(cells.filter { !board.isMarker($0) }, style: style)
    }
  }

  private func symbol(for dot: Dot, theme: Theme) -> Unicode.Scalar {
    if dot.message.isClogged { return theme.glyph(.clog) }
    if dot.message.isStalled { return theme.glyph(.held) }
    if dot.hasValue, dot.isReceiverDown, !dot.isSingledOut { return theme.glyph(.lost) }
    let isSmall = (isDense || dot.isRoutine) && !dot.isSingledOut
    return isSmall ? "•" : theme.glyph(.message)
  }

  private func draw(_ dot: Dot, on board: inout Board) {
    guard board.isFree(dot.cell) else { return }
    let theme = board.theme
    let style = dot.highlight(in: theme) ?? dot.color(in: theme)
    board.put(symbol(for: dot, theme: theme), style, at: dot.cell)
    board.offer(dot.message.name, at: Rect(cell: dot.cell))
    if dot.isSelected { board.moveCursor(to: dot.cell) }
  }

  // MARK: Labels

  /// Groups the dots by caption, and also by sender if `isPerSender`, and returns one dot per group.
  /// A group's first dot represents it, except in a broadcast (dots sent at the same instant). There, the
  /// slowest dot does, so that the label doesn't jump to another dot with each delivery.
  private func representatives(of dots: [Dot], isPerSender: Bool) -> [Dot] {
    var chosen: [Dot] = []
    for dot in dots {
      let index = chosen.firstIndex {
        $0.caption.text == dot.caption.text && (!isPerSender || $0.message.name.from == dot.message.name.from)
      }
      guard let index else {
        chosen.append(dot)
        continue
      }
      let current = chosen[index].message
      guard dot.message.sentAt == current.sentAt else { continue }
      let arrivesLast = (dot.message.due ?? .zero) >= (current.due ?? .zero)
      if arrivesLast { chosen[index] = dot }
    }
    return chosen
  }

  /// Writes a single label for routine or dense traffic.
  private func labelBackgroundTraffic(of dots: [Dot], on board: inout Board) {
    let candidates = dots.filter { !$0.isSenderDown && !$0.message.willBeBlocked }
      .sorted { ($0.message.name.from, $0.message.name.to) < ($1.message.name.from, $1.message.name.to) }
    for dot in candidates.prefix(Self.maxMovingLabels) {
      // While the dots move, a label is easier to read if it stays at the middle of the link.
      let staysAtMiddle = !board.options.isPaused && dot.isRouteVisible
      let cell = staysAtMiddle ? dot.route[dot.route.count / 2] : dot.cell
      if board.label(caption(for: dot.message).with(.muted), near: cell) != nil { return }
    }
  }

  /// Labels the selected message, the values, and as many of the others as can be read, at most one per cell.
  private func drawLabels(of dots: [Dot], on board: inout Board) {
    let values = dots.filter { $0.hasValue && !$0.isSelected }
    let notable = dots.filter { !$0.isRoutine && !$0.isSelected && !$0.hasValue && !$0.caption.text.isEmpty }
    let labeled: [Dot] =
      dots.filter(\.isSelected) + values + chooseDotsToLabel(from: notable, isPaused: board.options.isPaused)
    // With nothing else to label, name the background traffic. If a system has no other kind, that's left to
    // `StreamLabel`.
    if labeled.isEmpty, !captions.areAllRoutine { labelBackgroundTraffic(of: dots, on: &board) }
    var labeledCells: Set<Point> = []
    for dot in labeled where labeledCells.insert(dot.cell).inserted {
      let copies = notable.count { $0.cell == dot.cell && $0.caption == dot.caption }
      drawLabel(label(for: dot, copiesInCell: copies), beside: dot, on: &board)
    }
  }

  private func chooseDotsToLabel(from dots: [Dot], isPaused: Bool) -> [Dot] {
    var chosen = representatives(of: dots, isPerSender: isPaused && dots.count <= Self.maxLabels)
    if isPaused, dots.count <= Self.maxCrossingMessages {
      // Where different messages pass each other on a link, only labels can tell them apart.
      chosen += dots.filter { dot in
        let oncoming = Direction(of: dot.message.name).reversed
        return dots.contains { Direction(of: $0.message.name) == oncoming && $0.caption != dot.caption }
      }
    }
    return Array(chosen.prefix(isPaused ? Self.maxLabels : Self.maxMovingLabels))
  }

  private func label(for dot: Dot, copiesInCell: Int) -> Caption {
    var caption = dot.caption
    if copiesInCell > 1, !dot.isSelected {
      caption = Caption("\(copiesInCell) × \(caption.shortText)", or: caption.shortText, state: caption.state)
    }
    guard dot.isSenderDown, !dot.hasValue else { return caption }
    let short = caption.shortText
    return Caption(
      "\(short), sent before the crash", or: "\(short), sent earlier", short, state: caption.state)
  }

  private func drawLabel(_ caption: Caption, beside dot: Dot, on board: inout Board) {
    // The middle of a figure is the busiest part, so labels face away from it.
    let isOnLeft = dot.cell.x < board.bounds.middle.x
    // Next to the mark of another kind of lost message, the label would seem to describe that mark.
    let lossMarks = board.map.losses.filter { $0.loss.message.kind != dot.message.name.kind }.map(\.cell)
    let style = dot.highlight(in: board.theme)
    let area =
      dot.hasValue
      ? board.attach(caption, to: dot.cell, style: style)
      : board.label(caption, near: dot.cell, prefersLeft: isOnLeft, avoiding: lossMarks, style: style)
    if let area, dot.isSelected { board.light(area.cells) }
  }
}

extension MessageSnapshot {
  fileprivate var isStalled: Bool { due == nil }
}
