import Engine

/// A field that we don't read, although it may be what tells one object's operations from another's.
package struct UnreadField: Equatable, Sendable {
  package let name: String
  /// The first line on which it could matter.
  package let line: Int

  /// Whether it names where a key is kept, so that it matters even beside one.
  package var isNamespace: Bool {
    ["table", "database", "db", "schema", "collection", "bucket", "keyspace", "namespace", "tenant"]
      .contains(name.lowercased())
  }
}

/// Looks for an `UnreadField` among a history's events.
struct UnreadFieldSearch {
  private struct Sighting {
    let field: UnreadField
    let value: EDN
    var isVaried: Bool = false
    var invocationCount: Int = 0
  }

  /// A key's invocations, or its completions, which may have other fields.
  private struct Side: Hashable {
    let key: Value
    let isInvocation: Bool
  }

  /// What Jepsen, Maelstrom and netsplit write to say how an operation went.
  private static let harmlessNames: Set<String> = [
    "node", "error", "exception", "debug", "final?", "ended",
  ]

  private var sightings: [String: Sighting] = [:]
  private var invocationCount: Int = 0
  /// The namespaces that each key has had, such as its `table`, with their values.
  private var homes: [Side: [String: EDN]] = [:]
  /// The first namespace in which two operations on one key differed.
  private var splitNamespace: UnreadField?

  mutating func add(_ event: HistoryEvent) {
    if event.kind == .invoke { invocationCount += 1 }
    // A failure's own fields describe the failure.
    guard event.kind == .invoke || event.kind == .ok else { return }
    if let key = event.key { return compareHome(of: key, in: event) }
    for (name, value) in event.otherFields where !Self.harmlessNames.contains(name.lowercased()) {
      let field: UnreadField = UnreadField(name: name, line: event.line)
      var sighting: Sighting = sightings[name] ?? Sighting(field: field, value: value)
      if value != sighting.value { sighting.isVaried = true }
      if event.kind == .invoke { sighting.invocationCount += 1 }
      sightings[name] = sighting
    }
  }

  private mutating func compareHome(of key: Value, in event: HistoryEvent) {
    guard splitNamespace == nil else { return }
    var home: [String: EDN] = [:]
    for (name, value) in event.otherFields where UnreadField(name: name, line: event.line).isNamespace {
      home[name] = value
    }
    let side: Side = Side(key: key, isInvocation: event.kind == .invoke)
    guard let earlier = homes.updateValue(home, forKey: side), earlier != home else { return }
    let names: [String] = (Array(home.keys) + earlier.keys).filter { home[$0] != earlier[$0] }
    splitNamespace = names.min().map { UnreadField(name: $0, line: event.line) }
  }

  /// The fields that have several values, or that only some of the invocations have, earliest first.
  var differingFields: [UnreadField] {
    let varied: [Sighting] = sightings.values.filter {
      $0.isVaried || ![0, invocationCount].contains($0.invocationCount)
    }
    return (varied.map(\.field) + [splitNamespace].compactMap(\.self)).sorted {
      ($0.line, $0.name) < ($1.line, $1.name)
    }
  }
}
