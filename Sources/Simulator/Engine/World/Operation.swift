/// A client operation: a request and, once it arrives, the response.
public struct Operation: Equatable, Sendable {
  /// How an operation ended.
  ///
  /// `pending` means there's no response yet. `refused` means the operation had no effect and never will.
  /// `unknown` means it may or may not have taken effect: the response says so, only one of several attempts
  /// was refused, or the client crashed. `other` is an answer in the system's own words, such as `aborted`,
  /// which promises nothing about effects.
  public enum Status: Hashable, Sendable {
    case pending, ok, refused, timeout, unknown
    case other(String)

    /// The system gave up partway, so some of the operation's effects may have been visible, or may still be.
    public static let aborted = other("aborted")

    public var text: String {
      switch self {
      case .pending: "pending"
      case .ok: "ok"
      case .refused: "refused"
      case .timeout: "timeout"
      case .unknown: "unknown"
      case .other(let word): word
      }
    }
  }

  /// Whether the operation reads its key, writes it, or does neither.
  public enum Effect: Sendable { case read, write, none }

  /// The operation's index in `World.history`.
  public let number: Int

  /// The client that issued the request, or the node if the request was issued directly at one.
  public let client: NodeID

  /// The words of the request, such as `write k v1`.
  public let words: [Word]

  /// The request's first word, such as `write`.
  public let kind: String

  public let effect: Effect
  public let key: String?

  /// The value being written, if any.
  public let input: Value?

  /// When the operation started.
  public let invoked: Instant

  /// The length of the trace when the operation started. This breaks ties between operations at the same
  /// instant.
  public let startTraceIndex: Int

  /// The length of the trace when the operation finished, or nil if it's pending or its client crashed.
  public internal(set) var endTraceIndex: Int?

  /// The node that the latest attempt was sent to.
  public internal(set) var node: NodeID

  /// When the operation finished, or nil if it's pending or its client crashed.
  public internal(set) var returned: Instant?

  public internal(set) var status: Status

  /// The value in the response, if any.
  public internal(set) var output: Value?

  /// How many times the request has been sent, including retries.
  public internal(set) var attempts: Int

  public var isAcknowledged: Bool { status == .ok }

  public init(
    number: Int, client: NodeID, words: [Word], kind: String, effect: Effect, key: String?, input: Value?,
    invoked: Instant, node: NodeID, returned: Instant? = nil, status: Status = .pending,
    output: Value? = nil, attempts: Int = 1, startTraceIndex: Int = 0, endTraceIndex: Int? = nil
  ) {
    self.number = number
    self.client = client
    self.words = words
    self.kind = kind
    self.effect = effect
    self.key = key
    self.input = input
    self.invoked = invoked
    self.node = node
    self.returned = returned
    self.status = status
    self.output = output
    self.attempts = attempts
    self.startTraceIndex = startTraceIndex
    self.endTraceIndex = endTraceIndex
  }
}
