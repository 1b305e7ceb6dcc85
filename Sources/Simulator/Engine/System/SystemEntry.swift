/// A type-erased system: its schema and a way to simulate it.
public struct SystemEntry: Sendable {
  @Boxed public private(set) var description: SystemDescription
  /// Building every system's schema took an eighth of the startup time, and a run needs only its own.
  private let lazySchema: Lazy<Schema>
  /// Creates a new simulation of the system with its default settings.
  public let makeWorld: @Sendable (Setup) -> any World
  /// The output of the system's programs, or nil unless the system is external.
  public let outputLog: (any OutputLog)?

  public init<S: System>(_ type: S.Type) {
    description = S.description
    lazySchema = Lazy { Schema.of(S.self) }
    outputLog = nil
    makeWorld = { Simulation(S(), setup: $0) }
  }

  public init(
    schema: Schema, outputLog: (any OutputLog)? = nil, makeWorld: @escaping @Sendable (Setup) -> any World
  ) {
    description = schema.description
    lazySchema = Lazy { schema }
    self.outputLog = outputLog
    self.makeWorld = makeWorld
  }

  public var name: String { description.name }
  public var schema: Schema { lazySchema.value }
}

/// Entries with the same name and version produce identical runs, so they're considered equal.
extension SystemEntry: Hashable {
  public static func == (a: SystemEntry, b: SystemEntry) -> Bool {
    a.name == b.name && a.description.version == b.description.version
  }

  public func hash(into hasher: inout Hasher) { hasher.combine(name) }
}

/// The available systems. The executable passes this to other modules, so that they don't have to import
/// the systems themselves.
public struct Catalog: Sendable {
  /// The systems in display order.
  public let all: [SystemEntry]
  /// Creates a reader for one recording's external systems, which aren't listed in `all`. If it's nil, such
  /// recordings can't be opened.
  public var makeOutputLogReader: (@Sendable () -> any OutputLogReader)?

  public init(_ all: [SystemEntry]) { self.all = all }
  public var names: [String] { all.map(\.name) }
  public subscript(name: String) -> SystemEntry? { all.first { $0.name == name } }

  /// Returns the system with the given name, or throws an error that suggests the closest match.
  public func entry(named name: String) throws(UnknownSystem) -> SystemEntry {
    guard let entry = self[name] else {
      throw UnknownSystem(name: name, suggestion: closestMatch(to: name, among: names).map { "\"\($0)\"" })
    }
    return entry
  }
}

/// The error thrown when a name doesn't match any system in the catalog.
public struct UnknownSystem: Error, Hashable, Sendable, CustomStringConvertible {
  public let name: String
  /// What the user may have meant, with its quotation marks.
  public let suggestion: String?

  public init(name: String, suggestion: String?) {
    self.name = name
    self.suggestion = suggestion
  }

  public var description: String {
    let question = suggestion.map { "; did you mean \($0)?" } ?? ""
    return "no system \(quotedForMessage(name))\(question) (see `netsplit systems`)"
  }
}

extension Schema {
  /// Returns a system's schema, including the built-in globals and tables.
  public static func of<S: System>(_ type: S.Type) -> Schema {
    of(type, description: S.description, requests: S.Process.Request.usages)
  }

  /// Returns the schema of a system whose description and requests depend on its settings.
  public static func of<S: System>(_ type: S.Type, description: SystemDescription, requests: [Usage])
    -> Schema
  {
    let defaults = S()
    let parameters = S.parameters.map { $0.schema(of: defaults) }
    let fields = S.Process.fields.map(\.schema)
    return Schema(
      description: description, parameters: parameters, requests: requests,
      messageKinds: S.Process.Message.kinds, timers: S.Process.Timer.kinds, nodeFields: fields,
      globals: CoreTables.globals + S.metrics.map(\.schema)
        + parameters.map { FieldSchema($0.name, $0.type, $0.summary) },
      tables: CoreTables.all(nodeFields: fields, requests: requests) + S.tables.map(\.schema),
      modelsCorruption: S.messageCorruption != nil, modelsTornWrites: S.tornWrite != nil,
      guarantees: Guarantees(
        invariants: S.invariants.map(\.name), historyGuarantees: S.historyGuarantees,
        eventualInvariants: S.eventualInvariants.map(\.name),
        progressProperties: S.progressProperties.map(\.schema), survives: S.survives,
        recoveryTime: S.defaultRecoveryTime),
      keepsOnlyLastWrite: S.keepsOnlyLastWrite, hasOrderedReads: S.hasOrderedReads, isExternal: S.isExternal,
      labels: S.labels)
  }
}
