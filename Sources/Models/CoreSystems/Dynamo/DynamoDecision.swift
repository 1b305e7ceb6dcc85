import Engine

/// What Dynamo's nodes decide, as the trace and the story word it.
enum DynamoDecision: Reportable {
  case storeHint(Dynamo.Server.Handoff, isNew: Bool)
  case handOff(to: NodeID)
  case keepSiblings([Dynamo.Version])
  case merge(siblingCount: Int, into: Set<String>)

  var note: Note? {
    switch self {
    case .storeHint(let hint, _): "stores \(hint.key) with a hint for \(hint.home)"
    case .keepSiblings(let versions):
      "keeps \(listed(versions.map(\.description))) as siblings: they're concurrent"
    case .handOff, .merge: nil
    }
  }

  var telling: Telling? {
    switch self {
    case .storeHint(let hint, isNew: true):
      Telling(
        "stored the cart as a stand-in, with a hint to pass it on to \(hint.home)",
        repeated: "stored a cart as a stand-in, and kept a hint, {} times")
    case .handOff(let home):
      Telling(
        "heard that \(home) now had the cart, and dropped its hint",
        repeated: "heard that a cart had reached its home replica, and dropped the hint, {} times")
    case .merge(let count, let items):
      Telling(
        "read \(count) siblings, and took their union: \(Dynamo.contents(items.sorted()))",
        repeated: "read siblings, and took their union, {} times")
    case .storeHint, .keepSiblings: nil
    }
  }
}
