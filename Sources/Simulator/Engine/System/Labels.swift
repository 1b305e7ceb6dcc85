/// The words that people read in place of a system's identifiers.
///
/// Commands, conditions and recordings use the identifiers, so those can never change. By default, a label
/// spells its identifier out: `two_choices` reads as "two choices". A system lists only the exceptions:
///
///     static let labels = Labels([.field("rps"): "requests/s", .message("requestVote"): "RequestVote"])
public struct Labels: Equatable, Sendable {
  public enum Identifier: Hashable, Sendable {
    /// A setting. Its label is declared with its `Parameter`.
    case setting(String)
    /// One of the fixed words that a setting or a field can have as its value.
    case choice(String)
    /// A node's field, a metric, a table or a table's column.
    case field(String)
    case message(String)
    case timer(String)

    var name: String {
      switch self {
      case .setting(let name), .choice(let name), .field(let name), .message(let name), .timer(let name): name
      }
    }
  }

  package private(set) var exceptions: [Identifier: String]
  private var keepsIdentifiers = false

  public init(_ exceptions: [Identifier: String] = [:]) {
    self.exceptions = exceptions
  }

  /// Leaves every identifier as it is. That's how learners know the ones in their own programs.
  package static var verbatim: Labels {
    var labels = Labels()
    labels.keepsIdentifiers = true
    return labels
  }

  func including(_ settings: [ParameterSchema]) -> Labels {
    var labels = self
    for setting in settings + [.workload] { labels.exceptions[.setting(setting.name)] = setting.customLabel }
    return labels
  }

  public subscript(identifier: Identifier) -> String {
    if let label = exceptions[identifier] { return label }
    if case .setting(let name) = identifier { return spelledOut(name).capitalizedFirst }
    return keepsIdentifiers ? identifier.name : spelledOut(identifier.name)
  }

  /// Returns a setting's value, such as `two choices` or `1.5 s`. A duration is never rounded.
  public func text(ofSetting value: Value) -> String {
    switch value {
    case .text(let choice): self[.choice(choice)]
    case .time(let time): unroundedText(time)
    default: value.description
    }
  }
}

// MARK: Copies for display

extension Labels {
  /// Returns a copy for display, which no longer identifies the message.
  package func applied(to name: MessageName) -> MessageName {
    MessageName(
      from: name.from, to: name.to, kind: self[.message(name.kind)], number: name.number, copy: name.copy)
  }

  /// Returns a copy for display, which can't be executed.
  package func applied(to fault: Fault) -> Fault {
    switch fault {
    case .fire(let node, let timer, let number): .fire(node, timer: self[.timer(timer)], number: number)
    case .cut(let links, let kind?): .cut(links, kind: self[.message(kind)])
    case .restore(let links, let kind?): .restore(links, kind: self[.message(kind)])
    case .drop(let message): .drop(applied(to: message))
    case .duplicate(let message): .duplicate(applied(to: message))
    case .hold(let message): .hold(applied(to: message))
    case .release(let message): .release(applied(to: message))
    case .deliver(let message): .deliver(applied(to: message))
    case .corrupt(let message): .corrupt(applied(to: message))
    default: fault
    }
  }

  /// Returns a copy for display. The clients' keys and values keep their spelling.
  package func applied(to payload: Payload) -> Payload {
    guard !keepsIdentifiers else { return payload }
    let parts = payload.parts.map {
      Payload.Part($0.label.map(spelledOut), Self.spellingOutNames(in: $0.value, isCase: $0.isCase))
    }
    return Payload(self[.message(payload.name)], parts)
  }

  /// A nested struct or enum reaches us as text, such as `(bucket=3 isFinal=yes)` or `soldOut`.
  private static func spellingOutNames(in value: Value, isCase: Bool = false) -> Value {
    switch value {
    case .list(let items): return .list(items.map { spellingOutNames(in: $0) })
    case .text(let text) where isCase || text.hasSuffix(")"):
      var words = text.split(separator: " ", omittingEmptySubsequences: false).map { word in
        word.lastIndex(of: "=").map { spelledOut(String(word[..<$0])) + word[$0...] } ?? String(word)
      }
      if isCase { words[0] = spelledOut(words[0]) }
      return .text(words.joined(separator: " "))
    default: return value
    }
  }
}

extension Schema {
  /// Returns a copy of a node's field or a metric for display.
  package func labeled(_ field: Field) -> Field {
    var value = field.value
    if case .text(let word) = value,
      case .symbol = (nodeFields + globals).first(where: { $0.name == field.name })?.type
    {
      value = .text(labels[.choice(word)])
    }
    return Field(name: labels[.field(field.name)], value: value)
  }
}

extension ConfigurationSource {
  public var labels: Labels { schema.labels }
}
