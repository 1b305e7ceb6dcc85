import Checkers
import Engine

/// Checks `lin-kv` for linearizability.
///
/// Maelstrom ignores every operation that fails. We hold a node to `key-does-not-exist` and
/// `precondition-failed`, because they say something about the key, and they're often how lost data shows up.
struct RegisterChecker {
  /// The operations that constrain the order, parallel to `history.calls`.
  private var exchanges: [Exchange] = []
  private var history: History

  init(_ exchanges: [Exchange], processes: [String]) {
    history = History(processes: processes)
    for exchange in exchanges {
      guard let call = Self.call(for: exchange) else { continue }
      self.exchanges.append(exchange)
      history.calls.append(call)
    }
  }

  private static func call(for exchange: Exchange) -> Call? {
    let request = exchange.request
    let key = Value(request["key"])
    if exchange.errorCode == .keyDoesNotExist, exchange.type != "write" {
      var read = exchange.call("read", key: key)
      read.outcome = .ok
      return read
    }
    switch exchange.type {
    case "read":
      guard exchange.isAcknowledged else { return nil }
      return exchange.call("read", key: key, output: Value(exchange.reply["value"]))
    case "write": return exchange.call("write", key: key, input: Value(request["value"]))
    default:
      guard !exchange.isRefused || exchange.errorCode == .preconditionFailed else { return nil }
      return exchange.call("cas", key: key, input: .list([Value(request["from"]), Value(request["to"])]))
    }
  }

  func check(maxSteps: Int, _ verdict: inout WorkloadVerdict) {
    let bounds = Bounds(steps: maxSteps, memory: 256 << 20)
    verdict.count("keys", Set(history.calls.map(\.key)).count)
    search(within: bounds, &verdict)
    if verdict.isIncomplete { withoutUncertainty.search(within: bounds, &verdict) }
    if verdict.outcome == .valid, !history.calls.contains(where: { $0.observes(in: .etcdRegister) }) {
      verdict.unknownReason = "No read or cas was served, so there's nothing to check. Try a longer run."
    }
  }

  /// An easier problem, which has a solution whenever this one does.
  ///
  /// Each write with an unknown outcome can double the search. This leaves them out, along with every
  /// answer that one of them could explain.
  private var withoutUncertainty: RegisterChecker {
    func written(by exchange: Exchange) -> Value {
      Value(exchange.request["value"] ?? exchange.request["to"])
    }
    let pairs = Array(zip(exchanges, history.calls))
    var uncertainValues: [Value?: Set<Value>] = [:]
    for (exchange, call) in pairs where call.outcome == .unknown {
      uncertainValues[call.key, default: []].insert(written(by: exchange))
    }
    var easier = RegisterChecker([], processes: history.processes)
    for (exchange, original) in pairs where original.outcome != .unknown {
      var call = original
      if call.function == "cas", call.outcome == .fail { continue }
      if call.function != "write", uncertainValues[call.key]?.contains(call.observedValue) == true {
        guard call.function == "cas" else { continue }
        call.function = "write"
        call.input = written(by: exchange)
      }
      easier.exchanges.append(exchange)
      easier.history.calls.append(call)
    }
    return easier
  }

  private func search(within bounds: Bounds, _ verdict: inout WorkloadVerdict) {
    let report: Report
    do {
      // In this model, a failed `cas` asserts that the values differed.
      report = try Linearizability.check(history, model: .etcdRegister, within: bounds)
    } catch {
      return verdict.giveUp(because: error.description)
    }
    if let reason = report.unknownReason {
      verdict.giveUp(
        because: "The search for a valid order gave up (\(reason)). Try a lower --max-writes-per-key.")
    }
    guard report.verdict == .notOk else { return }
    let findings = report.findings.filter { !$0.calls.isEmpty }
    let earliest = findings.min { $0.calls.last ?? 0 < $1.calls.last ?? 0 }
    guard let calls = earliest?.calls, let stuck = calls.last else {
      return verdict.fail(
        "not-linearizable", "The history isn't linearizable.", evidence: [],
        because: "No order of the operations explains all of their results.")
    }
    let witnesses = withSource(of: stuck, Array(calls.dropLast().suffix(4)))
    verdict.fail(
      "not-linearizable", "The operations on key \(history.calls[stuck].key ?? .none) aren't linearizable.",
      evidence: (witnesses + [stuck]).map { exchanges[$0] }, mayBeStale: earliest?.isThinAirRead != true,
      because: reason(for: stuck, witnesses))
  }

  /// Returns the last operation that tried to write the value that a call saw, before the call was over.
  private func source(of index: Int) -> Int? {
    let call = history.calls[index]
    guard call.outcome == .ok, call.observedValue != .none else { return nil }
    return exchanges.indices.last { other in
      let written = exchanges[other].request["value"] ?? exchanges[other].request["to"]
      return other != index && history.calls[other].key == call.key && Value(written) == call.observedValue
        && !call.precedes(history.calls[other])
    }
  }

  /// Adds the write that a call saw, without which a stale read makes no sense.
  private func withSource(of stuck: Int, _ witnesses: [Int]) -> [Int] {
    guard let source = source(of: stuck), !witnesses.contains(source) else { return witnesses }
    return [source] + witnesses
  }

  private func reason(for stuck: Int, _ witnesses: [Int]) -> String {
    let call = history.calls[stuck]
    let subject = "\(exchanges[stuck].client)'s \(exchanges[stuck].requestText)"
    let value = call.observedValue
    let claim =
      if call.outcome == .fail {
        "that the key didn't hold \(value.reportText)"
      } else if value == .none {
        "that the key didn't exist"
      } else {
        "that the key held \(value.reportText)"
      }
    let opening = "The answer to \(subject) says \(claim)"
    let source = source(of: stuck)
    if call.outcome == .ok && value != .none {
      guard let source else {
        return "\(opening), but no client had written that value to it. If a key doesn't exist, the answer "
          + "has to be error 20 (key-does-not-exist), and not a default value."
      }
      if exchanges[source].isRefused {
        return "\(opening), but the request to write it was refused. \(ErrorCode.definiteErrorAdvice)"
      }
    }
    if call.outcome == .fail {
      return "\(opening), but in every valid order of the other operations, it did. A node that only means "
        + "\"try again\" should answer with error 11 (temporarily-unavailable) instead."
    }
    let predecessor = witnesses.last { $0 != source && history.calls[$0].precedes(call) }
    guard let predecessor else {
      return "\(opening). Each operation has to take effect at one instant between its request and its "
        + "reply, and no choice of instants fits all of these answers."
    }
    return "\(opening). But it began after \(exchanges[predecessor].client)'s "
      + "\(exchanges[predecessor].requestText) had finished, so it has to see that state or a newer one, and "
      + "no order of the other operations makes its answer true."
  }
}
