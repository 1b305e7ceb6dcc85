import Engine
import Sampling
import Sessions
import Systems
import TestSupport
import Testing

@testable import Conditions
@testable import Lessons

/// Fuzzes every language that an untrusted file can contain with valid and nearly valid input from a grammar.
/// No input may crash the program, and every error must point to a location in the input.
@Suite(.long)
struct LanguageFuzzTests {
  /// A random text generator. In a rule, `<name>` expands to one of that name's alternatives.
  private struct Grammar {
    let rules: [String: [String]]

    func text(_ start: String, _ random: inout Random) -> String {
      var output = ""
      var fuel = 60
      expand(start, depth: 0, &fuel, &random, into: &output)
      return output
    }

    private func expand(
      _ name: String, depth: Int, _ fuel: inout Int, _ random: inout Random, into output: inout String
    ) {
      fuel -= 1
      let alternatives = rules[name] ?? [name]
      // The first alternative is always a terminal, so use it when the text gets too deep or too long.
      let alternative =
        depth > 7 || fuel < 0 ? alternatives[0] : alternatives[random.pick(0..<alternatives.count)]
      var rest = alternative[...]
      while let open = rest.firstIndex(of: "<"), let close = rest[open...].firstIndex(of: ">"),
        rules[String(rest[rest.index(after: open)..<close])] != nil
      {
        output += rest[..<open]
        let inner = String(rest[rest.index(after: open)..<close])
        expand(inner, depth: depth + 1, &fuel, &random, into: &output)
        rest = rest[rest.index(after: close)...]
      }
      output += rest
    }
  }

  private static let conditions = Grammar(rules: [
    "c": [
      "n1.up", "<c> and <c>", "<c> or <c>", "not <c>", "(<c>)", "<v> <op> <v>", "any(<over>)", "no(<over>)",
      "ever(<c>)", "always(<c>)", "held(<c>, 2s)", "before(<c>, <c>)", "at(4s, <c>)", "in_run(alone, <c>)",
      "did(crash)", "g1", "linearizable(\"cart\")", "reachable(<n>, <n>)",
      "any(a, b in events where concurrent(a, b))",
    ],
    "v": [
      "3", "2s", "10%", "0.5", "nil", "true", "\"book\"", "<n>.<f>", "<f>", "<n>", "count(<over>)",
      "<agg>(<v> of <over>)", "<v> + <v>", "<v> * <v>", "-<v>", "abs(<v>)", "[<v>, <v>]",
      "first(<c>)", "link(<n>, <n>).rtt", "tries", "idle", "now", "primary", "(<v>)",
    ],
    "over": [
      "nodes", "ops where <c>", "<t> where <c>", "a, b in <t> where a.<f> <op> b.<f>", "x in <t> where x.<f>",
      "<t>",
    ],
    "t": ["nodes", "ops", "messages", "links", "events", "faults", "lost_acked", "labels"],
    "f": [
      "up", "role", "epoch", "log", "vector", "kind", "latency", "acked", "at", "lamport", "client", "eror",
    ],
    "n": ["n1", "n2", "west", "a", "n9"], "op": ["==", "!=", "<", ">=", "in", "contains", "="],
    "agg": ["sum", "min", "max", "avg", "p50", "p99", "distinct"],
  ])

  private static let scripts = Grammar(rules: [
    "line": [
      "heal", "<when> <command>", "<when> <command>", "at <when> <command>", "until <when>",
      "every <time> <command>", "every <time> from <time> until <time> <command>", "<command>", "# <command>",
    ],
    "when": ["4s", "<time>", "<time>/2", "<time>/<number>", "-1s", "4"],
    "time": ["2s", "250ms", "1us", "1.5s", "1000d", "0.1us", "5x", "99999999999999999999s"],
    "number": ["1", "0", "7", "4294967296", "1/3", "0.25"],
    "command": [
      "heal", "crash <n>", "crash <n> <kind>", "restart <n>", "freeze <n> for <time>", "thaw <n>",
      "slow <n> <number>", "partition <n> <n> | <n>", "partition <n> | rest", "isolate <n>", "cut <link>",
      "cut <link> kind <word>", "restore <link>", "clog <link> for <time>", "link <link> <delay>",
      "drop <message>", "duplicate <message>", "hold <message>", "deliver <message>", "clock <n> +<time>",
      "clock <n> -<time> drift <number>ppm", "fire <n> <word>", "op <n> <word> <word> \"<word>\"",
      "set <word> <word>", "set heartbeat <time>", "set rule majority", "<word>",
    ],
    "n": ["n1", "n2", "n3", "west", "n9", "rest", "all", "n_1"], "kind": ["wipe", "unsynced", "torn", "now"],
    "link": ["n1>n2", "n1-n3", "all", "n1>n1", "n1>", "n1 > n2"],
    "delay": [
      "20ms", "20ms jitter 5ms loss 1% dup 1%", "uniform 5ms 15ms", "pareto 1ms alpha 2.5", "loss 101%",
    ],
    "message": ["n1>n2 heartbeat#1", "n2>n1 vote#2 copy 1", "n1>n2 <word> <number>", "n1-n2 vote 1"],
    "word": ["write", "cart", "rule", "alone", "election", "\"", "é", "\u{1}", "bo ok"],
  ])

  /// Deletes, duplicates, inserts or swaps a few characters.
  private static func mutated(_ text: String, _ random: inout Random) -> String {
    var output = Array(text)
    guard !output.isEmpty else { return text }
    let offset = random.pick(0..<output.count)
    let length = min(random.pick(1...6), output.count - offset)
    switch random.pick(0..<4) {
    case 0: output.removeSubrange(offset..<(offset + length))
    case 1: output.insert(contentsOf: output[offset..<(offset + length)], at: random.pick(0...output.count))
    case 2: output.insert("()[]\"%>-|/#\\é\u{202E}\u{0} "[random.pick(0..<16)], at: offset)
    default: output.swapAt(offset, random.pick(0..<output.count))
    }
    return String(output)
  }

  private static func makeFixture() throws -> (lesson: Lesson, scope: ConditionScope, commands: CommandText) {
    let lesson = try SampleLesson.failover.lesson()
    let schema = lesson.scenario.system.schema
    let scope = ConditionScope(
      schema, roster: lesson.scenario.roster, goals: ["g1"], runs: ["alone"])
    return (lesson, scope, CommandText(roster: lesson.scenario.roster, schema: schema))
  }

  @Test func `every condition either round-trips or is rejected with a location`() throws {
    let (_, scope, _) = try Self.makeFixture()
    var random = Random(seed: 6, stream: "conditions")
    var counts = (parsed: 0, checked: 0)
    for index in 0..<50_000 {
      var text = Self.conditions.text("c", &random)
      if index % 3 == 0 { text = Self.mutated(text, &random) }
      do {
        let expression = try ConditionText.parse(text, at: SourceLocation(1, 1))
        counts.parsed += 1
        let printed = expression.text
        let reparsed = try? ConditionText.parse(printed, at: SourceLocation(1, 1))
        if reparsed != expression { Issue.record("\(text) prints as \(printed), which parses differently") }
        _ = try ConditionCheck.check(expression, in: scope)
        counts.checked += 1
      } catch {
        if error.line != 1 || !(1...(text.count + 1)).contains(error.column) || error.message.isEmpty {
          Issue.record("\(text): \(error)")
        }
      }
    }
    #expect(counts.parsed > 25_000 && counts.checked > 2_500, "\(counts)")
  }

  @Test func `every script line either round-trips or is rejected with a location`() throws {
    let (_, _, commands) = try Self.makeFixture()
    var random = Random(seed: 6, stream: "scripts")
    var acceptedCount = 0
    for index in 0..<45_000 {
      var text = Self.scripts.text("line", &random)
      if index % 4 == 0 { text = Self.mutated(text, &random) }
      do {
        var reader = ScriptReader(commandText: commands)
        try reader.read(text, line: 1)
        for timed in try reader.finish().commands.prefix(2) {
          let printed = commands.print(timed.content)
          let reparsed = try? commands.parse(printed, at: 1, column: 1)
          if reparsed != timed.content {
            Issue.record("\(text) prints as \(printed), which parses differently")
          }
        }
        acceptedCount += 1
      } catch {
        if error.line != 1 || !(1...(text.count + 1)).contains(error.column) || error.message.isEmpty {
          Issue.record("\(text): \(error)")
        }
      }
    }
    #expect(acceptedCount > 8_000, "\(acceptedCount)")
  }

  @Test func `every recording either round-trips or is rejected with a location`() throws {
    let (lesson, _, _) = try Self.makeFixture()
    var random = Random(seed: 6, stream: "recordings")
    let run = Run(
      name: "main", scenario: lesson.scenario, branches: Branches(commands: [], end: Position(.zero)))
    let header = [RecordingText.header] + RecordingText.lines(of: run)
    var acceptedCount = 0
    for _ in 0..<2_500 {
      var lines = header
      for _ in 0..<random.pick(0...6) {
        let directives = [
          "undo", "redo", "12s reached", "12s end digest=9f3c61d2a07be845", "bookmark a", "run b from main",
          "lesson split-brain step break", "run c", "4s bookmark b",
        ]
        let line =
          random.chance(ppm: 500_000)
          ? Self.scripts.text("line", &random) : directives[random.pick(0..<directives.count)]
        lines.insert(line, at: random.pick(1...lines.count))
      }
      var text = lines.joined(separator: "\n") + "\n"
      if random.chance(ppm: 500_000) { text = Self.mutated(text, &random) }
      do {
        let result = try RecordingText.read(text, systems: .netsplit)
        acceptedCount += 1
        for run in result.recording.runs.prefix(1) {
          let printed = ([RecordingText.header] + RecordingText.lines(of: run)).joined(separator: "\n") + "\n"
          let reparsed = try? RecordingText.read(printed, systems: .netsplit).recording.runs.last
          if reparsed?.commands != run.commands { Issue.record("\(text) prints as \(printed)") }
        }
      } catch {
        let lineCount = text.utf8.count { $0 == 0x0A } + 1
        if !(1...(lineCount + 1)).contains(error.line) || error.column < 1 || error.message.isEmpty {
          Issue.record("\(text): \(error)")
        }
      }
    }
    #expect(acceptedCount > 100, "\(acceptedCount)")
  }

  @Test func `every generated lesson is either accepted or rejected with a location`() throws {
    var random = Random(seed: 6, stream: "lessons")
    let header = "---\nid: x\ntitle: X\nchapter: 1\nminutes: 5\n---\n\n## a · A\nSome words.\n"
    let scenario = "```scenario\nsystem heartbeat-failover\nnodes n1 n2 n3\nclient west near n1\n```\n"
    var acceptedCount = 0
    for _ in 0..<1_000 {
      var text = header + scenario
      for number in 0..<random.pick(1...5) {
        let fence = FenceKind.all[random.pick(1..<FenceKind.all.count)]
        let name = ["g\(number)", "p\(number)", "alone", ""][random.pick(0..<4)]
        let form = fence.synopsis.replacing("ID", with: name).replacing("NAME", with: name)
        let body = fence.exampleLines.map { line in
          line.replacing("condition", with: Self.conditions.text("c", &random))
            .replacing("step-id", with: "a").replacing("NAME", with: "mine").replacing("RUN", with: "alone")
        }
        text += "```\(form)\n\(body.joined(separator: "\n"))\n```\n"
      }
      let (lesson, problems) = parseLesson(text)
      #expect((lesson == nil) == !problems.isEmpty)
      acceptedCount += lesson == nil ? 0 : 1
      let lineCount = text.utf8.count { $0 == 0x0A } + 1
      for problem in problems where !(1...lineCount).contains(problem.line) || problem.column < 1 {
        Issue.record("\(problem) in\n\(text)")
      }
    }
    #expect(acceptedCount > 20, "\(acceptedCount)")
  }
}

extension String {
  fileprivate subscript(_ offset: Int) -> Character { self[index(startIndex, offsetBy: offset)] }
}
