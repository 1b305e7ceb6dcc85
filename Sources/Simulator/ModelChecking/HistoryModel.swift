import Checkers
import Engine
import OrderedCollections

/// Numbers the distinct histories of a search's requests, and checks each for linearizability once. The
/// empty history is number 0.
struct HistoryModel {
  /// The start or the end of the request with this index.
  enum Event: Hashable {
    case invoked(Int)
    case returned(Int, Value, Operation.Status)

    var isInvocation: Bool { if case .invoked = self { true } else { false } }

    var request: Int {
      switch self {
      case .invoked(let request), .returned(let request, _, _): request
      }
    }
  }

  private let world: any World
  /// Each request, as an operation that has just started.
  private let requests: [Operation]
  private var histories = OrderedSet<[Event]>([[]])
  /// Indexed by the number of the history.
  private(set) var isLinearizable = [true]

  init(_ problem: SearchProblem) {
    var world = problem.initialWorld
    world.run(until: .zero)
    for request in problem.requests { world.replay(request, by: .script) }
    self.world = world
    requests = world.history
  }

  mutating func history(_ history: Int, adding event: Event) -> Int {
    var events = histories[history]
    // As in a simulation, only the first reply counts.
    if events.contains(where: { $0.request == event.request && !$0.isInvocation }) { return history }
    // The order of adjacent invocations, or of adjacent replies, makes no difference, so keep them sorted.
    let previous = events.lastIndex { $0.isInvocation != event.isInvocation || $0.request < event.request }
    events.insert(event, at: (previous ?? -1) + 1)
    let number = histories.append(events).index
    if number == isLinearizable.count { isLinearizable.append(check(events, in: world)) }
    return number
  }

  private func check(_ events: [Event], in world: some World) -> Bool {
    let operations = events.indices.filter { events[$0].isInvocation }.enumerated().map { number, start in
      operation(number, startingAt: start, in: events)
    }
    return Linearizability.check(operations, of: world).1.findings.isEmpty
  }

  /// Returns an operation whose times are the indices of its events.
  private func operation(_ number: Int, startingAt start: Int, in events: [Event]) -> Operation {
    let request = requests[events[start].request]
    let end = events.firstIndex { !$0.isInvocation && $0.request == events[start].request }
    var status = Operation.Status.pending
    var output: Value?
    if let end, case .returned(_, let value, let outcome) = events[end] {
      status = outcome
      output = value
    }
    return Operation(
      number: number, client: request.client, words: request.words, kind: request.kind,
      effect: request.effect,
      key: request.key, input: request.input, invoked: Instant(microseconds: Int64(start)),
      node: request.node,
      returned: end.map { Instant(microseconds: Int64($0)) }, status: status, output: output,
      startTraceIndex: start, endTraceIndex: end)
  }
}
