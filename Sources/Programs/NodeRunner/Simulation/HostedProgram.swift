import Engine
import Maelstrom

/// One run of the learner's program on a node, from a start to a crash.
///
/// It turns the engine's events into inputs, looks up the program's reactions, and checks them against the
/// protocol before they reach the network. The process's own state is just the key of its history.
struct HostedProgram: Sendable {
  typealias IO = Effects<ProgramNode>

  /// The client that sends `init` and `topology`, and any request that's issued directly at a node.
  private static let setupClient = "c0"
  private static let initID = 1
  private static let topologyID = 2
  /// The same as in Maelstrom.
  static let startupTimeout = Duration.seconds(10)
  /// A thread can be paused between a line and its newline, but not for this long.
  private static let newlineTimeout = Duration.milliseconds(100)
  /// How many messages a node can get without any time passing before we call it a storm.
  private static let maxMessagesPerInstant = 5_000
  private static let maxWaitingLines = 1_000
  private static let recentLogCount = 200

  let id: NodeID
  let context: ClusterContext
  var record = NodeRecord()
  private(set) var state: StateReport?
  private(set) var reportedLog: [JSON] = []
  private(set) var recentLog: [String] = []
  private(set) var isInitialized = false
  /// What the next process would start with, if the node crashed now.
  private(set) var disk: Boot.Disk

  /// Nil before the program starts and after it ends.
  private var boot: Boot?
  private var key: HistoryKey?
  /// The node's monotonic time when the program started.
  private var startTime = Instant.zero
  private var isAwaitingTopologyReply = false
  /// The requests that have to wait for `init_ok`.
  private var waitingLines: [String] = []
  /// The end of standard output, if it has no newline yet.
  private var partialLine: String?
  private var hasWritten = false
  private var hasSentMessages = false
  /// Whether a problem has been found that would explain a missing `init_ok`.
  private var hasBrokenReply = false
  private var lastMessageTime = Instant.zero
  private var messagesAtInstant = 0

  init(_ id: NodeID, context: ClusterContext, disk: Boot.Disk) {
    self.disk = disk
    self.id = id
    self.context = context
  }

  var name: String { context.setup.roster.name(id) }
  /// Whether it has answered `init`, and `topology` if the workload has one.
  var isReady: Bool { isInitialized && !isAwaitingTopologyReply }

  // MARK: Inputs

  mutating func start(_ io: inout IO) {
    // The node's random stream continues across restarts, so each one gets a new seed.
    let seed = io.random.next()
    boot = context.table.recognizing(
      Boot(node: name, seed: seed, clock: max(io.clock, .zero), runSeed: context.setup.seed, disk: disk))
    startTime = io.monotonic
    io.setTimer(.startup, after: Self.startupTimeout)
    feed(nil, &io)
    let reaction = feed(setupLine(initRequest, id: Self.initID), &io)
    // If it's waiting for nothing but more input, we already know how the timeout will turn out.
    let isStuck = reaction?.sleep == nil && !hasSentMessages && partialLine == nil
    if !isInitialized, isStuck, context.table.isRepeatable { checkStartup(&io) }
    feedWaitingLines(&io)
  }

  mutating func receive(_ line: String, _ io: inout IO) {
    // The backlog of a node that has just thawed built up over time, so it doesn't count.
    if io.timeWaited == .zero {
      messagesAtInstant = io.monotonic == lastMessageTime ? messagesAtInstant + 1 : 1
    }
    lastMessageTime = io.monotonic
    guard messagesAtInstant <= Self.maxMessagesPerInstant else {
      report(.messageStorm(count: Self.maxMessagesPerInstant), line: line, &io)
      io.halt(because: Halt.messageStorm.description)
      return
    }
    feed(line, &io)
    feedWaitingLines(&io)
  }

  mutating func serve(_ request: JSON, call: CallID, _ io: inout IO) {
    guard let origin = io.calls?.origin(of: call), waitingLines.count < Self.maxWaitingLines else { return }
    let client = context.setup.roster.client(origin.client)
    var body = request
    body["msg_id"] = .int(origin.sequenceNumber + (client == nil ? Self.topologyID : 0))
    waitingLines.append(messageLine(from: client?.name ?? Self.setupClient, to: name, body: body))
    feedWaitingLines(&io)
  }

  mutating func wake(_ timer: ProgramNode.Timer, _ io: inout IO) {
    switch timer {
    case .wake:
      feed(nil, &io)
      feedWaitingLines(&io)
    case .startup: checkStartup(&io)
    case .newline: report(.missingNewline, line: partialLine, &io)
    }
  }

  private var initRequest: JSON {
    ["type": "init", "node_id": .string(name), "node_ids": .array(context.nodeNames.map(JSON.string))]
  }

  private var topologyRequest: JSON { context.options.topology.request(for: context.nodeNames) }

  private func setupLine(_ request: JSON, id: Int) -> String {
    var body = request
    body["msg_id"] = .int(id)
    return messageLine(from: Self.setupClient, to: name, body: body)
  }

  private mutating func feedWaitingLines(_ io: inout IO) {
    while isInitialized, !waitingLines.isEmpty { feed(waitingLines.removeFirst(), &io) }
  }

  /// Brings the program up to the present, gives it the line if there is one, and carries out its reaction.
  @discardableResult
  private mutating func feed(_ line: String?, _ io: inout IO) -> Reaction? {
    guard let boot else { return nil }
    let input = Input(time: (io.monotonic - startTime).inMicroseconds, line: line)
    let step: HistoryStep
    do {
      step = try context.table.step(input, after: key, of: boot, at: io.trueTime)
    } catch {
      self.boot = nil
      io.halt(because: error.description)
      return nil
    }
    if key != nil { record.lastSteps.removeLast() }
    record.lastSteps.append(step.key)
    key = step.key
    disk = .left(by: step.key)
    for event in step.reaction.events { handle(event, &io) }
    if let sleep = step.reaction.sleep {
      io.setTimer(.wake, after: .microseconds(sleep))
    } else {
      io.cancel(.wake)
    }
    return step.reaction
  }

  private mutating func checkStartup(_ io: inout IO) {
    io.cancel(.startup)
    guard boot != nil, !hasBrokenReply else { return }
    guard !isReady else { return }
    let log = recentLog.isEmpty ? [] : ["From its standard error:"] + CrashLog.excerpt(of: recentLog)
    if isInitialized {
      report(.noTopologyOK, line: setupLine(topologyRequest, id: Self.topologyID), log: log, &io)
    } else {
      report(hasWritten ? .noInitOK : .noOutput, line: setupLine(initRequest, id: Self.initID), log: log, &io)
    }
  }

  // MARK: Outputs

  private mutating func handle(_ event: Reaction.Event, _ io: inout IO) {
    switch event {
    case .output(let line):
      hasWritten = true
      if partialLine.take() != nil { io.cancel(.newline) }
      route(line, &io)
    case .log(let line):
      if recentLog.count == Self.recentLogCount { recentLog.removeFirst() }
      recentLog.append(line)
      io.note(Note(.log(line)))
    case .partial(let text):
      if partialLine == nil { io.setTimer(.newline, after: Self.newlineTimeout) }
      partialLine = text
    case .warning(let code, let detail): report(.warning(code: code, detail: detail), line: nil, &io)
    case .exit(let status): end(with: .exit(status: status), &io)
    case .failure(let code, let detail): end(with: .failure(code: code, detail: detail), &io)
    }
  }

  private mutating func end(with diagnosis: ProblemDescription, _ io: inout IO) {
    report(diagnosis, line: nil, log: CrashLog.excerpt(of: recentLog), &io)
    boot = nil
    io.exit()
  }

  private mutating func route(_ line: OutputLine, _ io: inout IO) {
    do throws(ProblemDescription) {
      switch line.content {
      case .invalidJSON(let error): throw .invalidJSON(error, in: line.text)
      case .malformed(let flaw): throw .malformedMessage(flaw)
      case .message(let source, let destination): try send(line.text, from: source, to: destination, &io)
      case .reply(let source, let destination, let reply):
        guard source == name else { throw .wrongSource(source, expected: name) }
        try answer(destination, with: reply, &io)
      }
    } catch { report(error, line: line.text, &io) }
  }

  private mutating func send(_ line: String, from source: String?, to destination: String, _ io: inout IO)
    throws(ProblemDescription)
  {
    // Maelstrom's own Raft node passes a client's request on to the leader with the client still as its
    // source.
    let isForwarded = source.flatMap { context.ids[$0] }.map(context.setup.roster.isClient) == true
    guard source == name || (isForwarded && context.nodeNames.contains(destination)) else {
      throw .wrongSource(source, expected: name)
    }
    let message = ProgramNode.Message(line: line)
    guard destination != OutputLine.observer else {
      try observe(message.body, &io)
      return
    }
    guard let target = context.ids[destination], !context.setup.roster.isClient(target) else {
      throw .unknownDestination(destination, nodes: context.nodeNames)
    }
    hasSentMessages = true
    record.sentCount += 1
    io.send(message, to: target)
  }

  private mutating func answer(_ clientName: String, with reply: OutputLine.Reply, _ io: inout IO)
    throws(ProblemDescription)
  {
    let isSetup = clientName == Self.setupClient
    guard let client = isSetup ? id : context.ids[clientName] else {
      throw .unknownDestination(clientName, nodes: context.nodeNames)
    }
    guard let requestID = reply.body["in_reply_to"]?.int else { throw .missingInReplyTo(client: clientName) }
    if isSetup, requestID <= Self.topologyID {
      try finishSetup(requestID, with: reply.body, &io)
      return
    }
    let workload = context.options.workload
    guard let call = io.calls?.call(requestID - (isSetup ? Self.topologyID : 0), of: client),
      let request = workload.request(from: call.words)
    else { throw .unexpectedReply(client: clientName, requestID: requestID) }
    record.replyCount += 1
    io.reply(.text(reply.result), to: call.id, workload.status(of: reply.body, to: request))
    if let flaw = workload.problem(in: reply.body, to: request) { throw .malformedReply(flaw, to: request) }
  }

  /// Handles the reply to `init` or `topology`.
  private mutating func finishSetup(_ requestID: Int, with reply: JSON, _ io: inout IO)
    throws(ProblemDescription)
  {
    let hasTopology = context.options.workload == .broadcast
    guard requestID == Self.initID || (requestID == Self.topologyID && hasTopology && isInitialized) else {
      throw .unexpectedReply(client: Self.setupClient, requestID: requestID)
    }
    let request = requestID == Self.initID ? initRequest : topologyRequest
    guard reply["type"] != "error" else { throw .malformedReply("It can't be refused.", to: request) }
    if let flaw = context.options.workload.problem(in: reply, to: request) {
      throw .malformedReply(flaw, to: request)
    }
    if requestID == Self.topologyID {
      isAwaitingTopologyReply = false
    } else if !isInitialized {
      isInitialized = true
      isAwaitingTopologyReply = hasTopology
      if hasTopology { waitingLines.insert(setupLine(topologyRequest, id: Self.topologyID), at: 0) }
    }
    if !isAwaitingTopologyReply { io.cancel(.startup) }
  }

  /// Handles a state report.
  private mutating func observe(_ body: JSON, _ io: inout IO) throws(ProblemDescription) {
    guard body["type"] == "state" else { throw .malformedMessage(#"is for netsplit, but isn't a "state""#) }
    let report = StateReport(
      node: id, time: io.trueTime, restartCount: record.lastSteps.count - 1, body: body)
    reportedLog = body["log"]?.array ?? []
    guard report.fields != state?.fields || report.log != state?.log else { return }
    if let role = report.role, role != state?.role || report.term != state?.term {
      let term = report.term.map { " in term \($0)" } ?? ""
      io.note("reports that it's \(printableExcerpt(of: role, limit: 40))\(term)")
    }
    state = report
    record.stateReports.append(report)
  }

  private mutating func report(
    _ diagnosis: ProblemDescription, line: String?, log: [String] = [], _ io: inout IO
  ) {
    if diagnosis.kind.canSpoilReply { hasBrokenReply = true }
    guard record.problems.count(where: { $0.kind == diagnosis.kind }) < diagnosis.kind.maxReports else {
      return
    }
    let problem = NodeProblem(diagnosis, node: id, name: name, time: io.trueTime, line: line, log: log)
    record.problems.append(problem)
    io.note(Note(.problem(problem.predicate)))
  }
}
