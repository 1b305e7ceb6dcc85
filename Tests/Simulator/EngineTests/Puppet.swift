@testable import Engine

/// A remote-controlled system for testing the engine. Its nodes only do what requests tell them to, and log
/// everything that happens to them.
struct Puppet: System {
  var handlerTime = Duration.zero
  var checksMessages = false
  var timePerEvent: Duration { handlerTime }

  static let description = SystemDescription(
    name: "puppet", version: 1, title: "", summary: "", sources: [], omissions: "",
    nodes: ["n1", "n2", "n3"])

  static let parameters: [Parameter<Puppet>] = [
    .time("pause", \.handlerTime, .zero...(.seconds(1)), "how long a node takes for each event"),
    .flag("careful", \.checksMessages, "whether receivers detect corruption"),
  ]

  static let metrics: [Metric<Puppet>] = [
    Metric("least", .int, "the smallest value on any disk") { run in
      run.replicas.compactMap(\.disk).min().map(Value.int) ?? .none
    },
    Metric("worst", .time, "the largest clock error", needsGlobalView: true) { run in
      .time(run.replicas.map { run.clockError(of: $0.id) }.max() ?? .zero)
    },
  ]

  static let tables: [Table<Puppet>] = [
    Table(
      "disks", "what is on each disk",
      [FieldSchema("node", .node, "the disk's node"), FieldSchema("value", .int, "the stored value")]
    ) { run in run.replicas.map { [.node($0.id), $0.disk.map(Value.int) ?? .none] } }
  ]

  static let latency = Duration.milliseconds(10)

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Int>) -> PuppetNode {
    switch power {
    case .first: PuppetNode(nodes: nodes, disk: 0, bootKind: "first")
    case .restart(let disk): PuppetNode(nodes: nodes, disk: disk, bootKind: "restart")
    case .wiped: PuppetNode(nodes: nodes, disk: 0, bootKind: "wiped")
    }
  }

  func reconfigure(_ node: inout PuppetNode) { node.log.append("adjusted") }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    let replicas = run.replicas
    return .writes { write in
      replicas.contains { $0.disk.map { .text(String($0)) == write.input } ?? false }
    }
  }

  var detectsCorruption: Bool { checksMessages }

  /// Adds at least 100 to the number in an `a` message, sets a request's last argument to 100, and appends
  /// `!` to a response.
  static let messageCorruption: MessageCorruption<PuppetNode>? = { content, random in
    switch content {
    case .message(.a(let number)): .message(.a(number + 100 + Int(random.below(10))))
    case .message(let other): .message(other)
    case .request(let words): .request(words.dropLast() + [Word("100")])
    case .reply(let value): .reply(.text("\(value)!"))
    }
  }

  /// Leaves the average of the old and new values.
  static let tornWrite: TornWrite<PuppetNode>? = { disk, oldDisk in oldDisk.map { ($0 + disk) / 2 } ?? disk }

  struct PuppetNode: Node {
    enum Message: NamedKinds {
      case a(Int), b(Int), echo
    }

    enum Timer: String, CaseIterable, NamedKinds { case tick, tock }
    let nodes: [NodeID]
    var disk: Int
    let bootKind: String
    var log: [String] = []

    /// The `slowly` request to respond to when `tock` fires.
    var pendingCall: CallID?

    /// The `deny` requests to refuse when `tick` fires.
    var callsToRefuse: [CallID] = []

    static let fields: [NodeField<PuppetNode>] = [
      NodeField("log", .list(.text), "the node's events, with their local times") {
        .list($0.log.map(Value.text))
      },
      NodeField("value", .int, "what is on its disk") { .int($0.disk) },
      NodeField("mood", .text, "how it was booted") { .text($0.bootKind) },
    ]

    var badge: Badge { Badge("DOLL") }

    private mutating func record(_ text: String, _ io: Effects<Self>) {
      log.append("\(text)@\((io.clock - .zero).text)")
    }

    mutating func start(_ io: inout Effects<Self>) { record("start", io) }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .a(let number): record("a\(number)", io)
      case .b(let number): record("b\(number)", io)
      case .echo:
        record("echo", io)
        io.send(.a(0), to: sender)
        if let next = nodes.first(where: { $0 > io.id }) { io.send(.b(0), to: next) }
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      record(timer.rawValue, io)
      if timer == .tick {
        for call in callsToRefuse { io.reply(.none, to: call, .refused) }
        callsToRefuse = []
      }
      guard timer == .tock, let call = pendingCall else { return }
      pendingCall = nil
      io.reply(.text("late"), to: call)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .send(let kind, let target, let number):
        let message: Message =
          switch kind {
          case "a": .a(number)
          case "b": .b(number)
          default: .echo
          }
        io.send(message, to: NodeID(target))
      case .set(let timer, let delay): io.setTimer(timer, after: delay)
      case .cancel(let timer): io.cancel(timer)
      case .adjust(let step):
        io.adjustClock(by: step)
        record("adjusted", io)
      case .slew(let offset, let ppm): io.slewClock(by: offset, ppm: ppm)
      case .tell: record("monotonic \((io.monotonic - .zero).text)", io)
      case .draw: record("drew \(io.random.below(1_000_000))", io)
      case .silent: record("silent", io)
      case .slowly:
        pendingCall = call
        io.setTimer(.tock, after: .milliseconds(150))
      case .refuse: io.reply(.text("no"), to: call, .refused)
      case .put(let value):
        disk = value
        record("put \(value)", io)
        io.reply(.none, to: call)
      case .lie: io.reply(.none, to: call)
      case .deny(let value):
        disk = value
        callsToRefuse.append(call)
        io.setTimer(.tick, after: .milliseconds(50))
      case .get: io.reply(.text(String(disk)), to: call)
      case .guess(let value): io.reply(.text(String(value)), to: call)
      }
    }
  }
}

extension Puppet.PuppetNode {
  enum Request: ClientRequest {
    case send(kind: String, to: Int, Int)
    case set(Timer, Duration)
    case cancel(Timer)
    case adjust(Duration), slew(Duration, ppm: Int), tell
    case draw, silent, slowly, refuse
    case put(Int), lie(Int), deny(Int), get, guess(Int)

    static let usages = [
      Usage("send", ["KIND", "TO", "NUMBER"], "sends a message"),
      Usage("set", ["TIMER", "MILLISECONDS"], "sets a timer"),
      Usage("cancel", ["TIMER"], "cancels a timer"),
      Usage("adjust", ["MILLISECONDS"], "steps the node's own clock"),
      Usage("tell", [], "logs the node's monotonic clock"),
      Usage("slew", ["MILLISECONDS", "PPM"], "slews the node's own clock"),
      Usage("draw", [], "draws from the node's stream"), Usage("silent", [], "is never answered"),
      Usage("slowly", [], "is answered after 150 ms"), Usage("refuse", [], "is refused"),
      Usage("put", ["VALUE"], "stores the value"), Usage("lie", ["VALUE"], "is acknowledged but not stored"),
      Usage("deny", ["VALUE"], "stores the value, then is refused after 50 ms"),
      Usage("get", [], "returns the stored value"), Usage("guess", ["VALUE"], "is a read that returns VALUE"),
    ]

    /// Parses a number of milliseconds with no unit, or of microseconds, such as `7us`.
    private static func delay(_ text: String) -> Duration? {
      if text.hasSuffix("us") { return Int(text.dropLast(2)).map { .microseconds($0) } }
      return Int(text).map { .milliseconds($0) }
    }

    init?(words: [Word]) {
      let texts = words.map(\.text)
      let number = texts.last.flatMap { Int($0) }
      switch texts.first {
      case "send":
        guard texts.count == 4, let to = Int(texts[2].dropFirst()), let number else { return nil }
        self = .send(kind: texts[1], to: to - 1, number)
      case "set":
        guard texts.count == 3, let timer = Timer(rawValue: texts[1]), let delay = Self.delay(texts[2])
        else { return nil }
        self = .set(timer, delay)
      case "cancel":
        guard texts.count == 2, let timer = Timer(rawValue: texts[1]) else { return nil }
        self = .cancel(timer)
      case "adjust":
        guard let number else { return nil }
        self = .adjust(.milliseconds(number))
      case "slew":
        guard texts.count == 3, let offset = Int(texts[1]), let number else { return nil }
        self = .slew(.milliseconds(offset), ppm: number)
      case "draw": self = .draw
      case "tell": self = .tell
      case "silent": self = .silent
      case "slowly": self = .slowly
      case "refuse": self = .refuse
      case "get": self = .get
      case "put", "lie", "deny", "guess":
        guard let number else { return nil }
        switch texts[0] {
        case "put": self = .put(number)
        case "lie": self = .lie(number)
        case "deny": self = .deny(number)
        default: self = .guess(number)
        }
      default: return nil
      }
    }

    var effect: Operation.Effect {
      switch self {
      case .put, .lie, .deny: .write
      case .get, .guess: .read
      default: .none
      }
    }

    var key: String? { effect == .none ? nil : "k" }

    var input: Value? {
      switch self {
      case .put(let value), .lie(let value), .deny(let value): .text(String(value))
      default: nil
      }
    }
  }
}

/// Three nodes and one client, which tries n1 first and retries at n2 after 100 ms.
let puppetRoster = Roster(
  nodes: ["n1", "n2", "n3"],
  clients: [Client(name: "c", near: "n1", timeout: .milliseconds(100), maxAttempts: 2)])

/// Runs a script on a new `Puppet` simulation, then advances the time to `end`.
///
/// Each line is `TIME COMMAND`. A line without a time is applied immediately.
func runScript(
  _ script: String, until end: String = "1s", seed: UInt64 = 1, roster: Roster = puppetRoster
) throws -> Simulation<Puppet> {
  var world = Simulation(Puppet(), setup: Setup(seed: seed, roster: roster))
  for line in script.split(separator: "\n") {
    let (time, command) = try world.parseLine(String(line))
    if let time { world.run(until: time) }
    do {
      try world.apply(command, by: .learner)
    } catch {
      throw RefusedCommand(line: String(line), reason: error.message(in: roster))
    }
  }
  world.run(until: .zero + (try Position(parsing: end).instant - .zero))
  return world
}

/// The error thrown when the simulation refuses a line of a test script.
struct RefusedCommand: Error, Equatable {
  let line: String
  let reason: String
}

extension Simulation where S == Puppet {
  /// Parses one script line: a command, optionally preceded by a time.
  func parseLine(_ text: String) throws -> (time: Instant?, command: Command) {
    let parser = CommandText(roster: setup.roster, schema: schema)
    guard text.first?.isNumber == true, let space = text.firstIndex(of: " ") else {
      return (nil, try parser.parse(text))
    }
    let command = try parser.parse(String(text[text.index(after: space)...]))
    return (try Position(parsing: String(text[..<space])).instant, command)
  }

  /// Returns a node's log, without the entry for its start.
  func log(_ node: String) -> [String] {
    guard case .list(let lines) = field(node, "log") else { return [] }
    return lines.map(\.description).filter { !$0.hasPrefix("start@") }
  }

  func field(_ node: String, _ name: String) -> Value? {
    nodes.first { $0.name == node }?.inspection?[name]
  }

  /// Every lost message with the reason it was lost, such as `n1>n2 a#1: n2 is down`.
  var losses: [String] {
    records(.lost).map { "\($0.message.map { commandText.print($0) } ?? "?"): \($0.lossText ?? "?")" }
  }

  var commandText: CommandText { CommandText(roster: setup.roster) }

  func records(_ kind: TraceEntry.Kind) -> [TraceEntry] {
    (0..<traceCount).map(traceView).filter { $0.kind == kind }
  }

  /// Returns the transit time in microseconds of each message received over a link such as `n1>n2`.
  func delays(_ link: String) -> [Int64] {
    var sendTimes: [MessageName: Int64] = [:]
    var delays: [Int64] = []
    for record in (0..<traceCount).map(traceView) {
      guard let name = record.message, link == "\(roster.name(name.from))>\(roster.name(name.to))" else {
        continue
      }
      if record.kind == .send { sendTimes[name] = record.time.microseconds }
      if record.kind == .receive, let start = sendTimes[name.original] {
        delays.append(record.time.microseconds - start)
      }
    }
    return delays
  }
}
