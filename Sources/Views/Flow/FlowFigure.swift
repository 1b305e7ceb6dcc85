import Diagrams
import Engine
import TUI

extension Flow: DrawableFigure {
  func minimumSize(in scene: Scene) -> Size {
    Size(16 * tiers.count, min(12, 3 * (tiers.map(\.stations.count).max() ?? 1)))
  }

  func draw(on board: inout Board, in rect: Rect) {
    guard !tiers.isEmpty else { return }
    if let fan = FlowFan(self) {
      fan.draw(on: &board, in: rect)
    } else {
      drawBands(on: &board, in: rect)
    }
    FlowRemarks(flow: self, rect: rect).draw(on: &board)
  }

  /// Draws the tiers in one band or, if they don't fit, in two, with the second running back to the left.
  private func drawBands(on board: inout Board, in rect: Rect) {
    var bands = [band(of: tiers, in: rect, on: board)]
    if bands[0].spareWidth < 0, tiers.count > 1 {
      let (upper, lower) = rect.split(top: rect.height / 2)
      let half = (tiers.count + 1) / 2
      bands = [
        band(of: Array(tiers[..<half]), in: upper.split(bottom: 1).0, on: board),
        band(of: tiers[half...].reversed(), in: lower.split(top: 1).1, on: board),
      ]
    }
    var wires = FlowWires()
    let ports = bands.map { FlowStations(band: $0).draw(on: &board) }
    for (band, ports) in zip(bands, ports) { wires.add(links, in: band, ports: ports) }
    for link in links where ports.count > 1 {
      guard let upper = ports[0][link.from] ?? ports[0][link.to],
        let lower = ports[1][link.from] ?? ports[1][link.to]
      else { continue }
      let corners = [
        Point(upper.frame.maxX, upper.row), Point(rect.maxX, upper.row), Point(rect.maxX, lower.row),
        Point(lower.frame.maxX, lower.row),
      ]
      wires.add(link, through: ports[0][link.from] == nil ? corners.reversed() : corners)
    }
    wires.draw(on: &board)
    for band in bands { FlowStations(band: band).annotate(on: &board) }
  }

  /// Lays out a band, keeping rows free for the links that go around it.
  private func band(of tiers: [Tier], in rect: Rect, on board: borrowing Board) -> FlowBand {
    let detours = FlowWires.detours(among: links, in: tiers)
    let above = detours.count(where: \.isAbove)
    let below = detours.count - above
    let area = rect.split(top: above == 0 ? 0 : above + 1).1.split(bottom: below == 0 ? 0 : below + 1).0
    return FlowBand(tiers, links: links, in: area, on: board)
  }
}
