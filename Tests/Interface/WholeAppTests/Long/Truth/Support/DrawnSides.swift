import Engine
import TUI

@testable import Stage

/// Reads the sides of a partition off the picture, as a learner would, and compares them with the network.
extension DrawnStage {
  var showsPartition: Bool {
    let tints = tints
    return !wall.isEmpty || !labels.isEmpty || picture.cells.contains { tints.contains($0.style.background) }
  }

  var sideProblems: [Problem] {
    guard links.contains(where: isPartitioned) else {
      return showsPartition ? [("A partition is shown, but there is none", "")] : []
    }
    let pairs = links.filter { map.places[$0.from] != nil && map.places[$0.to] != nil }
    return tintProblems(among: pairs) + markProblems(among: pairs)
  }

  /// Returns the nodes that a partition has moved, given the stage from just before it.
  func movedNodes(since before: DrawnStage) -> [Problem] {
    let roster = evidence.world.roster
    var nodes = roster.ids
    if isCluster {
      // A client joins its side, and members may trade places if their sides could be interleaved.
      let sizes = evidence.world.partitionSides.map { $0.count { !roster.isClient($0) } }
      nodes = sizes.count > 2 || sizes.allSatisfy { $0 > 1 } ? [] : evidence.nodes
    }
    return nodes.compactMap { node in
      guard let old = before.map.places[node]?.first else { return nil }
      let new = map.places[node]?.first
      // A card may grow to fit what it says.
      let isInPlace = new.map { $0.encloses(old) || old.encloses($0) } == true
      return isInPlace ? nil : ("A partition moves a node", "\(roster.name(node)), from \(old.origin)")
    }
  }

  private func isPartitioned(_ link: Direction) -> Bool {
    evidence.world.link(from: link.from, to: link.to).isPartitioned
  }

  // MARK: With color

  private var tints: [Int16] { (0..<3).compactMap(board.theme.palette.tint(ofSide:)) }

  private func tintProblems(among pairs: [Direction]) -> [Problem] {
    guard !tints.isEmpty else { return [] }
    let shades = map.places.mapValues { places -> Set<Int16> in
      let styles = places.flatMap { picture.cropped(to: $0).cells.map(\.style) }
      let backgrounds = Set(styles.filter { !$0.attributes.contains(.reverse) }.map(\.background))
      if backgrounds.contains(where: { $0 < 0 || tints.contains($0) }) {
        return backgrounds.intersection(tints)
      }
      // A name that's filled with its state's color hides the tint behind it.
      return Set(map.zones.filter { $0.area.overlaps(anyOf: places) }.map { tints[$0.side] })
    }
    return pairs.filter { (shades[$0.from] != shades[$0.to]) != isPartitioned($0) }
      .map { ("The tints don't match the sides", name($0)) }
  }

  // MARK: Without color

  private func markProblems(among pairs: [Direction]) -> [Problem] {
    let labels = labels
    let divisions = map.dividedAreas.map(regions)
    return pairs.compactMap { link in
      let isWalled = divisions.contains { Set([$0[link.from], $0[link.to]].compactMap(\.self)).count == 2 }
      let (first, second) = (labels[link.from], labels[link.to])
      if isPartitioned(link) {
        return isWalled || first != second ? nil : ("Only color tells two sides apart", name(link))
      }
      if isWalled { return ("A wall separates nodes that can talk", name(link)) }
      let isContradictory = wall.isEmpty && (first == nil) != (second == nil)
      return isContradictory ? ("Only part of a side is labeled", name(link)) : nil
    }
  }

  /// The cells of the wall that are still there. Its name is padded with blanks.
  private var wall: Set<Point> {
    // Crosses on their own are just cut links.
    guard map.wallCells.contains(where: { board.content(at: $0) == .wall }) else { return [] }
    return map.wallCells.filter {
      picture[$0].scalar != " " || !board.isOpen($0) && board.content(at: $0) != .wall
    }
  }

  /// Flood-fills an area up to its walls, and identifies each node's region by one of its cells.
  private func regions(in area: Rect) -> [NodeID: Point] {
    let wall = wall
    guard wall.contains(where: area.contains) else { return [:] }
    var places = map.places.compactMapValues { $0.first(where: area.overlaps) }
    // On a time axis, the cards are outside the area, at the ends of their lifelines or lanes.
    if places.isEmpty { places = map.places.compactMapValues(\.first) }
    var origins: [Point: Point] = [:]
    return places.compactMapValues { place in
      let start = area.cell(nearest: place.middle)
      var frontier = [start]
      while let cell = frontier.popLast() {
        guard area.contains(cell), origins[cell] == nil, !wall.contains(cell) else { continue }
        origins[cell] = start
        frontier += Heading.allCases.map { cell.moved($0) }
      }
      return origins[start]
    }
  }

  /// The nodes that a title or a tag says are cut off, each with its side's number, or 0 if it has none.
  private var labels: [NodeID: Int] {
    var labels: [NodeID: Int] = [:]
    for placed in map.texts where placed.text.contains("◊") || placed.text.contains("cut off") {
      let text = picture.cropped(to: placed.area).rows.joined()
      for title in text.matches(of: /(?:side (\d) )?cut off(?: together)?: ([^;]+)/) {
        let names = title.2.split { " ,+".contains($0) }
        for node in names.compactMap({ evidence.world.roster.id(named: String($0)) }) {
          labels[node] = title.1.flatMap { Int($0) } ?? 0
        }
      }
      guard !map.isBarrier(placed.area.origin),
        let tag = text.wholeMatch(of: /\ ?(?:◊|◊? ?cut off|◊(?: side )?(\d)) ?/),
        let node = node(nearest: placed.area)
      else { continue }
      labels[node] = tag.1.flatMap { Int($0) } ?? labels[node] ?? 0
    }
    return labels
  }

  /// Returns the node that a tag seems to be about: the one right beside it, or else the one whose lane or
  /// lifeline it's on, or else the nearest.
  private func node(nearest tag: Rect) -> NodeID? {
    // A badge between two names is read with the one that follows it.
    let badged = map.badgeCells.filter { $0.value.first == tag.origin }.keys
    if let node = badged.max(by: { map.places[$0]?.last?.x ?? 0 < map.places[$1]?.last?.x ?? 0 }) {
      return node
    }
    let strip = map.zones.first { $0.area.encloses(tag) }?.area ?? tag
    func gap(_ first: Rect, _ second: Rect) -> Size {
      Size(
        max(0, first.x - second.maxX + 1, second.x - first.maxX + 1),
        max(0, first.y - second.maxY + 1, second.y - first.maxY + 1))
    }
    let candidates = map.places.flatMap { node, places in
      places.map { place -> (Int, Int, NodeID) in
        let (toTag, toStrip) = (gap(place, tag), gap(place, strip))
        let rank =
          toTag.height == 0 && toTag.width <= 2 ? 0 : toStrip.height == 0 ? 1 : toStrip.width == 0 ? 2 : 3
        let distance = toTag.width + 2 * toTag.height
        return (distance <= 3 ? min(rank, 1) : rank, distance, node)
      }
    }
    return candidates.min { $0 < $1 }?.2
  }
}
