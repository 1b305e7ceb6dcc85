import Engine
import Figures
import TUI

@testable import App
@testable import Panels
@testable import Stage

/// A stage as it was drawn, and the run that it's supposed to show.
struct DrawnStage {
  typealias Problem = (problem: String, detail: String)

  /// The backdrop, which says where things are.
  var board: Board

  /// The cells that the learner sees, including the messages.
  var picture: Canvas
  var evidence: Evidence

  let screen: Canvas
  private let traffic: Traffic

  init?(_ play: PlayScreen, size: Size = Size(80, 24), theme: Theme = Theme()) {
    var play = play
    play.size = size
    let cache = DiagramCache()
    var canvas = Canvas(size)
    PlayView(play, theme: theme, cache: cache).draw(on: &canvas)
    guard let backdrop = cache.stage else { return nil }
    screen = canvas
    board = backdrop.board
    picture = canvas.cropped(to: backdrop.rect)
    evidence = Evidence(world: play.world)
    traffic = Traffic(messages: play.world.inFlightMessages, captions: backdrop.captions)
  }

  var problems: [Problem] {
    [
      wireProblems, cutProblems, trafficProblems, messageProblems, crashProblems, sideProblems,
      majorityProblems, lossProblems, wallProblems,
    ]
    .flatMap(\.self)
  }

  var map: StageMap { board.map }
  var isCluster: Bool { evidence.world.diagram().figures.first is Cluster }

  /// Every pair of endpoints, once.
  var links: [Direction] {
    let ids = evidence.world.roster.ids
    return ids.flatMap { from in ids.filter { $0 > from }.map { Direction(from, $0) } }
  }

  func name(_ link: Direction) -> String { link.name(in: evidence.world.roster, isTwoWay: true) }

  /// The faults that are shown, none of which a node could know about.
  var revealedFaults: [Problem] {
    let errors = evidence.world.nodes.map(\.clockError).filter { $0.magnitude >= .seconds(1) }
    let words = ["clock +", "clock -"] + errors.map { "clock \($0.clockErrorText)" }
    let signs = [
      ("a partition", showsPartition), ("a cut", !map.cutCells.isEmpty),
      ("a loss", !map.losses.isEmpty || !map.lossLabels.isEmpty || !map.blockedMessages.isEmpty),
      ("a clock's error", words.contains(where: shows)),
    ]
    return signs.filter(\.1).map { ("A node's view reveals \($0.0)", "") }
  }

  private func shows(_ text: String) -> Bool { !text.isEmpty && picture.rows.contains { $0.contains(text) } }

  /// Returns whether a value covers part of a route. A wire can pass under a chip's padding as well.
  private func rides(_ chip: Chip, on route: [Point]) -> Bool {
    route.contains { cell in
      let row = Rect(cell: cell).widened(by: chip.text.count).intersection(Rect(picture.size))
      return picture[cell] != board.canvas[cell] && picture.cropped(to: row).rows[0].contains(chip.word)
    }
  }

  /// Returns whether a value's dot has become a cross, or an arrowhead of its own.
  private func isMarked(_ route: [Point]) -> Bool {
    route.contains { picture[$0] != board.canvas[$0] && "×▲▼◄►".unicodeScalars.contains(picture[$0].scalar) }
  }

  /// Returns whether a label would fit right beside a dot, clear of everything else.
  private func hasRoom(for label: String, beside dot: Point) -> Bool {
    Spot.beside(Rect(cell: dot), y: dot.y).map { $0.area(width: label.count).widened(by: 1) }.contains {
      area in
      area.cells.allSatisfy { board.isEmpty($0) && picture[$0].scalar == " " }
        && !map.losses.contains { area.outset(by: 1).contains($0.cell) }
    }
  }

  /// A loss's label touches its mark or its receiver, and names both ends unless their link is drawn.
  private var lossProblems: [Problem] {
    map.lossLabels.compactMap { label in
      let (link, area) = (label.loss.link, label.area)
      guard label.text.contains(link.name(in: evidence.world.roster)) || map.isDrawn(link) else {
        return ("A loss doesn't name its ends", label.text)
      }
      let reach = area.outset(by: 1).widened(by: 1)
      let isAtMark = map.losses.contains { $0.loss.link == link && reach.contains($0.cell) }
      return isAtMark || area.overlaps(anyOf: map.places[link.to] ?? [])
        ? nil : ("A loss's label is adrift", label.text)
    }
  }

  /// Whatever is seen to run into a wall was really lost, and its link would lose it again.
  private var wallProblems: [Problem] {
    let world = evidence.world
    return map.blockedMessages.compactMap { message in
      let loss = message.loss
      let link = world.link(from: loss.link.from, to: loss.link.to)
      let wasLost = world.losses(since: loss.time, inLast: .max).contains {
        world.traceEvent($0).message == loss.message
      }
      let isBlocked =
        link.isCut || link.isPartitioned || link.cutKinds.contains(loss.message.kind)
        || message.chip != nil && world.condition(of: loss.link.to) == .down
      return wasLost && isBlocked ? nil : ("A message at a wall isn't blocked", name(loss.link))
    }
  }

  private func isOpen(_ link: Direction) -> Bool {
    evidence.isOpen(from: link.from, to: link.to) && evidence.isOpen(from: link.to, to: link.from)
  }

  /// A message must not appear to be relayed by a third node.
  private var wireProblems: [Problem] {
    let inUse =
      traffic.messages.map { Direction(of: $0.name) } + map.losses.map { Direction(of: $0.loss.message) }
    // Routing every pair of a crowd is slow, so lines that are found on demand count only when they're used.
    return (map.drawnLinks + inUse + (map.wiring == nil ? links : [])).uniqued().compactMap { link in
      let route = map.route(link) ?? []
      let cards = map.places.filter { ![link.from, link.to].contains($0.key) }.values.joined()
      let isBehindCard = cards.contains { route.contains(where: $0.contains) }
      return isBehindCard
        ? ("A line passes behind a card", "\(name(link)), from \(route[0]) to \(route[route.count - 1])")
        : nil
    }
  }

  /// If there are only a few notable messages, each has a dot or an arrow, and pausing names at least one.
  private var messageProblems: [Problem] {
    let notable = traffic.messages.filter {
      traffic.caption(for: $0).state != .muted && map.messageRoutes[$0.name] == nil
        && map.route(of: $0.name) != nil
    }
    guard !traffic.isDense, (1...6).contains(notable.count) else { return [] }
    let dots = [Glyph.message, .held, .clog].map(board.theme.glyph)
    let hidden = notable.filter { message in
      let route = (map.route(of: message.name) ?? []).filter(board.isOpen)
      if let chip = traffic.caption(for: message).chip, rides(chip, on: route) || isMarked(route) {
        return false
      }
      // A dot would hide a link that's nothing but an arrowhead or a cut.
      return !route.allSatisfy(board.isMarker) && !route.contains { dots.contains(picture[$0].scalar) }
    }
    guard hidden.isEmpty else {
      return hidden.map { ("A notable message has no dot", name(Direction(of: $0.name))) }
    }
    let captions = notable.map(traffic.caption)
    // Above four values, they're only colored dots.
    guard captions.count(where: { $0.chip != nil }) + WallMarks.slidingValueCount(on: board) <= 4 else {
      return []
    }
    let names = captions.flatMap { caption in caption.chip.map { [$0.word] } ?? caption.wordings }
    let haveRoom = notable.allSatisfy { message in
      let cells = (map.route(of: message.name) ?? []).filter {
        board.isOpen($0) && dots.contains(picture[$0].scalar)
      }
      return !cells.isEmpty
        && cells.allSatisfy { hasRoom(for: traffic.caption(for: message).shortText, beside: $0) }
    }
    guard board.options.isPaused, haveRoom else { return [] }
    // An empty wording is how a system says that a label is optional.
    return names.contains { $0.isEmpty || shows($0) } ? [] : [("No notable message is named", names[0])]
  }

  /// All that's left of a crashed node's traffic is what it sent before the crash.
  private var crashProblems: [Problem] {
    let world = evidence.world
    guard world.roster.ids.contains(where: { world.condition(of: $0) == .down }) else { return [] }
    let late = traffic.messages.filter { $0.sentAt > world.node($0.name.from).since }.map(\.name)
    // In other figures, an arrow is part of the architecture. In a cluster, it says who's sending.
    let arrows = (isCluster ? map.drawnLinks : []).filter { link in
      let isInUse = traffic.messages.contains { Direction(of: $0.name) == link }
      guard !isInUse, let tip = map.route(link)?.last, board.content(at: tip) == .arrowhead else {
        return false
      }
      return !map.drawnLinks.contains { $0.from != link.from && map.route($0)?.last == tip }
    }
    return (arrows + (late + map.losses.map(\.loss.message)).map(Direction.init(of:)))
      .filter { evidence.condition(of: $0.from) == .down }.map { ("A crashed node seems to send", name($0)) }
  }

  /// Every cut has to be shown, and no working link may look cut.
  private var cutProblems: [Problem] {
    func isMarked(_ link: Direction) -> Bool {
      (map.route(link) ?? []).contains { board.bounds.contains($0) && board.canvas[$0].scalar == "╳" }
    }
    // A wire stands for both directions, unless the other one has its own.
    let working = map.drawnLinks.filter {
      map.drawnLinks.contains($0.reversed) ? evidence.isOpen(from: $0.from, to: $0.to) : isOpen($0)
    }
    let cuts = links.filter { evidence.world.link(from: $0.from, to: $0.to).isCut }
    guard cuts.count == 1, evidence.running == evidence.nodes, evidence.world.partitionSides.isEmpty else {
      return []
    }
    let ends = [cuts[0].from, cuts[0].to].map(evidence.world.roster.name)
    let labels: [String] =
      ["-", "→"].flatMap { ["\(ends[0])\($0)\(ends[1])", "\(ends[1])\($0)\(ends[0])"] }
      + ["link to \(ends[1]) is cut", "link cut"]
    let isNamed = board.canvas.rows.contains { row in labels.contains(where: row.contains) }
    let isOnOwnWire = isMarked(cuts[0]) && (map.isDrawn(cuts[0]) || map.line(cuts[0]) != nil)
    let blamed = working.filter { isMarked($0) && map.route($0)?.reversed() != map.route(cuts[0]) }
    return (isNamed || isOnOwnWire ? [] : [("A cut isn't shown on its link", name(cuts[0]))])
      + blamed.map { ("A working link looks cut", name($0)) }
  }

  /// A stream needs a sender that's running and a link that's open.
  private var trafficProblems: [Problem] {
    map.streams.compactMap { stream in
      let links = map.drawnLinks.filter { map.route($0) == stream.cells }
      let isPossible =
        links.isEmpty
        || links.contains {
          evidence.condition(of: $0.from) == .up && evidence.isOpen(from: $0.from, to: $0.to)
        }
      return isPossible ? nil : ("Traffic flows where it can't", name(links[0]))
    }
  }

  /// A side that's called a majority needs that many running nodes.
  private var majorityProblems: [Problem] {
    guard board.canvas.rows.contains(where: { $0.contains("majority: ") }) else { return [] }
    let voters = evidence.nodes.filter { $0.index >= evidence.world.schema.description.firstVoter ?? 0 }
    let hasMajority = evidence.world.partitionSides.contains { side in
      2 * side.count { voters.contains($0) && evidence.running.contains($0) } > voters.count
    }
    return hasMajority ? [] : [("A minority is called a majority", "")]
  }
}

extension Findings {
  /// Adds the first problem of each kind, along with the screen and the way to get there.
  mutating func add(_ problems: [DrawnStage.Problem], on stage: DrawnStage, after reproduction: String) {
    let size = stage.screen.size
    for (problem, group) in Dictionary(grouping: problems, by: \.problem) {
      let heading = "\(group[0].detail) at \(size.width)x\(size.height) after \(reproduction)"
      add(problem, example: ([heading] + stage.screen.rows).joined(separator: "\n"))
    }
  }
}
