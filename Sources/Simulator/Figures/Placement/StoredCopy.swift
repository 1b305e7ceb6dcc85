/// The state of one copy of a chunk or an object on one server, from best to worst.
public enum StoredCopy: Comparable, CaseIterable, Sendable {
  case intact
  /// Intact, and recently made to replace a lost copy.
  case repaired
  /// Intact, but the item has fewer copies than it should.
  case atRisk
  /// Intact, and the only one left.
  case lastCopy
  /// Being copied or rebuilt.
  case arriving
  /// On a server that's down.
  case unreachable
  /// Still on the disk, but it has missed a write.
  case outdated
  /// Damaged, although its server may not know that yet.
  case corrupt
  case destroyed

  /// The state in a word or two, for legends and plain mode.
  public var name: String {
    switch self {
    case .intact: "copy"
    case .repaired: "new copy"
    case .atRisk: "under-replicated"
    case .lastCopy: "last copy"
    case .arriving: "being rebuilt"
    case .unreachable: "unreachable"
    case .outdated: "outdated"
    case .corrupt: "corrupt"
    case .destroyed: "copy lost"
    }
  }

  /// The copy as its own server sees it. A server knows nothing about the other copies, or about who can
  /// reach it, and it hasn't noticed any corruption.
  var seenByItsServer: StoredCopy? {
    switch self {
    case .intact, .repaired, .atRisk, .lastCopy, .unreachable, .outdated, .corrupt: .intact
    case .arriving: self
    case .destroyed: nil
    }
  }
}
