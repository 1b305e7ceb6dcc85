/// The direction of an arrow key.
package enum ArrowKey: Hashable, Sendable {
  case left, right, up, down

  /// 1 for right and down, -1 for left and up.
  package var step: Int { self == .right || self == .down ? 1 : -1 }

  package var isVertical: Bool { self == .up || self == .down }
}
