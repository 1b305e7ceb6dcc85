/// One copy of a chunk, a tablet or an object, on one server.
public struct StoredCopy: Hashable, Sendable {
  /// The state of a copy, from best to worst.
  public enum Condition: Comparable, CaseIterable, Sendable {
    case intact
    /// Intact, and recently made to replace a lost copy.
    case repaired
    /// Intact, but the item has fewer copies than it should.
    case atRisk
    /// Being copied or rebuilt.
    case arriving
    /// On a server that's down.
    case unreachable
    /// Damaged, although its server may not know that yet.
    case corrupt
    case destroyed

    /// The condition in a word or two, for legends and plain mode.
    public var name: String {
      switch self {
      case .intact: "copy"
      case .repaired: "new copy"
      case .atRisk: "under-replicated"
      case .arriving: "being rebuilt"
      case .unreachable: "unreachable"
      case .corrupt: "corrupt"
      case .destroyed: "copy lost"
      }
    }
  }

  public let condition: Condition

  /// What to write on the copy, such as its newest entry. Without one, the copy is drawn as a block.
  public let label: Caption?

  public init(_ condition: Condition, label: Caption? = nil) {
    self.condition = condition
    self.label = label
  }

  /// What's worth saying about the copy in plain mode. It's empty for an unlabeled, intact one.
  var note: String { label?.text ?? (condition == .intact ? "" : condition.name) }

  /// The copy as its own server sees it. A server knows nothing about the other copies, and it hasn't noticed
  /// any corruption.
  var seenByItsServer: StoredCopy? {
    switch condition {
    case .intact, .repaired, .atRisk, .corrupt:
      StoredCopy(.intact, label: label.map { Caption($0.shortText) })
    case .arriving: self
    case .unreachable, .destroyed: nil
    }
  }
}
