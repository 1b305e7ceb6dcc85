/// One named value that people, lessons and golden files can see of a node.
///
/// It may be computed after every event, so it must be cheap.
public struct NodeField<N: Node>: Sendable {
  let schema: FieldSchema
  let value: @Sendable (N) -> Value
  /// - Parameters:
  ///   - god: whether only an observer who sees all nodes can know the value.
  ///   - belief: what the field claims about other nodes.
  public init(
    _ name: String, _ type: ValueType, _ sentence: String, god: Bool = false, believes belief: Belief? = nil,
    _ value: @escaping @Sendable (N) -> Value
  ) {
    schema = FieldSchema(name, type, sentence, god: god, believes: belief)
    self.value = value
  }
}

/// A word of at most five characters on the card of a node, and how the screen shows the node.
public struct Badge: Sendable {
  let text: String
  let tone: Tone
  let isSpare: Bool
  /// - Parameter isSpare: whether the node has no part in the system as it is set.
  public init(_ text: String = "", tone: Tone = .plain, isSpare: Bool = false) {
    self.text = text
    self.tone = tone
    self.isSpare = isSpare
  }
}

extension Node {
  public var badge: Badge { Badge() }
  /// The badge and the values of all fields.
  public var inspection: Inspection {
    let all = Self.fields
    let badge = badge
    var fields: [Field] = []
    fields.reserveCapacity(all.count)
    for field in all { fields.append(Field(name: field.schema.name, value: field.value(self))) }
    return Inspection(badge: badge.text, tone: badge.tone, isSpare: badge.isSpare, fields: fields)
  }
}
