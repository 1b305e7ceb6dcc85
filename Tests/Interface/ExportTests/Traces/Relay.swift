import Engine

/// A system in which a test decides what's sent, and when.
///
/// Asked to `say` something, n1 notes it and passes it to n2, which passes it to n3. Each hop takes 10 ms,
/// and n1 replies right away.
struct Relay: System {
  static let description = SystemDescription(
    name: "relay", version: 1, title: "Relay", summary: "Passes text along a chain.", sources: [],
    omissions: "everything else", nodes: ["n1", "n2", "n3"], clients: [Client(name: "user", near: "n1")])

  static let messageCorruption: MessageCorruption<Station>? = { _, _ in .message(.pass("garbage")) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Station {
    Station(next: nodes.first { $0 > id })
  }

  func reconfigure(_ node: inout Station) {}

  struct Request: ClientRequest {
    let text: String
    static var usages: [Usage] { [Usage("say", [], "passes on some text")] }

    init?(words: [Word]) { text = words.last?.text ?? "" }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }

  struct Station: Node {
    enum Message: NamedKinds { case pass(String) }
    enum Timer: String, CaseIterable, NamedKinds { case unused }

    let next: NodeID?
    static let fields: [NodeField<Station>] = []

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      io.note("hears \(request.text)")
      if let next { io.send(.pass(request.text), to: next) }
      io.reply(.text(request.text), to: call)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      if let next { io.send(message, to: next) }
    }
  }

  /// Plays a script for one second. Each step is a time in milliseconds and a command, in which the word
  /// `TEXT` stands for `text`, so that it can hold characters that the parser would refuse.
  static func play(_ script: [(Int, String)], text: String = "") throws -> any World {
    let entry = SystemEntry(Relay.self)
    var world = entry.makeWorld(Setup(seed: 1, roster: entry.schema.roster(with: [])))
    for (time, line) in [(0, "link all 10ms")] + script {
      if time > 0 { world.run(until: .milliseconds(time)) }
      var command = try CommandText(roster: world.roster).parse(line)
      if case .call(let caller, let words) = command {
        command = .call(caller, words.map { $0.text == "TEXT" ? Word(text) : $0 })
      }
      world.replay(command, by: .script)
    }
    world.run(until: .milliseconds(1_000))
    return world
  }
}

extension Instant {
  static func milliseconds(_ count: Int) -> Instant { .zero + Duration.milliseconds(count) }
}
