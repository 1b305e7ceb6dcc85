/// A named piece of a node's state that's visible to users, lessons and tests.
///
/// It may be evaluated after every event, so keep it cheap.
public struct NodeField<N: Node>: Sendable {
  let schema: FieldSchema
  let value: @Sendable (N) -> Value

  /// Creates a field.
  ///
  /// - Parameters:
  ///   - name: The name that conditions and the inspector use.
  ///   - type: The type of the value, which conditions are checked against.
  ///   - summary: A short description, shown by `netsplit inspect`.
  ///   - needsGlobalView: Whether only an omniscient observer could know the value.
  ///   - belief: The belief about other nodes that this field represents, if any.
  ///   - value: Reads the field from a node.
  public init(
    _ name: String, _ type: ValueType, _ summary: String, needsGlobalView: Bool = false,
    believes belief: Belief? = nil,
    _ value: @escaping @Sendable (N) -> Value
  ) {
    schema = FieldSchema(name, type, summary, needsGlobalView: needsGlobalView, believes: belief)
    self.value = value
  }
}

/// A node's label in the cluster diagram, such as its role, and how to emphasize that label.
public struct Badge: Sendable {
  let text: String
  let tone: Tone
  let isSpare: Bool

  /// Creates a badge.
  ///
  /// - Parameters:
  ///   - text: At most five characters.
  ///   - tone: The emphasis, which determines the color.
  ///   - isSpare: Whether the current settings leave the node unused, so the cluster diagram should omit it.
  public init(_ text: String = "", tone: Tone = .plain, isSpare: Bool = false) {
    self.text = text
    self.tone = tone
    self.isSpare = isSpare
  }
}

extension Node {
  public var badge: Badge { Badge() }

  /// The node's current badge and field values.
  public var inspection: Inspection {
    let badge = badge
    return Inspection(badge: badge.text, tone: badge.tone, isSpare: badge.isSpare) { name in
      var fields: [Field] = []
      for field in Self.fields where name == nil || field.schema.name == name {
        fields.append(Field(name: field.schema.name, value: field.value(self)))
      }
      return fields
    }
  }
}
