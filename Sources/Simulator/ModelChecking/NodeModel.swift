import Checkers
import Engine
import OrderedCollections

/// Something that happens to one node.
enum NodeInput: Hashable {
  case start
  /// The number of a message in `NodeModel.routes`.
  case message(Int)
  /// An index into the node's running timers.
  case timer(Int)
  /// An index into `SearchProblem.requests`.
  case request(Int)
  case crash(CrashKind)
}

/// How a node responds to an input.
struct Transition {
  /// The node's next state.
  let target: Int
  var messages: [Int] = []
  var replies: [HistoryModel.Event] = []
  /// What to pass to `NodeModel.monitors(_:after:)`, or nil if no handler ran.
  var step: Int?
}

/// The part of a search that knows the system's types. It gives a number to each distinct message, state of a
/// node and state of the monitors, and the rest of the search handles only those numbers.
///
/// Millions of states of a cluster are made of a few thousand states of its nodes. Since the callers remember
/// each answer, this code rarely runs, and doesn't have to be specialized for each system.
protocol NodeModel: AnyObject {
  /// The state of each node before it starts. The monitors start in state 0.
  var initialStates: [Int] { get }
  /// For each state of a node, the names of its running timers, oldest first, or nil if the node is down.
  var timers: [[String]?] { get }
  /// The link and kind of each message.
  var routes: [MessageName] { get }

  func transition(from state: Int, on input: NodeInput) -> Transition
  func monitors(_ monitors: Int, after step: Int) -> Int
  func violatedInvariant(nodes: ArraySlice<Int>, monitors: Int) -> String?
}

final class SystemModel<S: Searchable>: NodeModel {
  typealias N = S.Process

  /// The state of one node. While it's down, `process` is what it will boot into.
  struct NodeState: Hashable {
    let id: NodeID
    let process: N
    /// Nil while the node is down.
    let timers: [N.Timer]?

    static func == (a: Self, b: Self) -> Bool {
      a.id == b.id && a.timers == b.timers && a.process.stateKey == b.process.stateKey
    }

    func hash(into hasher: inout Hasher) {
      hasher.combine(id)
      hasher.combine(process.stateKey)
    }
  }

  private struct Message: Hashable {
    let from: NodeID
    let to: NodeID
    let content: N.Message
  }

  private let system: S
  private let problem: SearchProblem
  private(set) var states = OrderedSet<NodeState>()
  private var messages = OrderedSet<Message>()
  private var steps: [Step<N>] = []
  private var monitorKeys = OrderedSet<[[AnyHashable]?]>()
  /// The invariants for each state of the monitors.
  private var invariants: [[Invariant<N>]] = []
  private(set) var initialStates: [Int] = []
  private(set) var timers: [[String]?] = []
  private(set) var routes: [MessageName] = []

  init(_ system: S, _ problem: SearchProblem) {
    self.system = system
    self.problem = problem
    initialStates = problem.roster.ids.map { boot($0, .first) }
    _ = number(of: S.invariants.filter { problem.guarantees.contains($0.name) })
  }

  func transition(from state: Int, on input: NodeInput) -> Transition {
    let node = states[state]
    let timers = node.timers ?? []
    let trigger: Step<N>.Trigger
    switch input {
    case .crash(let kind):
      return Transition(target: boot(node.id, kind == .wipe ? .wiped : .restart(node.process.disk)))
    case .start: trigger = .start
    case .message(let number):
      trigger = .message(messages[number].content, from: messages[number].from)
    case .timer(let index): trigger = .timer(timers[index])
    case .request(let index):
      guard case .call(_, let words) = problem.requests[index], let request = system.parseRequest(words)
      else {
        preconditionFailure("the system doesn't accept request \(index)")
      }
      trigger = .request(request, .first(of: index))
    }
    let result = DetachedStep(of: node.process, node.id, timers: timers, to: trigger, in: problem.roster)
    steps.append(result.step)
    return Transition(
      target: number(of: NodeState(id: node.id, process: result.step.process, timers: result.timers)),
      messages: result.step.sentMessages.map {
        number(of: Message(from: node.id, to: $0.to, content: $0.message))
      },
      replies: result.replies.map { .returned($0.call.number, $0.value, $0.status) }, step: steps.count - 1)
  }

  func monitors(_ monitors: Int, after step: Int) -> Int {
    var next = invariants[monitors]
    for index in next.indices { next[index].observe(steps[step]) }
    return number(of: next)
  }

  func violatedInvariant(nodes: ArraySlice<Int>, monitors: Int) -> String? {
    let running = nodes.filter { timers[$0] != nil }.map { states[$0].process }
    return invariants[monitors].first { !$0.holds(running) }?.name
  }

  private func boot(_ id: NodeID, _ power: PowerOn<N.Disk>) -> Int {
    number(of: NodeState(id: id, process: system.boot(id, nodes: problem.roster.ids, power), timers: nil))
  }

  private func number(of state: NodeState) -> Int {
    let number = states.append(state).index
    if number == timers.count { timers.append(state.timers?.map { N.Timer.kinds[$0.kind] }) }
    return number
  }

  private func number(of message: Message) -> Int {
    let number = messages.append(message).index
    if number == routes.count {
      let kind = N.Message.kinds[message.content.kind]
      routes.append(MessageName(from: message.from, to: message.to, kind: kind, number: 0))
    }
    return number
  }

  private func number(of monitored: [Invariant<N>]) -> Int {
    let number = monitorKeys.append(monitored.map(\.monitorKey)).index
    if number == invariants.count { invariants.append(monitored) }
    return number
  }
}
