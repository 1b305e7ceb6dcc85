import Checkers
import Engine

extension Operation {
  /// The body of the reply, if the operation belongs to a workload and got one.
  public var reply: JSON? {
    guard case .text(let text)? = output else { return nil }
    return try? JSON(parsing: text)
  }
}

/// An operation with its request and reply decoded, which is what the checkers work on.
struct Exchange {
  private(set) var operation: Operation
  let request: JSON
  /// The reply's body, or null if there was none.
  let reply: JSON
  /// What's wrong with the form of the reply.
  let problem: String?
  let client: String
  let node: String
  /// Whether the request was sent after the quiet period.
  let isFinal: Bool
  /// The last stale read that the node got from a service while it served the request.
  let staleRead: StaleRead?
  private let workload: Workload

  /// Returns nil if the operation isn't one of the workload's.
  init?(
    _ operation: Operation, of workload: Workload, in roster: Roster, finalPhaseStart: Instant?,
    staleReads: [StaleRead]
  ) {
    guard let request = workload.request(from: operation.words) else { return nil }
    let reply = operation.reply
    self.operation = operation
    self.request = request
    self.reply = reply ?? .null
    self.workload = workload
    problem = reply.flatMap { workload.problem(in: $0, to: request) }
    client = roster.name(operation.client)
    node = roster.name(operation.node)
    isFinal = finalPhaseStart.map { operation.invoked >= $0 } ?? false
    staleRead = workload.wasServed(operation) ? staleReads.last { $0.isDuring(operation) } : nil
  }

  var type: String { operation.kind }
  var isAcknowledged: Bool { operation.status == .ok && problem == nil }
  var isRefused: Bool { operation.status == .refused }
  var errorCode: ErrorCode? { ErrorCode(of: reply) }
  var endTime: Instant { operation.returned ?? operation.invoked }

  /// Returns whether this was over before `other` began. One that may still take effect is never over.
  func precedes(_ other: Exchange) -> Bool {
    guard isAcknowledged || isRefused, let end = operation.endTraceIndex else { return false }
    return end < other.operation.startTraceIndex
  }

  /// Returns the same exchange, as if it had begun when an earlier attempt did.
  func backdated(to attempt: Exchange) -> Exchange {
    var copy = self
    copy.operation = Operation(
      number: operation.number, client: operation.client, words: operation.words, kind: operation.kind,
      effect: operation.effect, key: operation.key, input: operation.input,
      invoked: attempt.operation.invoked,
      node: operation.node, returned: operation.returned, status: operation.status, output: operation.output,
      attempts: operation.number == attempt.operation.number ? 1 : 2,
      startTraceIndex: attempt.operation.startTraceIndex, endTraceIndex: operation.endTraceIndex)
    return copy
  }

  /// Returns the operation as a call for the general checkers, with its timing and outcome filled in.
  func call(_ function: String, key: Value? = nil, input: Value = .none, output: Value = .none) -> Call {
    var call = Call(operation)
    call.process = operation.client.index
    call.function = function
    call.key = key
    call.input = input
    call.output = isAcknowledged ? output : .none
    if problem != nil {
      call.outcome = .unknown
      call.returned = nil
    }
    return call
  }

  /// The request as it's typed, in backticks.
  var requestText: String { "`" + operation.words.map(\.text).joined(separator: " ") + "`" }

  /// What happened, in a sentence: who asked what of whom, when, and what came back.
  var story: String {
    let sending =
      operation.attempts > 1
      ? "\(requestText) was first sent. \(client) retried it at \(node)"
      : "\(client) sent \(requestText) to \(node)"
    let start = "At \(timestampText(operation.invoked)) s, \(sending)"
    guard reply != .null else { return "\(start) and got no reply." }
    return "\(start), which answered \(replyText) at \(timestampText(endTime)) s."
  }

  private var replyText: String {
    if problem != nil { return reply.excerpt(limit: 100) }
    if reply["type"] == "error" { return "with an error (\(workload.summary(of: reply)))" }
    // These are the evidence, so they get more room than they do on the screen.
    if let steps = reply["txn"]?.array?.compactMap(TransactionStep.init) {
      let reads = steps.filter { $0.function == .read }
      return reads.isEmpty ? "ok" : "`" + reads.map(\.text).joined(separator: ", ") + "`"
    }
    if let answer = reply["msgs"] ?? reply["offsets"] ?? reply["id"] { return answer.excerpt(limit: 100) }
    let elements = (reply["messages"] ?? reply["value"])?.array ?? []
    return elements.count > 8 ? "with \(elements.count) values" : workload.summary(of: reply)
  }
}

extension Value {
  /// Converts a JSON value for the general checkers. Values that differ stay different.
  init(_ json: JSON?) {
    switch json {
    case nil, .null?: self = .none
    case .int(let value)?: self = .int(value)
    case .array(let elements)?: self = .list(elements.map(Value.init))
    case let other?: self = .text(other.text)
    }
  }
}
