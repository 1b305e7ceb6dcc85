import Panels
import Stage
import TUI

/// A list that a `PickerPane` draws. They all take the same keys.
protocol NumberedList {
  var selectedIndex: Int { get set }
  /// The answer to the last key, if that did nothing.
  var advice: String { get set }
}

extension NumberedList {
  /// Returns the index of the row that a key chooses. Any other key moves the selection, or gets advice.
  mutating func choice(for key: Key, among count: Int) -> Int? {
    if key.isMouseRelease { return nil }
    if let index = key == .enter ? selectedIndex : key.digit.map({ $0 - 1 }), (0..<count).contains(index) {
      advice = ""
      return index
    }
    let previous = selectedIndex
    switch key.resolvingVimKeys {
    case .up: selectedIndex -= 1
    case .down: selectedIndex += 1
    case .tab, .backTab: selectedIndex = (0..<count).cycle(from: previous, by: key == .tab ? 1 : -1) ?? 0
    case .pageUp, .home: selectedIndex = 0
    case .pageDown, .end: selectedIndex = count - 1
    default: break
    }
    selectedIndex = selectedIndex.clamped(toLast: count - 1)
    advice = selectedIndex == previous ? KeyAdvice.text(forScrolling: key, offering: Picker.footer) : ""
    return nil
  }
}
