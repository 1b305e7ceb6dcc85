import Engine

/// One step of a run.
struct SearchStep {
  let node: Int
  let input: NodeInput
  /// Whether a copy of the message stays in flight.
  var isDuplicate = false
}

/// The graph of a cluster's states, which it builds on demand.
///
/// A state is an array of small numbers: the fields below, then the state of each node, and then the messages
/// in flight in ascending order. Time isn't part of it, so any message or timer can come next.
final class StateSpace {
  private enum Field {
    // How many more of each the bounds allow.
    static let timers = 0
    static let crashes = 1
    static let wipes = 2
    static let duplicates = 3
    /// A bit for each request that has been made.
    static let requests = 4
    /// A bit for each request that has finished.
    static let finished = 5
    static let history = 6
    static let monitors = 7
    static let firstNode = 8
  }

  private struct Edge<Label: Hashable>: Hashable {
    let source: Int
    let label: Label
  }

  let problem: SearchProblem
  let model: any NodeModel
  private let firstMessage: Int
  /// Nil unless linearizability is being checked.
  private var histories: HistoryModel?
  private var transitions: [Edge<NodeInput>: Transition] = [:]
  private var monitorEdges: [Edge<Int>: Int] = [:]
  private var historyEdges: [Edge<HistoryModel.Event>: Int] = [:]
  /// The combinations of monitors and nodes whose invariants are known to hold.
  private var checked = StateSet()

  init(_ problem: SearchProblem) {
    guard let world = problem.initialWorld as? any SearchableWorld else {
      preconditionFailure("only a searchable system has a SearchProblem")
    }
    self.problem = problem
    model = world.makeNodeModel(for: problem)
    firstMessage = Field.firstNode + problem.roster.count
    if problem.guarantees.contains(HistoryGuarantee.linearizable.summary) {
      histories = HistoryModel(problem)
    }
  }

  /// A generous estimate of the memory that the tables use.
  var bytes: Int {
    checked.bytes + transitions.count * 1_500 + (monitorEdges.count + historyEdges.count) * 300
  }

  /// The state in which every node has started.
  var initialState: [Int] {
    var state = [problem.timers, problem.crashes, problem.wipes, problem.duplicates, 0, 0, 0, 0]
    state += model.initialStates
    for node in 0..<problem.roster.count { apply(SearchStep(node: node, input: .start), to: &state) }
    return state
  }

  func nodes(in state: [Int]) -> ArraySlice<Int> { state[Field.firstNode..<firstMessage] }

  func hasFinishedRequests(in state: [Int]) -> Bool {
    state[Field.finished].nonzeroBitCount == problem.requests.count
  }

  /// Returns the steps that the bounds allow next.
  func actions(in state: [Int]) -> [SearchStep] {
    var actions: [SearchStep] = []
    actions.reserveCapacity(32)
    let timers = model.timers
    let routes = model.routes
    func isUp(_ id: NodeID) -> Bool { timers[state[Field.firstNode + id.index]] != nil }
    for (index, request) in problem.requests.enumerated() where state[Field.requests] & 1 << index == 0 {
      if case .call(let id, _) = request, isUp(id) {
        actions.append(SearchStep(node: id.index, input: .request(index)))
      }
    }
    for index in firstMessage..<state.count where index == firstMessage || state[index] != state[index - 1] {
      let receiver = routes[state[index]].to
      guard isUp(receiver) else { continue }
      actions.append(SearchStep(node: receiver.index, input: .message(state[index])))
      if state[Field.duplicates] > 0 {
        actions.append(SearchStep(node: receiver.index, input: .message(state[index]), isDuplicate: true))
      }
    }
    for node in 0..<firstMessage - Field.firstNode {
      guard let timerCount = timers[state[Field.firstNode + node]]?.count else {
        actions.append(SearchStep(node: node, input: .start))
        continue
      }
      for timer in 0..<timerCount where state[Field.timers] > 0 {
        actions.append(SearchStep(node: node, input: .timer(timer)))
      }
      if state[Field.crashes] > 0 { actions.append(SearchStep(node: node, input: .crash(.plain))) }
      if state[Field.wipes] > 0 { actions.append(SearchStep(node: node, input: .crash(.wipe))) }
    }
    return actions
  }

  func transition(from nodeState: Int, on input: NodeInput) -> Transition {
    let edge = Edge(source: nodeState, label: input)
    if let known = transitions[edge] { return known }
    let transition = model.transition(from: nodeState, on: input)
    transitions[edge] = transition
    return transition
  }

  /// Takes a step.
  ///
  /// - Returns: False if it only used up a message that its receiver ignored. Such a step can be skipped,
  ///   since whatever can happen after it could also happen without it.
  @discardableResult
  func apply(_ action: SearchStep, to state: inout [Int]) -> Bool {
    let nodeState = state[Field.firstNode + action.node]
    let monitors = state[Field.monitors]
    let transition = transition(from: nodeState, on: action.input)
    state[Field.firstNode + action.node] = transition.target
    if let step = transition.step { state[Field.monitors] = self.monitors(monitors, after: step) }
    var isIgnored = false
    switch action.input {
    case .start: break
    case .timer: state[Field.timers] -= 1
    case .crash(let kind): state[kind == .wipe ? Field.wipes : Field.crashes] -= 1
    case .request(let index):
      state[Field.requests] |= 1 << index
      record(.invoked(index), in: &state)
    case .message(let message):
      isIgnored =
        transition.target == nodeState && state[Field.monitors] == monitors && transition.messages.isEmpty
        && transition.replies.isEmpty
      if action.isDuplicate {
        state[Field.duplicates] -= 1
      } else {
        state.remove(at: position(of: message, in: state))
      }
    }
    for reply in transition.replies { record(reply, in: &state) }
    // Giving up on a request doesn't finish it, since a timeout can skip the whole protocol.
    for case .returned(let index, _, let status) in transition.replies
    where status == .ok || action.input == .request(index) {
      state[Field.finished] |= 1 << index
    }
    for message in transition.messages { state.insert(message, at: position(of: message, in: state)) }
    return !isIgnored
  }

  /// Returns a guarantee that the state violates, if there is one.
  func violation(in state: [Int]) -> String? {
    let combination = state[Field.monitors..<firstMessage]
    if !checked.contains(combination) {
      if let name = model.violatedInvariant(nodes: nodes(in: state), monitors: state[Field.monitors]) {
        return name
      }
      checked.insert(combination)
    }
    return histories?.isLinearizable[state[Field.history]] == false
      ? HistoryGuarantee.linearizable.summary : nil
  }

  private func position(of message: Int, in state: [Int]) -> Int {
    state[firstMessage...].firstIndex { $0 >= message } ?? state.count
  }

  private func monitors(_ monitors: Int, after step: Int) -> Int {
    let edge = Edge(source: monitors, label: step)
    if let known = monitorEdges[edge] { return known }
    let next = model.monitors(monitors, after: step)
    monitorEdges[edge] = next
    return next
  }

  private func record(_ event: HistoryModel.Event, in state: inout [Int]) {
    let edge = Edge(source: state[Field.history], label: event)
    guard let next = historyEdges[edge] ?? histories?.history(edge.source, adding: event) else { return }
    historyEdges[edge] = next
    state[Field.history] = next
  }
}
