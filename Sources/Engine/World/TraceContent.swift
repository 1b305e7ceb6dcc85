/// The content of a trace record, as data. The module `Wording` turns it into sentences.
public enum TraceContent: Equatable, Sendable {
  case command(Command)
  /// The command of the record right before this one was refused.
  case refusal(CommandError, of: Command)
  case boot
  /// A message that was sent or received.
  case message(Payload)
  case loss(Payload, LossReason)
  /// A message was damaged on its way: its content before and after.
  case damage(MessageName, from: Payload, to: Payload)
  /// The kind of a timer that went off.
  case timer(String)
  /// A request that was given at a node itself.
  case request([Word])
  case note(Note)
  /// A client had no answer in time, and asks the next node.
  case retry(after: NodeID, waited: Duration, next: NodeID)
  /// The invariant that was violated.
  case violation(String)
  /// The end of an operation: its request, its status, the answer, and how long it took.
  case outcome(of: [Word], Operation.Status, answer: Value?, after: Duration?)
}

/// Why a message was lost.
public enum LossReason: UInt8, Hashable, Sendable, CaseIterable {
  /// The link lost the message by chance.
  case chance
  case cut
  /// The link is cut for messages of this kind.
  case kindCut
  case partition
  case receiverDown
  /// The receiver crashed before it handled the message.
  case receiverCrashed
  /// A command dropped the message.
  case dropped
  /// The receiver noticed that the message was damaged.
  case damaged
}

/// The content of a message: a name, and the values that it carries. Its `description`, such as
/// `heartbeat epoch=2`, is the same in all files.
public struct Payload: Equatable, Sendable, CustomStringConvertible {
  public struct Part: Equatable, Sendable {
    public let label: String?
    public let value: Value
    public init(_ label: String?, _ value: Value) {
      self.label = label
      self.value = value
    }
  }
  public let name: String
  public let parts: [Part]
  public init(_ name: String, _ parts: [Part] = []) {
    self.name = name
    self.parts = parts
  }

  public var description: String { text { $0.description } }

  /// - Parameter words: writes a value as text. Booleans do not use it: they are always `yes` or `no`.
  public func text(_ words: (Value) -> String) -> String {
    var text = name
    for part in parts {
      text += " "
      if let label = part.label { text += label + "=" }
      if case .bool(let flag) = part.value { text += flag ? "yes" : "no" } else { text += words(part.value) }
    }
    return text
  }
}

/// A note in the trace: what a node's handler says about its decisions. It is a sentence without its subject,
/// such as `suspects n2, silent for 1.2 s`.
///
/// Nodes and times are kept as values. They get their names and units only when somebody reads the note.
public struct Note: Equatable, Sendable, ExpressibleByStringInterpolation {
  public enum Part: Equatable, Sendable { case text(String), value(Value) }
  public private(set) var parts: [Part] = []

  public init(stringLiteral text: String) { parts = [.text(text)] }
  public init(stringInterpolation: StringInterpolation) { parts = stringInterpolation.parts }

  public struct StringInterpolation: StringInterpolationProtocol {
    fileprivate var parts: [Part] = []
    public init(literalCapacity: Int, interpolationCount: Int) {}
    public mutating func appendLiteral(_ literal: String) { append(literal) }
    public mutating func appendInterpolation(_ node: NodeID) { parts.append(.value(.node(node))) }
    public mutating func appendInterpolation(_ time: Duration) { parts.append(.value(.time(time))) }
    public mutating func appendInterpolation(_ value: Value) { parts.append(.value(value)) }
    public mutating func appendInterpolation(_ other: Note) { parts += other.parts }
    public mutating func appendInterpolation(_ content: some CustomStringConvertible) {
      append(content.description)
    }
    private mutating func append(_ text: String) {
      if text.isEmpty { return }
      if case .text(let before)? = parts.last {
        parts[parts.count - 1] = .text(before + text)
      } else {
        parts.append(.text(text))
      }
    }
  }
}
