import Diagrams
import Engine
import TUI

/// Draws modulo placement, which has no ring: a bucket of keys for each remainder, under a table that shows
/// where the first few hashes go.
struct BucketsView {
  private typealias Status = RingFigure.Key.Status

  let figure: RingFigure

  /// The node for each remainder, now and before the last change.
  let nodes: [NodeID]
  let previous: [NodeID]

  func draw(on board: inout Board, in rect: Rect) {
    let roster = board.scene.roster
    let servers = membersWithBuckets(in: rect.width, roster: roster)
    let height = min(rect.height, 22)
    let width = min(rect.width, max(110, 4 * servers.count))
    let area = Rect(
      x: rect.x + (rect.width - width) / 2, y: rect.y + (rect.height - height) / 2, width: width,
      height: height)
    let body = board.writeRemark(figure.remark, atBottomOf: area)
    let (upper, footer) = body.split(bottom: height >= 16 ? 2 : 1)
    let (table, buckets) = upper.split(top: height >= 16 ? 5 : height >= 11 ? 3 : 0)
    guard buckets.height >= 3, !servers.isEmpty else { return }
    drawRemainders(on: &board, in: table)
    let pitch = buckets.width / servers.count
    let fullest = max(figure.keys.count * 3 / 10, servers.compactMap(\.share?.total).max() ?? 0)
    let capacity = max(1, (pitch - 4) / 2) * max(1, buckets.height - 4)
    let scale = [1, 2, 5, 10, 20, 25, 50, 100].first { fullest <= $0 * capacity } ?? 250
    for (index, server) in servers.enumerated() {
      let bucket = Rect(x: buckets.x + index * pitch, y: buckets.y, width: pitch, height: buckets.height)
      drawBucket(of: server, scale: scale, on: &board, in: bucket)
    }
    var x = footer.x
    for member in figure.members where !servers.contains(member) {
      x = CardView(member.card, on: board).drawChip(on: &board, at: Point(x, footer.y)).maxX
    }
    let legend = Status.legend(of: figure.keys.map(\.status), scale: scale, theme: board.theme)
    if pitch >= 6, legend.columns <= footer.maxX - x {
      board.write(legend, at: Point(footer.maxX - 1, footer.y), .right)
    }
    route(on: &board, along: buckets.maxY - 1)
    board.wallOffSides(in: buckets)
  }

  /// Returns the servers, leaving out idle ones if they'd squeeze the others and their names fit in one row.
  private func membersWithBuckets(in width: Int, roster: Roster) -> [RingFigure.Member] {
    let servers = figure.members.filter { !roster.isClient($0.card.node) }
    let active = servers.filter { $0.share != nil || nodes.contains($0.card.node) }
    let others = figure.members.filter { !active.contains($0) }
    let namesWidth = others.reduce(0) { $0 + roster.name($1.card.node).columns + 2 }
    return 8 * servers.count > width && namesWidth <= width && !active.isEmpty ? active : servers
  }

  /// Draws the owners of the hashes 0, 1, 2 and so on, and lights up those that the last change affected.
  private func drawRemainders(on board: inout Board, in rect: Rect) {
    guard rect.height >= 3, !nodes.isEmpty else { return }
    let theme = board.theme
    let roster = board.scene.roster
    let pitch = max(3, (nodes + previous).map { roster.name($0).columns + 2 }.max() ?? 0)
    let labelWidth = rect.width >= 60 ? 16 : 7
    let hashes = 0..<max(0, min(30, (rect.width - labelWidth) / pitch))
    func write(_ label: Caption, row: Int, _ cell: (Int) -> Span) {
      board.write(label, at: Point(rect.x, rect.y + row), width: labelWidth - 1)
      for hash in hashes {
        board.write([cell(hash)], at: Point(rect.x + labelWidth + hash * pitch, rect.y + row))
      }
    }
    func owner(of hash: Int, among nodes: [NodeID], isLit: Bool) -> Span {
      let node = nodes[hash % nodes.count]
      let state = State.identity(node.index)
      return Span(" \(roster.name(node)) ", isLit ? theme.fill(state) : theme.style(state))
    }
    write(Caption("hash(key)", or: "hash", state: .muted), row: 0) {
      Span($0 < 10 ? " \($0)" : "\($0)", theme.style(Role.muted))
    }
    let hasChanged = !previous.isEmpty && previous != nodes
    if hasChanged {
      let label = Caption("before: mod \(previous.count)", or: "mod \(previous.count)", state: .muted)
      write(label, row: 1) { owner(of: $0, among: previous, isLit: false) }
    }
    let rule = "mod \(nodes.count)"
    write(Caption(hasChanged ? "now: \(rule)" : "hash \(rule)", or: rule), row: hasChanged ? 2 : 1) {
      owner(
        of: $0, among: nodes, isLit: hasChanged && previous[$0 % previous.count] != nodes[$0 % nodes.count])
    }
  }

  /// Draws a server's keys in an open box, with its name on the bottom edge and its remainder below that.
  private func drawBucket(of server: RingFigure.Member, scale: Int, on board: inout Board, in rect: Rect) {
    let floor = rect.maxY - 3
    let view = CardView(server.card, on: board)
    let columns = (rect.width - 4) / 2
    let right = columns > 0 ? rect.x + 2 + 2 * columns : rect.maxX - 1
    let middle = (rect.x + right) / 2
    if columns > 0 {
      let top = rect.y
      board.wire(through: [Point(rect.x, top), Point(rect.x, floor), Point(right, floor), Point(right, top)])
      let share = server.share ?? RingFigure.Share(staying: 0, arrived: 0, leaving: 0)
      let counts: [(Status, Int)] = [
        (.stays, share.staying), (.moved, share.arrived), (.mustMove, share.leaving),
      ]
      let marks = counts.flatMap { Array(repeating: $0, count: ($1 + scale / 2) / scale) }
      for (index, mark) in marks.prefix(columns * max(0, floor - rect.y - 1)).enumerated() {
        let cell = Point(rect.x + 2 + index % columns * 2, floor - 1 - index / columns)
        board.canvas.write(mark.mark(in: board.theme), at: cell, style: board.theme.style(mark.state))
      }
    }
    view.drawChip(on: &board, at: Point(middle, floor), .center)
    if let total = server.share?.total, floor > rect.y,
      let text = Caption("\(total) keys", or: "\(total)").wording(fitting: right - rect.x - 1)
    {
      board.write(text, .normal, at: Point(middle, rect.y), .center)
    }
    let remainder = nodes.firstIndex(of: server.card.node).map {
      Caption("hash mod \(nodes.count) = \($0)", or: "mod \(nodes.count) = \($0)", "= \($0)", state: .muted)
    }
    let caption = view.fault ?? remainder ?? Caption("not a member", or: "out", state: .muted)
    if let text = caption.wording(fitting: rect.width - 1) {
      board.write(text, caption.state, at: Point(middle, floor + 1), .center)
    }
  }

  /// Sends all messages along one row below the buckets. Only a link that's cut gets a line.
  private func route(on board: inout Board, along y: Int) {
    let ends = figure.members.compactMap { member in
      board.map.places[member.card.node]?.first.map { (node: member.card.node, x: $0.middle.x) }
    }
    for (index, first) in ends.enumerated() {
      for second in ends[(index + 1)...] {
        let link = Direction(first.node, second.node)
        let isCut = [link, link.reversed].contains { board.scene.links[$0]?.isCut == true }
        let corners = [Point(first.x, y), Point(second.x, y)]
        let cells = isCut ? board.wire(through: corners) : Wire.cells(through: corners)
        board.route(from: first.node, to: second.node, along: cells, isDrawn: isCut)
      }
    }
  }
}
