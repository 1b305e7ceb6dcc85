import Engine

/// What clients ask of the learner's nodes, and what the answers have to satisfy.
///
/// All but `election` are Maelstrom's, with the same names and messages.
public enum Workload: String, CaseIterable, Sendable {
  case echo
  case uniqueIDs = "unique-ids"
  case broadcast
  case gSet = "g-set"
  case gCounter = "g-counter"
  case pnCounter = "pn-counter"
  case linKV = "lin-kv"
  case txnListAppend = "txn-list-append"
  case txnRWRegister = "txn-rw-register"
  case kafka
  /// Has no requests. The nodes report their roles instead.
  case election

  /// What the nodes have to do, in one sentence.
  public var summary: String {
    switch self {
    case .echo: "Send each request's payload back to the client."
    case .uniqueIDs: "Generate IDs that are unique across the whole cluster."
    case .broadcast: "Deliver every message to every node."
    case .gSet: "Replicate a grow-only set, so that every node ends up with every element."
    case .gCounter: "Replicate a grow-only counter, so that every node ends up with the right total."
    case .pnCounter: "Replicate a counter that goes up and down, so that every node ends up with the total."
    case .linKV: "Serve a linearizable key-value store with read, write and compare-and-set."
    case .txnListAppend: "Run transactions that read lists and append to them."
    case .txnRWRegister: "Run transactions that read and write registers."
    case .kafka: "Serve append-only logs, and keep track of the offsets that consumers commit."
    case .election: "Elect at most one leader per term, and replace a leader that's unreachable."
    }
  }

  /// The requests that an `op` command can send. A usage's kind is also the `type` of its message.
  public var usages: [Usage] {
    switch self {
    case .echo: [Usage("echo", ["TEXT..."], "ask for the same text back")]
    case .uniqueIDs: [Usage("generate", [], "ask for a new ID")]
    case .broadcast:
      [
        Usage("broadcast", ["NUMBER"], "send a message to the whole cluster"),
        Usage("read", [], "list the messages that a node has received"),
      ]
    case .gSet: [Usage("add", ["NUMBER"], "add an element to the set"), Usage("read", [], "read the set")]
    case .gCounter, .pnCounter:
      [Usage("add", ["DELTA"], "add to the counter"), Usage("read", [], "read the counter")]
    case .linKV:
      [
        Usage("write", ["KEY", "VALUE", "[as]", "[CLIENT]", "[SEQ]"], "set a key"),
        Usage("read", ["KEY"], "read a key", mayBeRefused: true),
        Usage(
          "cas", ["KEY", "FROM", "TO", "[as]", "[CLIENT]", "[SEQ]"], "set a key to TO if it holds FROM",
          mayBeRefused: true),
      ]
    case .txnListAppend: [Usage("txn", ["STEP..."], "run a transaction, such as: txn append 1 5 r 1")]
    case .txnRWRegister: [Usage("txn", ["STEP..."], "run a transaction, such as: txn w 1 5 r 1")]
    case .kafka:
      [
        Usage("send", ["KEY", "NUMBER"], "append a message to a log"),
        Usage("poll", ["KEY", "OFFSET..."], "read logs from the given offsets: poll a 0 b 3"),
        Usage("commit_offsets", ["KEY", "OFFSET..."], "record how far each log has been processed"),
        Usage("list_committed_offsets", ["KEY..."], "read the committed offsets"),
      ]
    case .election: []
    }
  }

  /// Requests for free play, which take turns. `$n` stands for the number of the turn.
  public var sampleRequests: [String] {
    switch self {
    case .echo: ["echo hello-$n"]
    case .uniqueIDs: ["generate"]
    case .broadcast: ["broadcast $n", "read"]
    case .gSet: ["add $n", "read"]
    case .gCounter: ["add 1", "read"]
    case .pnCounter: ["add 3", "read", "add -1", "read"]
    case .linKV: ["write 0 $n", "read 0", "cas 0 $n 0", "read 0"]
    case .txnListAppend: ["txn append 0 $n r 1", "txn r 0 append 1 $n"]
    case .txnRWRegister: ["txn w 0 $n r 1", "txn r 0 w 1 $n"]
    case .kafka: ["send a $n", "poll a 0", "commit_offsets a 0", "list_committed_offsets a"]
    case .election: []
    }
  }

  /// Whether a test ends by healing all faults, leaving the cluster alone for a while, and checking again.
  public var hasFinalPhase: Bool {
    switch self {
    case .broadcast, .gSet, .gCounter, .pnCounter, .kafka, .election: true
    case .echo, .uniqueIDs, .linKV, .txnListAppend, .txnRWRegister: false
    }
  }

  /// Returns how long a client waits for a reply, given the mean latency between nodes.
  public func clientTimeout(latency: Duration) -> Duration {
    self == .linKV ? max(latency * 10, .seconds(1)) : .seconds(5)
  }

  /// Returns whether a request only observes the system, so that it doesn't matter whether it took effect.
  public static func isReadOnly(_ request: JSON) -> Bool {
    ["read", "poll", "list_committed_offsets"].contains(request["type"]?.string)
  }

  /// Returns how an operation ends when it gets this reply.
  ///
  /// It's `refused` if it certainly had no effect. After a malformed reply or an indefinite error, there's no
  /// telling, so it's `unknown`.
  public func status(of reply: JSON, to request: JSON) -> Operation.Status {
    guard problem(in: reply, to: request) == nil else { return .unknown }
    guard reply["type"] == "error" else { return .ok }
    return ErrorCode(of: reply)?.isDefinite == true || Self.isReadOnly(request) ? .refused : .unknown
  }

  /// Returns a short form of a reply for the screen, such as `ok`, `[1,2,3]` or `key-does-not-exist`.
  public func summary(of reply: JSON) -> String {
    let limit = 40
    if reply["type"] == "error" {
      return ErrorCode(of: reply)?.name ?? "error \((reply["code"] ?? .null).excerpt(limit: 12))"
    }
    guard reply["type"]?.string?.hasSuffix("_ok") == true else { return reply.excerpt(limit: limit) }
    if let steps = reply["txn"]?.array?.compactMap(TransactionStep.init), !steps.isEmpty {
      let text = steps.map(\.text).joined(separator: ", ")
      return text.count <= limit ? text : text.prefix(limit - 3) + "..."
    }
    let fields = reply.members.filter { !ReplySchema.reservedKeys.contains($0.key) }
    guard let field = fields.first else { return "ok" }
    if field.key == "offset" { return "offset \(field.value.excerpt(limit: limit - 7))" }
    if let elements = field.value.array, field.value.text.count > limit { return "\(elements.count) values" }
    return field.value.excerpt(limit: limit)
  }
}
