import Figures
import TUI

/// An equirectangular projection of the part of the world that holds some places.
struct MapProjection {
  let rect: Rect

  /// The longitude that all others are unwrapped around, so that a link never leaves the map.
  private let meridian: Double

  /// The coordinates of the top left corner, in degrees.
  private let west: Double
  private let north: Double

  /// The degrees that one braille dot covers.
  private let dotWidth: Double
  private let dotHeight: Double

  /// - Parameter rect: A nonempty area.
  init(showing places: [MapFigure.Coordinate], in rect: Rect) {
    let meridian = places.first?.longitude ?? 0
    let longitudes = places.map { meridian + ($0.longitude - meridian).remainder(dividingBy: 360) }
    let latitudes = places.map(\.latitude)
    let left = longitudes.min() ?? 0
    let right = longitudes.max() ?? 0
    let top = (latitudes.max() ?? 0) + 14
    let bottom = (latitudes.min() ?? 0) - 16
    let columns = Double(2 * rect.width)
    let rows = Double(4 * rect.height)
    // The outermost places need room for their labels. Continents stay recognizable when they're stretched
    // by up to half.
    let fittedWidth = max(120, right - left) / max(columns / 2, columns - 36 - columns / 12)
    dotHeight = max((top - bottom) / rows, fittedWidth / 1.4)
    dotWidth = max(fittedWidth, dotHeight / 1.5)
    west = (left + right - columns * dotWidth) / 2
    north = (top + bottom + rows * dotHeight) / 2
    self.rect = rect
    self.meridian = meridian
  }

  func cell(at place: MapFigure.Coordinate) -> Point {
    let longitude = meridian + (place.longitude - meridian).remainder(dividingBy: 360)
    return Point(
      rect.x + Int((longitude - west) / dotWidth) / 2, rect.y + Int((north - place.latitude) / dotHeight) / 4)
  }

  /// Draws the land, which labels may cover.
  func drawLand(on board: inout Board) {
    var patterns = [UInt8](repeating: 0, count: rect.width * rect.height)
    for y in 0..<4 * rect.height {
      let leftBit = DotCanvas.bit(of: Point(0, y))
      let rightBit = DotCanvas.bit(of: Point(1, y))
      let rowStart = y / 4 * rect.width
      for stretch in Land.stretches(at: north - (Double(y) + 0.5) * dotHeight) {
        for turn in [-360.0, 0, 360] {
          var x = max(0, Int(((stretch.lowerBound + turn - west) / dotWidth).rounded()))
          let end = min(2 * rect.width, Int(((stretch.upperBound + turn - west) / dotWidth).rounded()))
          while x < end {
            patterns[rowStart + x / 2] |= x % 2 == 0 ? leftBit : rightBit
            x += 1
          }
        }
      }
    }
    let style = board.theme.landStyle
    // Without braille, a cell counts as land if at least half of it is.
    let minDotCount = board.theme.glyphs == .braille ? 1 : 4
    for (index, pattern) in patterns.enumerated() where pattern.nonzeroBitCount >= minDotCount {
      board.plot(
        pattern, style, at: Point(rect.x + index % rect.width, rect.y + index / rect.width), as: .background)
    }
  }
}

extension Theme {
  /// The style of the land on a map, which has to be fainter than the links that cross it.
  fileprivate var landStyle: Style { palette.variant == .dark ? Style(foreground: 237) : style(Role.wire) }
}
