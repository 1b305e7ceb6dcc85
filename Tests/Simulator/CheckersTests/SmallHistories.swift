import Checkers
import Engine

/// Enumerates every history of a given size with up to three concurrent clients. Histories that differ only
/// in the order of adjacent invocations, or of adjacent responses, are generated once.
struct SmallHistories {
  /// Templates for the calls to choose from. Their processes and positions are ignored.
  let actions: [Call]

  let size: Int
  let clients = 3

  /// Calls `body` with each history of exactly `size` operations.
  ///
  /// - Parameter stride: The sampling interval. Only every `stride`th prefix of `size - 2` operations is
  ///   extended.
  func forEach(stride: Int = 1, _ body: (History) throws -> Void) rethrows {
    var calls: [(action: Int, process: Int, invoked: Int, returned: Int?)] = []
    var position = 0
    var prefixCount = 0
    func extend(firstAction: Int, lastReturned: Int) throws {
      if calls.count == size - 2, calls.last?.returned == nil {
        prefixCount += 1
        if prefixCount % stride != 0 { return }
      }
      if calls.count == size { try body(history(calls)) }
      let pendingCalls = calls.indices.filter { calls[$0].returned == nil }
      if calls.count < size, pendingCalls.count < clients {
        let idleClient =
          (0..<clients).first { client in !pendingCalls.contains { calls[$0].process == client } } ?? 0
        for action in firstAction..<actions.count {
          calls.append((action, idleClient, position, nil))
          position += 1
          try extend(firstAction: action, lastReturned: -1)
          position -= 1
          calls.removeLast()
        }
      }
      for call in pendingCalls where call > lastReturned {
        calls[call].returned = position
        position += 1
        try extend(firstAction: 0, lastReturned: call)
        position -= 1
        calls[call].returned = nil
      }
    }
    try extend(firstAction: 0, lastReturned: -1)
  }

  private func history(_ calls: [(action: Int, process: Int, invoked: Int, returned: Int?)]) -> History {
    History(
      calls.map { entry in
        var call = actions[entry.action]
        call.process = entry.process
        call.invoked = entry.invoked
        call.returned = entry.returned
        if entry.returned == nil {
          call.outcome = .unknown
          call.output = .none
        }
        return call
      }, processes: ["c1", "c2", "c3"])
  }

  /// Returns a small set of calls, using just two values, that exercises all of a model's rules.
  static func actions(of model: ModelName) -> [Call] {
    let one = Value.int(1)
    let two = Value.int(2)
    func call(_ function: String, _ input: Value = .none, _ output: Value = .none, fails: Bool = false)
      -> Call
    {
      Call(
        process: 0, function, input: input, output: output, outcome: fails ? .fail : .ok, invoked: 0,
        returned: 0)
    }
    let registerCalls =
      [call("write", one), call("write", two)] + [.none, one, two].map { call("read", .none, $0) }
    switch model {
    case .register: return registerCalls
    case .casRegister, .etcdRegister:
      return registerCalls + [call("cas", .list([one, two])), call("cas", .list([one, two]), fails: true)]
    case .set:
      return [call("add", one), call("add", two), call("remove", one)]
        + [[], [one], [two, one]].map { call("read", .none, .list($0)) }
    case .log:
      return [call("append", one), call("append", two)]
        + [[], [one], [one, two], [two, one]].map { call("read", .none, .list($0)) }
    }
  }
}
