import Engine
import Maelstrom

/// A history that a test writes by hand. Client c1 talks to n0, c2 to n1, and c3 to n2.
struct ScriptedRun {
  static let roster = Roster(
    nodes: ["n0", "n1", "n2"], clients: (0..<3).map { Client(name: "c\($0 + 1)", near: "n\($0)") })

  let workload: Workload
  var options = WorkloadOptions()
  private(set) var history: [Operation] = []
  private var finalPhaseStart: Instant?
  /// Counts invocations and responses, which are a millisecond apart.
  private var step = 0

  init(_ workload: Workload) { self.workload = workload }

  /// Creates a run from lines such as `n0 read 1 -> {"value": 2}`, whose operations don't overlap.
  ///
  /// A reply is `ok`, `timeout`, `error CODE`, or the fields of a successful reply. The line `final` starts
  /// the final phase.
  init(_ workload: Workload, _ script: String) throws {
    self.init(workload)
    for line in script.split(separator: "\n") {
      if line == "final" {
        startFinalPhase()
        continue
      }
      let sides = line.split(separator: " -> ")
      let words = Word.list(sides[0])
      let node = Self.roster.id(named: words[0].text)?.index ?? 0
      finish(invoke(Array(words.dropFirst()), at: node), with: try Self.reply(sides[1], to: words[1].text))
    }
  }

  private static func reply(_ text: Substring, to type: String) throws -> JSON? {
    if text == "timeout" { return nil }
    if let code = Int(text.trimmingPrefix("error ")) { return ["type": "error", "code": .int(code)] }
    var reply = text == "ok" ? [:] : try JSON(parsing: text)
    reply["type"] = reply["type"] ?? .string(type + "_ok")
    return reply
  }

  var verdict: WorkloadVerdict {
    workload.check(history, in: Self.roster, finalPhaseStart: finalPhaseStart, options: options)
  }

  private var now: Instant { .zero + .milliseconds(step) }

  mutating func startFinalPhase() { finalPhaseStart = now }

  /// Starts an operation and returns its number.
  mutating func invoke(_ words: [Word], at node: Int) -> Int {
    history.append(
      Operation(
        number: history.count, client: NodeID(Self.roster.nodes.count + node), words: words,
        kind: words[0].text, effect: .none, key: nil, input: nil, invoked: now, node: NodeID(node),
        startTraceIndex: step))
    step += 1
    return history.count - 1
  }

  /// Ends an operation with a reply, or with a timeout if there's none.
  mutating func finish(_ number: Int, with reply: JSON?) {
    let pending = history[number]
    let request = workload.request(from: pending.words) ?? .null
    history[number] = Operation(
      number: number, client: pending.client, words: pending.words, kind: pending.kind, effect: .none,
      key: nil, input: nil, invoked: pending.invoked, node: pending.node, returned: now,
      status: reply.map { workload.status(of: $0, to: request) } ?? .timeout,
      output: reply.map { .text($0.text) }, startTraceIndex: pending.startTraceIndex, endTraceIndex: step)
    step += 1
  }
}

extension Word {
  static func list(_ text: some StringProtocol) -> [Word] {
    text.split(separator: " ").map { Word(String($0)) }
  }
}
