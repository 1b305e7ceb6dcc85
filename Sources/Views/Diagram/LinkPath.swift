import Engine
import TUI

/// A point on the screen with sub-cell precision, measured in columns and rows.
struct FractionalPoint: Equatable {
  var x: Double
  var y: Double

  init(_ x: Double, _ y: Double) {
    self.x = x
    self.y = y
  }

  var cell: Point { Point(Int(x.rounded(.down)), Int(y.rounded(.down))) }

  /// Returns the visual distance in columns, counting a row as two columns because cells are about twice as
  /// tall as they are wide.
  func distance(to other: FractionalPoint) -> Double {
    let dx = other.x - x
    let dy = 2 * (other.y - y)
    return (dx * dx + dy * dy).squareRoot()
  }

  /// Returns the point that lies `fraction` of the way to `other`.
  func interpolated(to other: FractionalPoint, at fraction: Double) -> FractionalPoint {
    FractionalPoint(x + (other.x - x) * fraction, y + (other.y - y) * fraction)
  }
}

/// A straight line between two points.
typealias LineSegment = (FractionalPoint, FractionalPoint)

extension Rect {
  /// The center, snapped to the middle of a row so that a horizontal link lines up with its messages.
  var center: FractionalPoint {
    FractionalPoint(Double(x) + Double(width) / 2, Double(y + (height - 1) / 2) + 0.5)
  }

  func grown(by dx: Int, _ dy: Int) -> Rect {
    Rect(x: x - dx, y: y - dy, width: width + 2 * dx, height: height + 2 * dy)
  }

  /// Returns the visual gap to another rectangle in columns, counting a row as two columns.
  func gap(to other: Rect) -> Int {
    max(0, other.x - maxX, x - other.maxX) + 2 * max(0, other.y - maxY, y - other.maxY)
  }

  func encloses(_ point: FractionalPoint) -> Bool {
    point.x >= Double(x) && point.x < Double(maxX) && point.y >= Double(y) && point.y < Double(maxY)
  }
}

/// The polyline that a link follows, from the edge of one card to the edge of another.
struct LinkPath {
  private(set) var points: [FractionalPoint]

  /// The visual length, in columns.
  private(set) var length = 0.0

  /// The direction arrow of a straight path, or nil if the path bends.
  private var straightArrow: Glyph?

  /// Routes a path between two cards. It's straight unless another card is in the way, in which case it bends
  /// once or twice.
  init(from source: Rect, to target: Rect, around others: [Rect], in bounds: Rect) {
    let a = source.center
    let b = target.center
    func isFree(_ route: [FractionalPoint], of cards: [Rect], by margin: Int = 1) -> Bool {
      let obstacles = cards.map { $0.grown(by: margin, 0) }
      return zip(route, route.dropFirst()).allSatisfy { Self.isFree($0, $1, obstacles) }
    }
    func firstClearRoute(_ routes: [[FractionalPoint]], _ margin: Int = 1) -> [FractionalPoint]? {
      routes.first { isFree($0, of: others, by: margin) }
    }
    points = [a, b]
    if !isFree(points, of: others), let route = firstClearRoute(Self.midpointDetours(a, b, in: bounds)) {
      points = route
    } else if !isFree(points, of: others.filter { $0.height > 1 }) {
      // The eye can follow a link behind a one-row chip, but a link that passes behind a card seems to end
      // there.
      let detours = Self.uShapedDetours(a, b, in: bounds)
      points =
        firstClearRoute(detours) ?? firstClearRoute(Self.singleBendDetours(a, b, in: bounds))
        ?? firstClearRoute(detours, 0) ?? points
    }
    clip(source, target)
  }

  /// Routes a path between two nodes of a crowd (a cluster too large for full cards). If they share a row or
  /// column but aren't adjacent, other nodes are probably in the way, so the path bends toward the center.
  init(from source: Rect, to target: Rect, inCrowdOf bounds: Rect) {
    let a = source.center
    let b = target.center
    let middle = bounds.center
    points = [a, b]
    if source.y == target.y, abs(a.x - b.x) > Double(2 * source.width) {
      points.insert(FractionalPoint((a.x + b.x) / 2, a.y + (middle.y < a.y ? -2 : 2)), at: 1)
    } else if source.x == target.x, abs(a.y - b.y) > 1 {
      let offset = Double(source.width + 3)
      points.insert(FractionalPoint(a.x + (middle.x < a.x ? -offset : offset), (a.y + b.y) / 2), at: 1)
    }
    points = points.filter(bounds.encloses)
    clip(source, target)
  }

  /// Returns the routes with one bend opposite the midpoint, smallest detour first.
  private static func midpointDetours(_ a: FractionalPoint, _ b: FractionalPoint, in bounds: Rect)
    -> [[FractionalPoint]]
  {
    let middle = a.interpolated(to: b, at: 0.5)
    let isMostlyHorizontal = abs(b.x - a.x) >= 2 * abs(b.y - a.y)
    let bends = (2..<max(3, isMostlyHorizontal ? bounds.height : bounds.width / 2)).flatMap { offset in
      [-1.0, 1.0].map { sign in
        let shift = sign * Double(offset)
        return isMostlyHorizontal
          ? FractionalPoint(middle.x, middle.y + shift) : FractionalPoint(middle.x + 2 * shift, middle.y)
      }
    }
    return bends.filter(bounds.encloses).map { [a, $0, b] }
  }

  /// Returns the U-shaped routes that leave both cards vertically or both horizontally, smallest detour
  /// first.
  private static func uShapedDetours(_ a: FractionalPoint, _ b: FractionalPoint, in bounds: Rect)
    -> [[FractionalPoint]]
  {
    func nearest(_ coordinates: [Double], to a: Double, _ b: Double) -> [Double] {
      coordinates.sorted { (abs($0 - a) + abs($0 - b), $0) < (abs($1 - a) + abs($1 - b), $1) }
    }
    let rows = nearest((bounds.y..<bounds.maxY).map { Double($0) + 0.5 }, to: a.y, b.y)
    let columns = nearest((bounds.x..<bounds.maxX).map { Double($0) + 0.5 }, to: a.x, b.x)
    return rows.map { [a, FractionalPoint(a.x, $0), FractionalPoint(b.x, $0), b] }
      + columns.map { [a, FractionalPoint($0, a.y), FractionalPoint($0, b.y), b] }
  }

  /// Returns the routes with one bend at any cell, shortest first.
  private static func singleBendDetours(_ a: FractionalPoint, _ b: FractionalPoint, in bounds: Rect)
    -> [[FractionalPoint]]
  {
    let bends = (bounds.y..<bounds.maxY).flatMap { y in
      (bounds.x..<bounds.maxX).map { x in FractionalPoint(Double(x) + 0.5, Double(y) + 0.5) }
    }
    let lengths = bends.map { a.distance(to: $0) + $0.distance(to: b) }
    return bends.indices.sorted { (lengths[$0], $0) < (lengths[$1], $1) }.map { [a, bends[$0], b] }
  }

  private static func isFree(_ a: FractionalPoint, _ b: FractionalPoint, _ obstacles: [Rect]) -> Bool {
    let steps = max(2, Int(a.distance(to: b)))
    return (0...steps).allSatisfy { step in
      let point = a.interpolated(to: b, at: Double(step) / Double(steps))
      return obstacles.allSatisfy { !$0.encloses(point) }
    }
  }

  /// Trims both ends of the path, so that it runs between the cards' edges instead of their centers.
  private mutating func clip(_ source: Rect, _ target: Rect) {
    points[0] = Self.exit(points[0], points[1], source)
    let last = points.count - 1
    points[last] = Self.exit(points[last], points[last - 1], target)
    measure()
  }

  /// Recomputes `length` and `straightArrow` after the points have changed.
  private mutating func measure() {
    length = zip(points, points.dropFirst()).reduce(0) { $0 + $1.0.distance(to: $1.1) }
    if points.count == 2 { straightArrow = Self.arrow(from: points[0], to: points[1]) }
  }

  /// Returns the first point on the line from `inside` to `outside` that isn't in `rect`.
  private static func exit(_ inside: FractionalPoint, _ outside: FractionalPoint, _ rect: Rect)
    -> FractionalPoint
  {
    let steps = max(4, Int(inside.distance(to: outside)) * 2)
    for step in 0...steps {
      let point = inside.interpolated(to: outside, at: Double(step) / Double(steps))
      if !rect.encloses(point) { return point }
    }
    return outside
  }

  /// Returns the point at a fraction of the path's length, from 0 to 1.
  func point(at fraction: Double) -> FractionalPoint {
    let fraction = min(1, max(0, fraction))
    if points.count == 2 { return points[0].interpolated(to: points[1], at: fraction) }
    var remainingLength = fraction * length
    for (a, b) in zip(points, points.dropFirst()) {
      let segmentLength = a.distance(to: b)
      if remainingLength <= segmentLength, segmentLength > 0 {
        return a.interpolated(to: b, at: remainingLength / segmentLength)
      }
      remainingLength -= segmentLength
    }
    return points[points.count - 1]
  }

  /// Returns the arrow for the direction of travel at a fraction of the path's length.
  func arrow(at fraction: Double) -> Glyph {
    straightArrow ?? Self.arrow(from: point(at: fraction - 0.05), to: point(at: fraction + 0.05))
  }

  private static func arrow(from a: FractionalPoint, to b: FractionalPoint) -> Glyph {
    if abs(b.x - a.x) >= abs(b.y - a.y) * 1.6 { return b.x >= a.x ? .arrowRight : .arrowLeft }
    return b.y >= a.y ? .arrowDown : .arrowUp
  }

  /// Returns a copy with different endpoints. Nil leaves an endpoint unchanged.
  func moved(start: FractionalPoint?, end: FractionalPoint?) -> LinkPath {
    var copy = self
    if let start { copy.points[0] = start }
    if let end { copy.points[points.count - 1] = end }
    copy.measure()
    return copy
  }

  var reversed: LinkPath {
    var copy = self
    copy.points.reverse()
    if straightArrow != nil { copy.straightArrow = Self.arrow(from: copy.points[0], to: copy.points[1]) }
    return copy
  }

  /// Returns the braille dots (2 by 4 per cell) between two fractions of the path. `every` thins them out: 2
  /// keeps every second dot.
  func dots(from start: Double = 0, to end: Double = 1, every: Int = 1) -> [Point] {
    let count = max(1, Int(length * 2.2))
    var dots: [Point] = []
    for step in 0...count {
      let fraction = Double(step) / Double(count)
      guard fraction >= start, fraction <= end else { continue }
      let position = point(at: fraction)
      let dot = Point(Int((position.x * 2).rounded(.down)), Int((position.y * 4).rounded(.down)))
      if dot != dots.last { dots.append(dot) }
    }
    return every == 1 ? dots : dots.enumerated().filter { $0.offset % every == 0 }.map(\.element)
  }

  /// Returns the fraction of the path at which it hits a partition's `wall`, or nil if it doesn't.
  func crossing(_ wall: Wall) -> Double? {
    let steps = max(2, Int(length))
    let startSide = wall.side(of: points[0])
    for step in 1...steps where wall.side(of: point(at: Double(step) / Double(steps))) != startSide {
      return Double(step) / Double(steps)
    }
    return nil
  }
}
