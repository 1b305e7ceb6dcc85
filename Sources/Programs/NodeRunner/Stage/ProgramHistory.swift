import Checkers
import Engine
import Maelstrom

extension ProgramSystem: RegisterInterpreter {
  /// Reads `lin-kv` as its checker does: a missing key and a failed comparison are answers, not refusals.
  package func registerOperation(from operation: Operation) -> Operation {
    // Several attempts at a request with an ID take effect once between them.
    guard options.workload == .linKV, let request = options.workload.request(from: operation.words),
      request["client"] == nil
    else { return operation }
    // A string is quoted, so that "1" and 1 stay different.
    func value(_ json: JSON?) -> Value {
      guard let json, json != .null else { return .none }
      return json.int.map(Value.int) ?? .text(json.text)
    }
    func result(
      _ effect: Operation.Effect, input: Value? = nil, output: Value? = nil, isAnswer: Bool = false
    ) -> Operation {
      Operation(
        number: operation.number, client: operation.client, words: operation.words, kind: operation.kind,
        effect: effect, key: "key \(value(request["key"]))", input: input,
        invoked: operation.invoked, node: operation.node, returned: operation.returned,
        status: isAnswer ? .ok : operation.status, output: output, attempts: operation.attempts,
        startTraceIndex: operation.startTraceIndex, endTraceIndex: operation.endTraceIndex)
    }
    let reply = operation.reply
    let error = operation.status == .refused ? reply.flatMap { ErrorCode(of: $0) } : nil
    let pair = Value.list([value(request["from"]), value(request["to"])])
    switch (operation.kind, error) {
    case ("write", _): return result(.write, input: value(request["value"]))
    case (_, .keyDoesNotExist?): return result(.read, output: Value.none, isAnswer: true)
    case ("read", _): return result(.read, output: operation.isAcknowledged ? value(reply?["value"]) : nil)
    case (_, .preconditionFailed?):
      return result(.read, input: pair, output: .text("mismatch"), isAnswer: true)
    default: return result(.write, input: operation.status == .refused ? value(request["to"]) : pair)
    }
  }
}
