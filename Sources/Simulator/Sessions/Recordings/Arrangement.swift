/// Where the panels of the stage were, so that a replay in a window of the same size can put them there too.
///
/// In a recording, it's the window's size, and then each panel's column, row, width and height:
/// ```
/// layout=120.35+diagram.0.0.83.28+text.83.0.37.28
/// ```
package struct Arrangement: Equatable, Sendable {
  package struct Place: Equatable, Sendable {
    /// What the interface calls the panel.
    package let name: String
    /// In cells, from the stage's top left corner.
    package let columns: Range<Int>
    package let rows: Range<Int>

    package init(_ name: String, columns: Range<Int>, rows: Range<Int>) {
      self.name = name
      self.columns = columns
      self.rows = rows
    }
  }

  package let windowWidth: Int
  package let windowHeight: Int
  package let places: [Place]

  package init(windowWidth: Int, windowHeight: Int, places: [Place]) {
    self.windowWidth = windowWidth
    self.windowHeight = windowHeight
    self.places = places
  }

  /// Fails if the text is malformed, or puts a panel outside the window. A replay can do without it.
  init?(_ text: String) {
    let parts = text.split(separator: "+").map { $0.split(separator: ".") }
    func numbers(in words: [Substring]) -> [Int] { words.compactMap { UInt16($0) }.map(Int.init) }
    guard let window = parts.first.map(numbers), window.count == 2 else { return nil }
    var places: [Place] = []
    for words in parts.dropFirst() {
      let box = numbers(in: words)
      guard box.count == 4 else { return nil }
      let (columns, rows) = (box[0]..<box[0] + box[2], box[1]..<box[1] + box[3])
      guard columns.upperBound <= window[0], rows.upperBound <= window[1] else { return nil }
      places.append(Place(String(words[0]), columns: columns, rows: rows))
    }
    self.init(windowWidth: window[0], windowHeight: window[1], places: places)
  }

  var text: String {
    let panels = places.map {
      "+\($0.name).\($0.columns.lowerBound).\($0.rows.lowerBound).\($0.columns.count).\($0.rows.count)"
    }
    return "\(windowWidth).\(windowHeight)" + panels.joined()
  }
}
