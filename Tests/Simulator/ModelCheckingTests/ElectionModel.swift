/// Tries every run of three servers that follow an `ElectionPseudocode`.
///
/// A message can arrive any number of times, or never. A server can crash between any two statements, and
/// keeps only what it was told to save.
struct ElectionModel {
  private enum Role { case follower, candidate, leader }

  private struct Server: Hashable {
    var term = 0
    var vote: Int?
    var role = Role.follower
    var supporters: Set<Int> = []
    var hasTimer = true
    var savedTerm = 0
    var savedVote: Int?
  }

  private struct Message: Hashable {
    enum Kind { case request, vote, heartbeat }
    let kind: Kind
    let from: Int
    let to: Int
    let term: Int
  }

  private struct State: Hashable {
    var servers = [Server(), Server(), Server()]
    var messages: Set<Message> = []
    /// Everyone who has ever led each term.
    var leaders: [Int: Set<Int>] = [:]
    var timeoutCount = 0
    var crashCount = 0
  }

  /// One server's response to one event.
  private struct Handler {
    let id: Int
    var state: State
    var message: Message?
    /// The state after each statement, where a crash could leave it.
    var crashPoints: [State] = []

    var server: Server {
      get { state.servers[id] }
      set { state.servers[id] = newValue }
    }

    mutating func run(_ statements: [ElectionPseudocode.Statement]) {
      for statement in statements {
        execute(statement)
        crashPoints.append(state)
      }
    }

    private mutating func execute(_ statement: ElectionPseudocode.Statement) {
      switch statement {
      case .incrementTerm: server.term += 1
      case .adoptTerm: server.term = message?.term ?? server.term
      case .becomeFollower: become(.follower)
      case .becomeCandidate: become(.candidate)
      case .becomeLeader: become(.leader)
      case .voteForSelf:
        server.vote = id
        server.supporters.insert(id)
      case .voteForSender: server.vote = message?.from
      case .clearVote: server.vote = nil
      case .saveTermAndVote:
        server.savedTerm = server.term
        server.savedVote = server.vote
      case .saveVote: server.savedVote = server.vote
      case .load:
        server.term = server.savedTerm
        server.vote = server.savedVote
      case .requestVotes: broadcast(.request)
      case .sendHeartbeats: broadcast(.heartbeat)
      case .grantVote: if let message { send(.vote, to: message.from) }
      case .restartTimer, .resetTimer, .startTimer: server.hasTimer = true
      case .startTimerIfLeader: if server.role == .leader { server.hasTimer = true }
      // `receive` drops the stale messages.
      case .rejectRequest, .ignoreReply: break
      }
    }

    private mutating func become(_ role: Role) {
      server.role = role
      server.supporters = []
      let term = server.term
      guard role == .leader else { return }
      state.leaders[term, default: []].insert(id)
      // Its timer expires sooner or later, and a leader ignores that.
      server.hasTimer = false
    }

    private mutating func broadcast(_ kind: Message.Kind) {
      for peer in state.servers.indices where peer != id { send(kind, to: peer) }
    }

    private mutating func send(_ kind: Message.Kind, to peer: Int) {
      state.messages.insert(Message(kind: kind, from: id, to: peer, term: server.term))
    }
  }

  let code: ElectionPseudocode
  let timeouts: Int
  let crashes: Int
  /// The length of each server's log, which never changes. A server refuses a candidate with a shorter one.
  var logLengths = [0, 0, 0]

  /// Returns 0 if no run elects anyone, 2 if some run has two leaders in one term, and otherwise 1.
  func mostLeadersInOneTerm() -> Int {
    var most = 0
    _ = reaches { state in
      for leaders in state.leaders.values { most = max(most, leaders.count) }
      return most == 2
    }
    return most
  }

  /// Returns whether a follower or a candidate can be left without a timer, and so never start an election.
  func canLoseTimer() -> Bool { reaches { $0.servers.contains { $0.role != .leader && !$0.hasTimer } } }

  private func reaches(_ isGoal: (State) -> Bool) -> Bool {
    var seen: Set = [State()]
    var pending = [State()]
    while let state = pending.popLast() {
      if isGoal(state) { return true }
      for next in successors(of: state) where next != state && seen.insert(next).inserted {
        pending.append(next)
      }
    }
    return false
  }

  private func successors(of state: State) -> [State] {
    var handlers = state.messages.map { receive($0, in: state) }
    // Servers with equal logs are interchangeable, so they might as well first time out in order.
    let eligible = Set(logLengths).count == 1 ? state.timeoutCount + 1 : logLengths.count
    for id in state.servers.indices.prefix(eligible)
    where state.timeoutCount < timeouts && state.servers[id].role != .leader {
      var handler = Handler(id: id, state: state)
      handler.state.timeoutCount += 1
      handler.server.hasTimer = false
      handler.run(code[.timeout])
      handlers.append(handler)
    }
    let completed = handlers.map(\.state)
    guard state.crashCount < crashes else { return completed }
    return completed + handlers.flatMap { handler in handler.crashPoints.map { reboot(handler.id, in: $0) } }
  }

  private func receive(_ message: Message, in state: State) -> Handler {
    var handler = Handler(id: message.to, state: state, message: message)
    if message.term > handler.server.term {
      handler.run(code[.higherTerm])
    } else if message.term < handler.server.term {
      handler.run(code[.lowerTerm])
      if code[.lowerTerm].contains(message.kind == .vote ? .ignoreReply : .rejectRequest) { return handler }
    }
    switch message.kind {
    case .heartbeat: handler.run(code[.heartbeat])
    case .request:
      guard logLengths[message.from] >= logLengths[message.to] else { break }
      if handler.server.vote == nil || handler.server.vote == message.from { handler.run(code[.request]) }
    case .vote:
      guard handler.server.role == .candidate else { break }
      handler.server.supporters.insert(message.from)
      if handler.server.supporters.count > state.servers.count / 2 { handler.run(code[.majority]) }
    }
    return handler
  }

  private func reboot(_ id: Int, in state: State) -> State {
    var handler = Handler(id: id, state: state)
    handler.state.crashCount += 1
    handler.server = Server(
      hasTimer: false, savedTerm: handler.server.savedTerm, savedVote: handler.server.savedVote)
    handler.run(code[.restart])
    return handler.state
  }
}
