import Panels
import Stage
import TUI

/// How far some text has been scrolled, and the answer to the last key, if that didn't move it.
struct Scroller: Sendable {
  var offset: Int = 0
  var advice: String = ""

  mutating func handle(_ key: Key, pageHeight: Int, maxOffset: Int, offering hints: [KeyHint]) {
    let previous: Int = offset
    offset = (offset + (key.resolvingVimKeys.scrollDistance(pageHeight: pageHeight) ?? 0)).clamped(
      toLast: maxOffset)
    advice = offset == previous ? KeyAdvice.text(forScrolling: key, offering: hints) : ""
  }
}
